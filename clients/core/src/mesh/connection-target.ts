import { type Bytes, equalBytes, LEVEL, type Ref } from '@rockpool/protocol';
import type { PathTrouble } from '../network/path-trouble.ts';
import type { DeviceView } from '../view.ts';
import type { DeviceConnection } from './device-connection.ts';
import type { MeshDevice } from './mesh-host.ts';

/** A device with which this one should be connected in a pool. */
export interface Target {
  readonly pool: Ref;
  readonly remote: MeshDevice;
  active: DeviceConnection | undefined;
  pending: DeviceConnection | undefined;
  attempt: number;
  /** Why the last attempt failed. */
  trouble: PathTrouble | undefined;
  /** Signals are sent in order, because a candidate is useless before its description. */
  sending: Promise<void>;
  cancelRetry: (() => void) | undefined;
}

/** Minimum age of a connection attempt before it may be restarted. */
export const RESTART_AFTER_MS = 4_000;

export function hasNewConnection({ active, pending }: Target, nowMs: number): boolean {
  return [active, pending].some(
    (held) => held !== undefined && nowMs - held.createdMs < RESTART_AFTER_MS,
  );
}

export function connectionWithId({ active, pending }: Target, id: Bytes) {
  return [active, pending].find(
    (held) => held !== undefined && equalBytes(held.parties.connection, id),
  );
}

export type DevicePath = Pick<DeviceView, 'path' | 'roundTripMs' | 'trouble' | 'isOlder'>;

/** `online`: the servers report the device. */
export function pathOf(target: Target | undefined, online: boolean): DevicePath {
  if (target?.active !== undefined) {
    const { roundTripMs, relayed, level } = target.active;
    return {
      path: relayed ? 'relayed' : 'direct',
      ...(roundTripMs === undefined ? {} : { roundTripMs: Math.round(roundTripMs) }),
      ...(level < LEVEL ? { isOlder: true } : {}),
    };
  }
  if (online && target?.trouble !== undefined)
    return { path: 'unreachable', trouble: target.trouble };
  if (target === undefined) return { path: online ? 'indirect' : 'offline' };
  return { path: online || target.pending !== undefined ? 'connecting' : 'offline' };
}
