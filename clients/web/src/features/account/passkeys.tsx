import type { Me, NewPasskey, PasskeyView } from '@rockpool/client-core';
import { toHex } from '@rockpool/protocol';
import { KeyRound } from 'lucide-react';
import { useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { ownDeviceName } from '../../ui/own-device-name.ts';
import type { ActionState } from '../../ui/use-action.ts';
import { dateInWords, withCommas } from '../../ui/words.ts';
import { forgetPasskeys, mayLockOtherBrowser } from './forget-passkeys.ts';
import { t } from './texts.ts';

/** The passkeys of the account, with which the person can always come back. */
export function Passkeys(props: Pick<ActionState, 'busy' | 'run'> & { readonly me: Me }) {
  const { me, busy, run } = props;
  const { rockpool, lock } = useServices();
  const locking = lock && toHex(lock.record.credential);
  const [created, setCreated] = useState<NewPasskey>();
  const { length } = me.passkeys;
  const create = async () => {
    const result = await run(() => rockpool.createPasskey());
    if (result.ok) setCreated(result.value);
  };
  const add = async (passkey: NewPasskey) => {
    if ((await run(() => rockpool.addPasskey(passkey))).ok) setCreated(undefined);
  };
  const mayLock = mayLockOtherBrowser(me);
  const remove = async (passkey: PasskeyView) => {
    const removed = await run(() => rockpool.removePasskey(passkey.passkeyId));
    if (removed.ok && !mayLock) forgetPasskeys([passkey]);
  };
  return (
    <section className="passkeys" aria-labelledby="passkeys-title">
      <h3 id="passkeys-title">{t('passkeys.count', { count: length })}</h3>
      <p className="soft small">{length === 1 ? t('passkeys.one') : t('passkeys.several')}</p>
      {length > 1 && mayLock && <p className="soft small">{t('passkeys.removedStays')}</p>}
      <ul className="own-devices" aria-label={t('passkeys.label')}>
        {me.passkeys.map((passkey, at) => (
          <li key={passkey.passkeyId} className="own-device">
            <KeyRound aria-hidden="true" />
            <div>
              <p>{passkeyInWords(passkey, at)}</p>
              <p className="soft small">{usesInWords(me, passkey)}</p>
              {passkey.passkeyId === locking && (
                <p className="soft small">
                  {t(length > 1 ? 'passkeys.locksAndStays' : 'passkeys.locks')}
                </p>
              )}
            </div>
            {length > 1 && passkey.passkeyId !== locking && (
              <Button
                look="quiet"
                busy={busy}
                aria-label={t('passkeys.remove', { number: at + 1 })}
                onClick={() => remove(passkey)}
              >
                {t('remove')}
              </Button>
            )}
          </li>
        ))}
      </ul>
      {created === undefined ? (
        <Button busy={busy} onClick={create}>
          {t('passkeys.add')}
        </Button>
      ) : (
        <>
          <p role="status">{t('passkeys.ready')}</p>
          <Button look="primary" busy={busy} onClick={() => add(created)}>
            {t('passkeys.confirm')}
          </Button>
        </>
      )}
    </section>
  );
}

/** `at`: its place among the passkeys of the account. */
export function passkeyInWords({ addedMs, isByPaperKey }: PasskeyView, at: number): string {
  const values = { number: at + 1, date: dateInWords(addedMs, 'dayAndYear') };
  return t(isByPaperKey ? 'passkeys.addedByPaperKey' : 'passkeys.added', values);
}

function usesInWords({ devices }: Me, { passkeyId }: PasskeyView): string {
  const used = devices.filter((device) => device.passkeyId === passkeyId);
  const names = used.map((device) =>
    device.isThis ? t('thisDevice') : ownDeviceName(device, devices).full,
  );
  return names.length === 0
    ? t('passkeys.unused')
    : t('passkeys.usedBy', { names: withCommas(names) });
}
