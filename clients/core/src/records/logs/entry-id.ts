// The id of the entry that shows a record.

import type { Position } from './device-log.ts';

export function entryId(logKey: string, seq: number): string {
  return `${entryPrefix(logKey)}${seq}`;
}

export function entryPrefix(logKey: string): string {
  return `${logKey.replace('/', '-')}-`;
}

/** The record that an entry shows. Entries of the pool's chain have none. */
export function recordPlace(entry: string): Position {
  const [device, incarnation, digits] = entry.split('-');
  return [`${device}/${incarnation}`, Number(digits)];
}
