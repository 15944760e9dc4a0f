// The screens that turn the lock of this browser on or off. The lock encrypts the stored data with a passkey.

import { type Bytes, fromHex, toHex } from '@rockpool/protocol';
import { useEffect, useState } from 'react';
import english from '../../../../messages/en/lock.json' with { type: 'json' };
import type { BrowserStorage } from '../../../platform/adapters/browser-storage.ts';
import { browserLockStores } from '../../../platform/adapters/lock/browser-places.ts';
import { type Lock, turnLockOff, turnLockOn } from '../../../platform/adapters/lock/convert.ts';
import { createLock, SALT_BYTES } from '../../../platform/adapters/lock/lock-record.ts';
import {
  askPasskeySecret,
  mayHaveSecrets,
} from '../../../platform/adapters/lock/passkey-secret.ts';
import { browserPasskeys } from '../../../platform/adapters/passkeys.ts';
import { texts } from '../../../platform/language/texts.ts';
import { log } from '../../../platform/log.ts';
import { places } from '../../../platform/place/use-place.ts';
import { useServices, useView } from '../../../platform/services.ts';
import { Button } from '../../../ui/button.tsx';
import { Caution } from '../../../ui/caution.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { pageError } from '../../../ui/own-error.ts';
import { ProgressBar } from '../../../ui/progress-bar.tsx';
import { Step } from '../../../ui/step.tsx';
import { isLeaveGuarded, releaseLeaveGuards } from '../../../ui/use-leave-guard.ts';
import { hideNotificationTexts } from '../../notifications/hide-texts.ts';
import { PASSKEY_FAILURES } from './passkey-failures.ts';

const t = texts('lock', english);

const CHALLENGE_BYTES = 32;

type State = 'explaining' | 'asking' | 'converting' | 'failed';

export function ChangeLock(props: {
  readonly takeStorage: () => Promise<BrowserStorage>;
  readonly onCancel: () => void;
}) {
  const { lock } = useServices();
  const { me } = useView();
  const [state, setState] = useState<State>('explaining');
  const [share, setShare] = useState(0);
  const [failure, setFailure] = useState<keyof typeof PASSKEY_FAILURES>();

  const change = async () => {
    const ids = new Set(me?.passkeys.map(({ passkeyId }) => passkeyId));
    if (lock !== undefined) ids.add(toHex(lock.record.credential));
    const passkeys = [...ids].flatMap((id) => fromHex(id) ?? []);
    const rpId = me?.passkeys[0]?.rpId ?? location.hostname;
    setFailure(undefined);
    setState('asking');
    const confirmed = lock
      ? await confirmTurningOff(lock, passkeys)
      : await beginLock(rpId, passkeys);
    if (typeof confirmed === 'string') {
      setFailure(confirmed);
      return setState('explaining');
    }
    setState('converting');
    const storage = await props.takeStorage();
    await hideNotificationTexts();
    const turn = lock === undefined ? turnLockOn : turnLockOff;
    await turn(await browserLockStores(storage), confirmed, setShare);
    releaseLeaveGuards();
    // The URL must not name this dialog, or the dialog would open again after the reload.
    places.replace({ ...places.current(), dialog: undefined });
    location.reload();
  };

  if (state === 'failed') return <Failed />;
  if (state === 'converting') {
    return (
      <Step>
        <p data-first tabIndex={-1} role="status">
          {t(lock === undefined ? 'encrypting' : 'decrypting')}
        </p>
        <ProgressBar label={t('converting')} value={share} max={1} />
      </Step>
    );
  }
  return (
    <Step>
      {lock === undefined ? (
        <Explanation />
      ) : (
        <p data-first tabIndex={-1}>
          {t('offEffect')}
        </p>
      )}
      {isLeaveGuarded() && <Caution>{t('sending')}</Caution>}
      {failure !== undefined && <Failure error={PASSKEY_FAILURES[failure]} />}
      <div className="dialog-actions">
        <Button onClick={props.onCancel}>{t('cancel')}</Button>
        <Button
          variant="primary"
          busy={state === 'asking'}
          onClick={() =>
            void change().catch((cause) => {
              log.error('The lock was not changed.', cause);
              setState('failed');
            })
          }
        >
          {lock === undefined ? t('confirmOn') : t('confirmOff')}
        </Button>
      </div>
    </Step>
  );
}

type Confirmed = Lock | keyof typeof PASSKEY_FAILURES;

async function beginLock(rpId: string, passkeys: readonly Bytes[]): Promise<Confirmed> {
  const salt = crypto.getRandomValues(new Uint8Array(SALT_BYTES));
  const answer = await askPasskeySecret(rpId, passkeys, salt);
  return typeof answer === 'string' ? answer : createLock({ ...answer, rpId, salt });
}

/**
 * Asks for a passkey before the lock is turned off. Any passkey of the account is accepted, so that somebody who has
 * lost the lock's own passkey can still turn the lock off from a page that is already unlocked.
 */
async function confirmTurningOff(lock: Lock, allow: readonly Bytes[]): Promise<Confirmed> {
  const challenge = crypto.getRandomValues(new Uint8Array(CHALLENGE_BYTES));
  const { rpId } = lock.record;
  const answer = await browserPasskeys.authenticate({ rpId, challenge, allow });
  return typeof answer === 'string' ? 'cancelled' : lock;
}

function Explanation() {
  const { me } = useView();
  const isOnlyDevice = me?.devices.length === 1;
  return (
    <>
      <p data-first tabIndex={-1}>
        {t('onEffect')}
      </p>
      <p>
        {t('withoutPasskey')} {isOnlyDevice ? t('onlyDevice') : t('otherDevices')}
      </p>
      <Caution>{t('fromNowOn')}</Caution>
    </>
  );
}

/**
 * Reports that encrypting or decrypting the stored data has failed. The engine has stopped, so only a reload helps. No
 * data is lost, because the old copy is deleted only after it has been converted.
 */
function Failed() {
  return (
    <Step>
      <Failure error={pageError(t, 'notChanged')} />
      <div className="dialog-actions">
        <Button
          variant="primary"
          onClick={() => {
            releaseLeaveGuards();
            location.reload();
          }}
        >
          {t('reload')}
        </Button>
      </div>
    </Step>
  );
}

const KEYS_CHECK_MS = 1_000;

/** Shows in the list of devices whether this browser is locked. Renders nothing if the browser cannot be locked. */
export function LockSection({ onChange }: { readonly onChange: () => void }) {
  const { lock } = useServices();
  const { me } = useView();
  const [isPossible, setIsPossible] = useState(lock !== undefined);
  const [hasExposedKeys, setHasExposedKeys] = useState(false);

  useEffect(() => {
    if (lock === undefined) void mayHaveSecrets().then(setIsPossible);
  }, [lock]);
  // Exposed keys are device keys that the lock does not encrypt. Replacing them changes the list of devices, which runs
  // the check again. The effect also polls, because the old keys are deleted a moment after that change.
  const devices = me?.devices;
  useEffect(() => {
    const check = () => void lock?.hasExposedKeys().then(setHasExposedKeys, () => {});
    if (devices !== undefined) check();
    const timer = hasExposedKeys ? setInterval(check, KEYS_CHECK_MS) : undefined;
    return () => clearInterval(timer);
  }, [lock, devices, hasExposedKeys]);

  // Locking needs a passkey, so an account without one gets no offer to lock.
  if (!isPossible || (lock === undefined && me?.passkeys.length === 0)) return null;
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
      <Button onClick={onChange}>{lock === undefined ? t('turnOn') : t('turnOff')}</Button>
    </section>
  );
}
