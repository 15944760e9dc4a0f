// The dialog step that removes a device that was lost or given away.

import type { Id, OwnDeviceView } from '@rockpool/client-core';
import { toHex } from '@rockpool/protocol';
import { useState } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { ownDeviceName } from '../../ui/device-words.ts';
import { poolName } from '../../ui/pool-name.ts';
import { Step } from '../../ui/step.tsx';
import { withCommas } from '../../ui/words.ts';
import { OnlyCopies } from '../shared-folders/on-use.ts';
import { forgetPasskeys, mayHaveOtherLockedBrowser } from './forget-passkeys.ts';
import { listedDevices } from './listed-devices.ts';
import { t } from './texts.ts';
import { useAccountChange } from './use-account-change.tsx';

export function RemoveDevice(props: {
  readonly device: OwnDeviceView;
  readonly onEnd: () => void;
}) {
  const { device, onEnd } = props;
  const { rockpool, lock, askAgent } = useServices();
  const { me, pools, ownPool } = useView();
  const readable = ownPool === undefined || device.isTemporary ? pools : [...pools, ownPool];
  const { busy, run, change, changeByPaper, outcome } = useAccountChange();
  const passkey = me?.passkeys.find(({ passkeyId }) => passkeyId === device.passkeyId);
  const isOnlyPasskey = me?.passkeys.length === 1 && !me.isPaperKeyEnough;
  // The passkey is not preselected for removal if it may be in use elsewhere. That is so if this device signed in with
  // it, or if the lost device has expired and may be listed again, under a newer sign-in with the same passkey.
  const isShared = me?.devices.some(
    (it) => (it.isThis || device.isExpired) && it.passkeyId === device.passkeyId,
  );
  const isPaperKeyKnown = device.isByPaperKey && (me?.paperKeyMs ?? Infinity) < device.addedMs;
  const isLocking = lock !== undefined && toHex(lock.record.credential) === passkey?.passkeyId;
  const [isChosen, setIsChosen] = useState(isShared !== true);
  // The last passkey can be removed only after another has been added, and a window of the desktop app cannot create
  // passkeys.
  const mayReplace = me?.paperKeyMs !== undefined && askAgent === undefined;
  const mayChoose = passkey !== undefined && !isLocking && (!isOnlyPasskey || mayReplace);
  const [alsoIds, setAlsoIds] = useState<readonly Id[]>([]);
  const inviting = pools.filter(({ role, invites }) => role === 'owner' && invites.length > 0);
  const isComputer = device.kind !== 'browser' && device.kind !== 'phone';
  const lost = isChosen && mayChoose ? passkey : undefined;
  const needsPaper = me?.passkeys.every((it) => it === lost);
  const alsoPasskey = passkey?.isByPaperKey ? 'removal.alsoPaperPasskey' : 'removal.alsoPasskey';
  const remove = () =>
    change(
      (paperKey) => rockpool.shutOutDevice(device.deviceId, lost?.passkeyId, alsoIds, paperKey),
      onRemoved,
    );
  const replaceAndRemove = async () => {
    const made = await run(() => rockpool.createPasskey());
    if (made.ok) changeByPaper((paperKey) => rockpool.addPasskey(made.value, paperKey), remove);
  };
  const onRemoved = () => {
    if (lost && me && !mayHaveOtherLockedBrowser(me, [device.deviceId, ...alsoIds]))
      forgetPasskeys([lost]);
    onEnd();
  };
  return (
    <Step>
      <p data-first tabIndex={-1}>
        {t('removal.effect')}
      </p>
      {readable.length > 0 && (
        <p>{t('removal.couldRead', { pools: withCommas(readable.map(poolName)) })}</p>
      )}
      {isComputer && <OnlyCopies deviceId={device.deviceId} />}
      {inviting.length > 0 && (
        <p>
          {t('removal.invitesEnd', {
            count: inviting.flatMap(({ invites }) => invites).length,
            pools: withCommas(inviting.map(poolName)),
          })}
        </p>
      )}
      <AddedDevices device={device} chosenIds={alsoIds} onChange={setAlsoIds} />
      {mayChoose && (
        <div className="dialog-choice">
          <label>
            <input
              type="checkbox"
              checked={isChosen}
              onChange={({ target }) => setIsChosen(target.checked)}
            />
            {t(isOnlyPasskey ? 'removal.alsoReplace' : alsoPasskey)}
          </label>
        </div>
      )}
      {passkey !== undefined && isOnlyPasskey && !mayChoose && (
        <p>{t(me.paperKeyMs === undefined ? 'removal.onlyWay' : 'removal.onlyPasskeyAndPaper')}</p>
      )}
      {isLocking && !isOnlyPasskey && <p>{t('removal.lockingPasskey')}</p>}
      {isPaperKeyKnown && <p>{t('removal.paperKeyKnown')}</p>}
      {outcome}
      <div className="dialog-actions">
        <Button onClick={onEnd}>{t('cancel')}</Button>
        <Button
          variant="danger"
          busy={busy}
          onClick={lost && isOnlyPasskey ? replaceAndRemove : remove}
        >
          {t(needsPaper ? 'removal.byPaper' : 'removal.action')}
        </Button>
      </div>
    </Step>
  );
}

/** Offers to also remove the devices that the lost device added, directly or indirectly, because a thief may have added them. */
function AddedDevices(props: {
  readonly device: OwnDeviceView;
  readonly chosenIds: readonly Id[];
  readonly onChange: (ids: readonly Id[]) => void;
}) {
  const { device, chosenIds, onChange } = props;
  const devices = listedDevices(useView().me);
  const found = new Set([device]);
  for (const { deviceId, formerIds = [] } of found) {
    const isAdded = ({ addedById = '', isThis }: OwnDeviceView) =>
      !isThis && (addedById === deviceId || formerIds.includes(addedById));
    for (const added of devices.filter(isAdded)) found.add(added);
  }
  return [...found].slice(1).map((added) => {
    const others = chosenIds.filter((id) => id !== added.deviceId);
    return (
      <div key={added.deviceId} className="dialog-choice">
        <label>
          <input
            type="checkbox"
            checked={others.length < chosenIds.length}
            onChange={({ target }) =>
              onChange(target.checked ? [...others, added.deviceId] : others)
            }
          />
          {t('removal.alsoAdded', { name: ownDeviceName(added, devices).full })}
        </label>
      </div>
    );
  });
}
