// The sections of the devices dialog that list, add and remove passkeys and the paper key.

import type { Me, NewPasskey, PasskeyView } from '@rockpool/client-core';
import { toHex } from '@rockpool/protocol';
import { KeyRound, ScrollText } from 'lucide-react';
import { useState } from 'react';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { ownDeviceName } from '../../ui/device-words.ts';
import { dateInWords, withCommas } from '../../ui/words.ts';
import { PasskeyRestoreStatus } from '../restore/passkey-outlook.tsx';
import { forgetPasskeys, mayHaveOtherLockedBrowser } from './forget-passkeys.ts';
import { t } from './texts.ts';
import { type AccountChanges, useAccountChange } from './use-account-change.tsx';

function Passkeys(props: Pick<AccountChanges, 'busy' | 'run' | 'change'> & { readonly me: Me }) {
  const { me, busy, run, change } = props;
  const { rockpool, lock } = useServices();
  const locking = lock && toHex(lock.record.credential);
  const [created, setCreated] = useState<NewPasskey>();
  const { length } = me.passkeys;
  const create = async () => {
    const result = await run(() => rockpool.createPasskey());
    if (result.ok) setCreated(result.value);
  };
  const add = (passkey: NewPasskey) =>
    change(
      (paperKey) => rockpool.addPasskey(passkey, paperKey),
      () => setCreated(undefined),
    );
  const mayLock = mayHaveOtherLockedBrowser(me);
  const remove = (passkey: PasskeyView) =>
    change(
      (paperKey) => rockpool.removePasskey(passkey.passkeyId, paperKey),
      () => mayLock || forgetPasskeys([passkey]),
    );
  const mayRemove = length > 1 || me.isPaperKeyEnough === true;
  return (
    <section className="passkeys" aria-labelledby="passkeys-title">
      <h3 id="passkeys-title">{t('passkeys.count', { count: length })}</h3>
      <p className="soft small">
        {t(`passkeys.${(['none', 'one'] as const)[length] ?? 'several'}`)}
      </p>
      {length > 1 && mayLock && <p className="soft small">{t('passkeys.removedStays')}</p>}
      <ul className="own-devices" aria-label={t('passkeys.label')}>
        {me.passkeys.map((passkey, at) => (
          <li key={passkey.passkeyId} className="own-device">
            <KeyRound aria-hidden="true" />
            <div>
              <p>{passkeyInWords(passkey, at)}</p>
              <p className="soft small">{usesInWords(me, passkey)}</p>
              <PasskeyRestoreStatus me={me} passkeyId={passkey.passkeyId} busy={busy} run={run} />
              {passkey.passkeyId === locking && (
                <p className="soft small">
                  {t(length > 1 ? 'passkeys.locksAndStays' : 'passkeys.locks')}
                </p>
              )}
            </div>
            {mayRemove && passkey.passkeyId !== locking && (
              <Button
                variant="quiet"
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
          <p role="status">{t(length === 0 ? 'passkeys.readyForPaper' : 'passkeys.ready')}</p>
          <Button variant="primary" busy={busy} onClick={() => add(created)}>
            {t('passkeys.confirm')}
          </Button>
        </>
      )}
    </section>
  );
}

/** `at` is the index of the passkey in the account's list. */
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

/** Lists the passkeys and the paper key, with which the person can recover the account after losing all devices. */
export function RecoveryMethods(props: { readonly me: Me; readonly onCreatePaperKey: () => void }) {
  const { me } = props;
  const ways = me.passkeys.length + (me.paperKeyMs === undefined ? 0 : 1);

  const { busy, run, change, outcome } = useAccountChange();
  return (
    <>
      {me.passkeys.length === 0 ? (
        <Caution>{t('ways.noPasskey')}</Caution>
      ) : me.passkeysMayBeLost ? (
        <Caution>{t('ways.paperOnly')}</Caution>
      ) : ways === 1 ? (
        <Caution>{t('ways.onePasskey')}</Caution>
      ) : (
        <p>{t('ways.several', { count: ways })}</p>
      )}
      <Passkeys me={me} busy={busy} run={run} change={change} />
      {outcome}
      <PaperKey
        madeMs={me.paperKeyMs}
        mayRemove={me.passkeys.length > 0}
        busy={busy}
        run={run}
        onCreate={props.onCreatePaperKey}
      />
    </>
  );
}

function PaperKey(
  props: Pick<AccountChanges, 'busy' | 'run'> & {
    readonly madeMs: number | undefined;
    readonly mayRemove: boolean;
    readonly onCreate: () => void;
  },
) {
  const { madeMs, busy, run, onCreate } = props;
  const { rockpool } = useServices();
  return (
    <section className="passkeys" aria-labelledby="paper-key-title">
      <h3 id="paper-key-title">{madeMs === undefined ? t('paper.none') : t('paper.title')}</h3>
      {madeMs === undefined ? (
        <p className="soft small">{t('paper.purpose')}</p>
      ) : (
        <div className="own-device">
          <ScrollText aria-hidden="true" />
          <p>{t('paper.made', { date: dateInWords(madeMs, 'dayAndYear') })}</p>
          {props.mayRemove && (
            <Button
              variant="quiet"
              busy={busy}
              aria-label={t('paper.remove')}
              onClick={() => run(() => rockpool.removePaperKey())}
            >
              {t('remove')}
            </Button>
          )}
        </div>
      )}
      <Button onClick={onCreate}>
        {madeMs === undefined ? t('paper.create') : t('paper.replace')}
      </Button>
    </section>
  );
}
