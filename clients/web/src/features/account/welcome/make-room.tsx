// The dialog for a sign-in that has failed because the account has the maximum number of devices.

import type { ActionError, ActionResult } from '@rockpool/client-core';
import { useState } from 'react';
import english from '../../../../messages/en/make-room.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { Button } from '../../../ui/button.tsx';
import { DEVICE_KINDS } from '../../../ui/device-words.ts';
import { Dialog } from '../../../ui/dialog.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { pageError } from '../../../ui/own-error.ts';
import { useAction } from '../../../ui/use-action.ts';
import { dateInWords } from '../../../ui/words.ts';
import './make-room.css';

const t = texts('make-room', english);

interface Props {
  readonly error: ActionError;
  /** Removes the given devices and tries to sign in again. */
  readonly signIn: (removedIds: readonly string[]) => Promise<ActionResult>;
  readonly onClose: () => void;
}

/**
 * Lets the person choose which devices to remove. Device names are encrypted, so only kinds and dates can be shown
 * before signing in.
 */
export function RemoveDevices({ error: first, signIn, onClose }: Props) {
  const { busy, error, run } = useAction();
  const [devices, setDevices] = useState(first.devices ?? []);
  const [choices, setChoices] = useState<Readonly<Record<string, boolean>>>({});
  const chosenIds = devices
    .filter(({ deviceId, isSuggested }) => choices[deviceId] ?? isSuggested)
    .map(({ deviceId }) => deviceId);
  const remove = async () => {
    const done = await run(async () =>
      chosenIds.length > 0 ? signIn(chosenIds) : { ok: false, error: pageError(t, 'none') },
    );
    if (!done.ok && done.error.devices) setDevices(done.error.devices);
  };
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <div className="dialog-form">
        <p>{t('lead')}</p>
        <fieldset className="dialog-choice make-room" aria-label={t('label')}>
          {devices.map(({ deviceId, kind, addedMs, renewedMs, isTemporary }) => (
            <label key={deviceId}>
              <input
                type="checkbox"
                checked={chosenIds.includes(deviceId)}
                onChange={({ target }) => setChoices({ ...choices, [deviceId]: target.checked })}
              />
              <span>
                {isTemporary ? t('borrowed') : DEVICE_KINDS[kind].name}
                <span className="soft small">
                  {renewedMs === undefined
                    ? t('added', { date: dateInWords(addedMs, 'shortDayAndTime') })
                    : t('renewed', {
                        date: dateInWords(addedMs, 'dayAndYear'),
                        used: dateInWords(renewedMs, 'day'),
                      })}
                </span>
              </span>
            </label>
          ))}
        </fieldset>
        <p className="small">{t('effect')}</p>
        {error !== undefined && <Failure error={error} />}
        <Button variant="primary" busy={busy} onClick={remove}>
          {t('remove', { count: chosenIds.length })}
        </Button>
      </div>
    </Dialog>
  );
}
