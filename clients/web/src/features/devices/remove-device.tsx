import type { OwnDeviceView } from '@rockpool/client-core';
import { toHex } from '@rockpool/protocol';
import { useState } from 'react';
import { useServices, useView } from '../../services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { Step } from '../../ui/step.tsx';
import { useAction } from '../../ui/use-action.ts';

/** For a device that was lost or given away. */
export function RemoveDevice(props: {
  readonly device: OwnDeviceView;
  readonly onEnd: () => void;
}) {
  const { device, onEnd } = props;
  const { rockpool, lock } = useServices();
  const { me, pools, ownPool } = useView();
  const readable = ownPool === undefined || device.isTemporary ? pools : [...pools, ownPool];
  const { busy, error, run } = useAction();
  const passkey = me?.passkeys.find(({ passkeyId }) => passkeyId === device.passkeyId);
  const isOnlyPasskey = me?.passkeys.length === 1;
  // A passkey with which this device signed in too is not only on the lost one.
  const isShared = me?.devices.some((it) => it.isThis && it.passkeyId === device.passkeyId);
  const isPaperKeyKnown = device.isByPaperKey && (me?.paperKeyMs ?? Infinity) < device.addedMs;
  const isLocking = lock !== undefined && toHex(lock.record.credential) === passkey?.passkeyId;
  const [isChosen, setIsChosen] = useState(isShared !== true);
  const removesPasskey = isChosen && !isOnlyPasskey && !isLocking;
  const remove = async () => {
    const lost = removesPasskey ? passkey?.passkeyId : undefined;
    if ((await run(() => rockpool.shutOutDevice(device.deviceId, lost))).ok) onEnd();
  };
  return (
    <Step>
      <p data-first tabIndex={-1}>
        The device is signed out at once, wherever it is, and gets nothing new. What it has already
        stays on it.
      </p>
      {readable.length > 0 && <p>It could read: {readable.map(({ name }) => name).join(', ')}.</p>}
      {passkey !== undefined && !isOnlyPasskey && !isLocking && (
        <div className="dialog-choice">
          <label>
            <input
              type="checkbox"
              checked={isChosen}
              onChange={({ target }) => setIsChosen(target.checked)}
            />
            {passkey.isByPaperKey
              ? 'Also remove the passkey that somebody made with your paper key. With it, they can sign in again.'
              : 'Also remove the passkey with which it signed in. Choose this if the passkey is on that device only.'}
          </label>
        </div>
      )}
      {passkey !== undefined && isOnlyPasskey && (
        <p>
          It signed in with your only passkey. If that is on the lost device, add another passkey
          first, so that you can remove this one.
        </p>
      )}
      {isLocking && !isOnlyPasskey && (
        <p>
          It signed in with the passkey that locks this browser. If that passkey is lost too, turn
          the lock off, and then remove the passkey from your list.
        </p>
      )}
      {isPaperKeyKnown && (
        <p>
          It came with your paper key, which still works. If somebody else has that paper, replace
          the paper key as well.
        </p>
      )}
      {error !== undefined && <Failure error={error} />}
      <div className="dialog-actions">
        <Button onClick={onEnd}>Cancel</Button>
        <Button look="primary" busy={busy} onClick={remove}>
          Remove with your passkey
        </Button>
      </div>
    </Step>
  );
}
