// Finds out which devices of the account may be lost, and whether the person could remove a lost device.

import type { Me, OwnDeviceView } from '@rockpool/client-core';
import type { PageStorage } from '../../platform/adapters/borrowed-computer.ts';

const DAY_MS = 24 * 3600 * 1000;
const SILENT_AFTER_MS = 90 * DAY_MS;
/**
 * When this device has itself been offline for a long time, all other devices look lost. They get this long to connect
 * before the person is asked about them.
 */
const RECONNECT_GRACE_MS = 7 * DAY_MS;
/** If the person answers that they still have a long-offline device, they are not asked again for this long. */
const ASK_AGAIN_AFTER_MS = 365 * DAY_MS;
/** For this long after it was added, a new phone asks whether it replaces the previous phone. */
const NEW_PHONE_MS = 30 * DAY_MS;

/**
 * The storage keys under which this browser remembers the person's answers. Answers are not synced between devices,
 * because a thief could then answer for the person.
 */
const askAfterKey = ({ deviceId }: OwnDeviceView) => `rockpool-silent-${deviceId}`;
const keptKey = ({ deviceId }: OwnDeviceView) => `rockpool-kept-${deviceId}`;

type Remembered = Pick<PageStorage, 'getItem'>;
type Rows = readonly (readonly [key: string, value: string])[];

export interface LostQuestion {
  readonly reason: 'replaced' | 'silent';
  readonly devices: readonly [OwnDeviceView, ...OwnDeviceView[]];
  /** The rows to store if the person answers that they still have the devices. */
  readonly kept: Rows;
}

/**
 * Returns true if a single passkey is the only way to sign in. A paper key is enough even without a passkey, because
 * paper is not lost together with a device.
 */
export function hasOnlyOnePasskey({ passkeys, paperKeyMs }: Me): boolean {
  return passkeys.length === 1 && paperKeyMs === undefined;
}

/** Returns when a device was last seen if it is silent, that is, unseen for `SILENT_AFTER_MS`. Otherwise undefined. */
export function silentSinceMs(me: Me, device: OwnDeviceView, nowMs: number): number | undefined {
  if (device.online || device.isTemporary) return undefined;
  // If this device has never seen the other device, the silence counts at most from when this device was added.
  const heardMs = Math.max(device.addedMs, device.lastSeenMs ?? me.devices[0]?.addedMs ?? nowMs);
  return nowMs - heardMs >= SILENT_AFTER_MS ? heardMs : undefined;
}

/** For each device that is first noticed to be silent, returns a row to store that says when to ask about it. */
export function newlySilent(me: Me, remembered: Remembered, nowMs: number): Rows {
  return silentDevices(me, remembered, nowMs)
    .filter(({ askAfterMs }) => askAfterMs === undefined)
    .map(({ device }) => [askAfterKey(device), String(nowMs + RECONNECT_GRACE_MS)]);
}

export function lostQuestion(
  me: Me,
  remembered: Remembered,
  nowMs: number,
): LostQuestion | undefined {
  const keep = (device: OwnDeviceView) =>
    [askAfterKey(device), String(nowMs + ASK_AGAIN_AFTER_MS)] as const;
  const former = formerPhone(me, nowMs);
  if (former !== undefined && remembered.getItem(keptKey(former)) === null) {
    // The answer "I still have it" also postpones the question about silence, but only if the old phone is already
    // silent. A phone that is in use today may still be lost later.
    const silent = silentSinceMs(me, former, nowMs) === undefined ? [] : [keep(former)];
    return { reason: 'replaced', devices: [former], kept: [[keptKey(former), '1'], ...silent] };
  }
  const [first, ...others] = silentDevices(me, remembered, nowMs)
    .filter(({ askAfterMs = Infinity }) => askAfterMs <= nowMs)
    .map(({ device }) => device);
  return (
    first && { reason: 'silent', devices: [first, ...others], kept: [first, ...others].map(keep) }
  );
}

/** Expired devices are left out: they receive nothing new, and are often this same device before it signed in again. */
function silentDevices(me: Me, remembered: Remembered, nowMs: number) {
  return me.devices.flatMap((device) => {
    const sinceMs = silentSinceMs(me, device, nowMs);
    if (sinceMs === undefined) return [];
    const storedMs = Number(remembered.getItem(askAfterKey(device)));
    // A stored time from before the device counted as silent belongs to an earlier period of silence, and is ignored.
    return [{ device, askAfterMs: storedMs > sinceMs + SILENT_AFTER_MS ? storedMs : undefined }];
  });
}

/** Returns the last phone that was added before this device, if this device is a recently added phone. */
function formerPhone({ devices: [self, ...others] }: Me, nowMs: number): OwnDeviceView | undefined {
  if (self?.kind !== 'phone' || nowMs - self.addedMs > NEW_PHONE_MS) return undefined;
  return others.find((it) => it.kind === 'phone' && !it.isTemporary && it.addedMs < self.addedMs);
}
