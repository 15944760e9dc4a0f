// Which devices of the account may be lost, and whether the person could remove one.

import type { Me, OwnDeviceView } from '@rockpool/client-core';
import type { PageStorage } from '../../platform/adapters/borrowed-computer.ts';

const DAY_MS = 24 * 3600 * 1000;
const SILENT_AFTER_MS = 90 * DAY_MS;
/** After a pause of its own, a device has heard of nobody. The others get this long to show up. */
const SHOW_UP_MS = 7 * DAY_MS;
/** A silent device that the person still has is not asked about for this long. */
const KEPT_MS = 365 * DAY_MS;
/** A phone asks for this long which one it replaces. */
const NEW_PHONE_MS = 30 * DAY_MS;

/** The keys under which this browser remembers answers. Devices do not share them, or a thief could answer for the person. */
const askAfterKey = ({ deviceId }: OwnDeviceView) => `rockpool-silent-${deviceId}`;
const keptKey = ({ deviceId }: OwnDeviceView) => `rockpool-kept-${deviceId}`;

type Remembered = Pick<PageStorage, 'getItem'>;
type Rows = readonly (readonly [key: string, value: string])[];

export interface LostQuestion {
  readonly reason: 'replaced' | 'silent';
  readonly devices: readonly [OwnDeviceView, ...OwnDeviceView[]];
  /** What to remember if the person still has them. */
  readonly kept: Rows;
}

/** A paper key is on no device, so an account that has only that one loses nothing with a device. */
export function lacksSecondWay({ passkeys, paperKeyMs }: Me): boolean {
  return passkeys.length === 1 && paperKeyMs === undefined;
}

/** When a silent device was last heard of. Undefined for all other devices. */
export function silentSinceMs(me: Me, device: OwnDeviceView, nowMs: number): number | undefined {
  if (device.online || device.isTemporary) return undefined;
  // A device that has met no other one knows nothing of the time before it came.
  const heardMs = Math.max(device.addedMs, device.lastSeenMs ?? me.devices[0]?.addedMs ?? nowMs);
  return nowMs - heardMs >= SILENT_AFTER_MS ? heardMs : undefined;
}

/** What to remember of the devices whose silence this browser notices for the first time. */
export function newlySilent(me: Me, remembered: Remembered, nowMs: number): Rows {
  return silentDevices(me, remembered, nowMs)
    .filter(({ askAfterMs }) => askAfterMs === undefined)
    .map(({ device }) => [askAfterKey(device), String(nowMs + SHOW_UP_MS)]);
}

export function lostQuestion(
  me: Me,
  remembered: Remembered,
  nowMs: number,
): LostQuestion | undefined {
  const keep = (device: OwnDeviceView) => [askAfterKey(device), String(nowMs + KEPT_MS)] as const;
  const former = formerPhone(me, nowMs);
  if (former !== undefined && remembered.getItem(keptKey(former)) === null) {
    // A phone that is in use today may still be lost later, so only a silent one is left alone for long.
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

/** An expired device gets nothing new, and is often this one before it signed in again. */
function silentDevices(me: Me, remembered: Remembered, nowMs: number) {
  return me.devices.flatMap((device) => {
    const sinceMs = silentSinceMs(me, device, nowMs);
    if (sinceMs === undefined) return [];
    const storedMs = Number(remembered.getItem(askAfterKey(device)));
    // An earlier time belongs to an earlier silence.
    return [{ device, askAfterMs: storedMs > sinceMs + SILENT_AFTER_MS ? storedMs : undefined }];
  });
}

/** The newest phone before this one. */
function formerPhone({ devices: [self, ...others] }: Me, nowMs: number): OwnDeviceView | undefined {
  if (self?.kind !== 'phone' || nowMs - self.addedMs > NEW_PHONE_MS) return undefined;
  return others.find((it) => it.kind === 'phone' && !it.isTemporary && it.addedMs < self.addedMs);
}
