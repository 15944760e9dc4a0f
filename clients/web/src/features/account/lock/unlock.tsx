// The screen that asks for the passkey to unlock a locked browser.

import { KeyRound } from 'lucide-react';
import { useEffect, useState } from 'react';
import english from '../../../../messages/en/lock.json' with { type: 'json' };
import type { Lock, OnProgress } from '../../../platform/adapters/lock/convert.ts';
import {
  type LockRecord,
  openEmptyLock,
  openLock,
} from '../../../platform/adapters/lock/lock-record.ts';
import { askPasskeySecret } from '../../../platform/adapters/lock/passkey-secret.ts';
import { texts } from '../../../platform/language/texts.ts';
import { log, logged } from '../../../platform/log.ts';
import { Button } from '../../../ui/button.tsx';
import { Caution } from '../../../ui/caution.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { DEVICE_FAILURE } from '../../../ui/own-error.ts';
import { ProgressBar } from '../../../ui/progress-bar.tsx';
import { WelcomeFrame } from '../../../ui/welcome-frame.tsx';
import { PASSKEY_FAILURES } from './passkey-failures.ts';

const t = texts('lock', english);

type State = 'locked' | 'asking' | 'converting' | 'deleting';

/** The first screen of a locked browser. It shows nothing of the account. */
export function Unlock(props: {
  readonly record: LockRecord;
  /** Finishes encrypting or decrypting the stored data, if an earlier page was closed before it was done. */
  readonly convert: (cipher: Lock['cipher'], report: OnProgress) => Promise<void>;
  readonly onOpen: (lock: Lock) => void;
  readonly deleteAll: () => Promise<'reloading' | 'offline'>;
}) {
  const { record } = props;
  const [state, setState] = useState<State>('locked');
  const [share, setShare] = useState(0);
  const [error, setError] = useState<{ readonly message: string; readonly remedy: string }>();
  const [isDeleting, setIsDeleting] = useState(false);
  const [isEmpty, setIsEmpty] = useState(false);
  useEffect(() => {
    void openEmptyLock(record).then((cipher) => setIsEmpty(cipher !== undefined));
  }, [record]);

  const fail = (failure: typeof error) => {
    setError(failure);
    setState('locked');
  };
  const unlock = async () => {
    setError(undefined);
    setState('asking');
    const answer = await askPasskeySecret(record.rpId, [record.credential], record.salt);
    if (answer === 'cancelled') return fail(PASSKEY_FAILURES.cancelled);
    const opened =
      answer === 'unsupported'
        ? undefined
        : await openLock(record, answer.secret).catch(logged('The passkey did not open the lock.'));
    const cipher = opened ?? (await openEmptyLock(record));
    if (cipher === undefined) return fail(PASSKEY_FAILURES.other);
    setState('converting');
    await props.convert(cipher, setShare);
    props.onOpen({ record, cipher });
  };
  const deleteAll = async () => {
    setState('deleting');
    if ((await props.deleteAll()) === 'offline') location.reload();
  };
  const run = (action: () => Promise<void>) => () =>
    void action().catch((cause) => {
      log.error('The browser was not unlocked.', cause);
      fail(DEVICE_FAILURE);
    });

  if (isDeleting) {
    return (
      <WelcomeFrame title={t('deleteTitle')}>
        <p>{t('deleteEffect')}</p>
        {error !== undefined && <Failure error={error} />}
        <div className="welcome-actions">
          <Button variant="danger" busy={state === 'deleting'} onClick={run(deleteAll)}>
            {t('deleteAll')}
          </Button>
          <Button onClick={() => setIsDeleting(false)}>{t('back')}</Button>
        </div>
      </WelcomeFrame>
    );
  }
  const protection = isEmpty ? <Caution>{t('empty')}</Caution> : <p>{t('encrypted')}</p>;
  return (
    <WelcomeFrame title={t('locked')}>
      {state === 'converting' && share > 0 ? (
        <>
          <p role="status">{t('convertingFilesHint')}</p>
          <ProgressBar label={t('convertingFiles')} value={share} max={1} />
        </>
      ) : (
        protection
      )}
      {error !== undefined && <Failure error={error} />}
      <div className="welcome-actions">
        <Button
          variant="primary"
          icon={<KeyRound aria-hidden="true" />}
          busy={state !== 'locked'}
          onClick={run(unlock)}
        >
          {t('unlock')}
        </Button>
        <Button variant="quiet" className="button-danger-text" onClick={() => setIsDeleting(true)}>
          {t('delete')}
        </Button>
      </div>
    </WelcomeFrame>
  );
}
