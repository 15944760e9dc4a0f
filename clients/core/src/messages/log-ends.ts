// Where logs end: a device that gets new keys closes the logs of the old ones, so that nobody can go on writing them.

import { type Bytes, decodeSecondBody, type LogEnd, NO_RECORD } from '@rockpool/protocol';
import { type DeviceLog, deviceOf, type HeldRecord, logKeyOf } from './device-log.ts';

/** The part of a log that counts: its length, and the id of its last record. */
export interface End {
  readonly count: number;
  readonly id: Bytes;
}

const NOTHING: End = { count: 0, id: NO_RECORD };

export class LogEnds {
  /** By the start of the keys of a closed device's logs. */
  readonly #closed = new Map<string, ReadonlyMap<string, End>>();

  /** Reads a `closed` record. Returns whether it is new. */
  add({ id, header, wire, logKey }: HeldRecord): boolean {
    const device = deviceOf(logKey);
    if (header.kind !== 'closed' || header.flags === undefined || this.#closed.has(device))
      return false;
    const body = wire.body && decodeSecondBody(header.kind, wire.body);
    if (!body?.ok || body.value.kind !== 'closed') return false;
    const ends = body.value.logs.map(([incarnation, count, last]): [string, End] => {
      return [logKeyOf(header.device, incarnation), { count, id: last }];
    });
    this.#closed.set(device, new Map([...ends, [logKey, { count: header.seq + 1, id }]]));
    return true;
  }

  /** Undefined while the log may grow. Logs that a closed device did not name do not count. */
  endOf(logKey: string): End | undefined {
    const closed = this.#closed.get(deviceOf(logKey));
    return closed && (closed.get(logKey) ?? NOTHING);
  }
}

/** The logs of a device (hex) as long as they are now. */
export function endsOf(logs: Iterable<DeviceLog>, device: string): readonly LogEnd[] {
  return [...logs]
    .filter((log) => deviceOf(log.key) === device)
    .map(({ incarnation, length, head }) => [incarnation, length, head]);
}
