import { toHex } from '@rockpool/protocol';
import { useEffect, useState } from 'react';
import { mayHaveSecrets } from '../../../platform/adapters/lock/passkey-secret.ts';
import { useServices, useView } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { Caution } from '../../../ui/caution.tsx';
import { t } from './texts.ts';

const KEYS_CHECK_MS = 1_000;

/** Whether this browser is locked, in the list of devices. Nothing where the browser can have no lock. */
export function LockSection({ onChange }: { readonly onChange: () => void }) {
  const { lock } = useServices();
  const { me, server } = useView();
  const [isPossible, setIsPossible] = useState(lock !== undefined);
  const [hasExposedKeys, setHasExposedKeys] = useState(false);

  useEffect(() => {
    if (lock === undefined) void mayHaveSecrets().then(setIsPossible);
  }, [lock]);
  // New keys change the list of devices. The old ones are deleted a moment later.
  const devices = me?.devices;
  useEffect(() => {
    const check = () => void lock?.hasExposedKeys().then(setHasExposedKeys, () => {});
    if (devices !== undefined) check();
    const timer = hasExposedKeys ? setInterval(check, KEYS_CHECK_MS) : undefined;
    return () => clearInterval(timer);
  }, [lock, devices, hasExposedKeys]);

  if (!isPossible) return null;
  // A page of the first release would not find the locked data, and begin anew.
  const isTooEarly = lock === undefined && (server.level ?? 1) < 2;
  const locking = lock && toHex(lock.record.credential);
  const isPasskeyRemoved =
    locking !== undefined && me?.passkeys.every(({ passkeyId }) => passkeyId !== locking) === true;
  return (
    <section className="passkeys" aria-labelledby="lock-title">
      <h3 id="lock-title">{lock === undefined ? t('off') : t('on')}</h3>
      <p className="soft small">{lock === undefined ? t('offHint') : t('onHint')}</p>
      {isPasskeyRemoved && <Caution>{t('passkeyRemoved')}</Caution>}
      {hasExposedKeys && <Caution>{t('exposedKeys')}</Caution>}
      {lock !== undefined && lock.openFiles > 0 && (
        <Caution>{t('openFiles', { count: lock.openFiles })}</Caution>
      )}
      {isTooEarly ? (
        <p className="soft small">
          {t(server.level === undefined ? 'whenOnline' : 'whenUpgraded')}
        </p>
      ) : (
        <Button onClick={onChange}>{lock === undefined ? t('turnOn') : t('turnOff')}</Button>
      )}
    </section>
  );
}
