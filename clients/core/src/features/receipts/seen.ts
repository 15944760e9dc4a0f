// Tracks how much of each device's first log the members say that they have seen. Lengths are used rather than times,
// because a message that arrives late has not been seen although newer ones have.

import { fromHex, type SecondBodies } from '@rockpool/protocol';
import { SEEN_LOGS_MAX } from '@rockpool/protocol/conversation';
import { RECORD_LOGS_MAX } from '../../records/limits.ts';
import { logKeyOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';

export class SeenLengths {
  /** The outer map's keys are log keys, and the inner map's keys are user ids in hex. */
  readonly #lengths = new Map<string, Map<string, number>>();

  /**
   * Accepts a record of any kind, and ignores all but `seen` records. `onSeen` gets each range [from, to) that the
   * record's author has newly seen.
   */
  add(
    record: StoredRecord,
    authorOf: (record: StoredRecord) => string | undefined,
    onSeen: (logKey: string, from: number, to: number) => void,
  ): void {
    const body = record.header.kind === 'seen' ? secondBodyOf(record) : undefined;
    const user = body && authorOf(record);
    if (body?.kind !== 'seen' || user === undefined) return;
    for (const [device, incarnation, length] of body.upTo) {
      const logKey = logKeyOf(device, incarnation);
      const byUser = this.#lengths.get(logKey) ?? new Map<string, number>();
      const before = byUser.get(user) ?? 0;
      if (length <= before || (byUser.size === 0 && this.#lengths.size >= RECORD_LOGS_MAX))
        continue;
      this.#lengths.set(logKey, byUser.set(user, length));
      onSeen(logKey, before, length);
    }
  }

  lengthOf(logKey: string, user: string): number {
    return this.#lengths.get(logKey)?.get(user) ?? 0;
  }

  usersOf(logKey: string, seq: number): readonly string[] {
    const byUser = [...(this.#lengths.get(logKey) ?? [])];
    return byUser.flatMap(([user, length]) => (seq < length ? [user] : []));
  }
}

/** Returns the bodies of the `seen` records that report these log lengths. */
export function seenBodies(
  lengths: readonly (readonly [logKey: string, length: number])[],
): readonly SecondBodies['seen'][] {
  const entries = lengths.flatMap(([logKey, length]) => {
    const [device, incarnation] = logKey.split('/').map(fromHex);
    return device && incarnation ? [[device, incarnation, length] as const] : [];
  });
  return Array.from({ length: Math.ceil(entries.length / SEEN_LOGS_MAX) }, (_, page) => ({
    v: 1,
    upTo: entries.slice(page * SEEN_LOGS_MAX, (page + 1) * SEEN_LOGS_MAX),
  }));
}
