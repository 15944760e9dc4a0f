// Converts between a record's position and the id of the entry that shows the record.

import type { Position } from './device-log.ts';

export function entryId(logKey: string, seq: number): string {
  return `${entryPrefix(logKey)}${seq}`;
}

export function entryPrefix(logKey: string): string {
  return `${logKey.replace('/', '-')}-`;
}

/** Returns the position of the record that an entry shows. Entries that come from the pool's chain have no record. */
export function positionOfEntry(entry: string): Position {
  const [device, incarnation, digits] = entry.split('-');
  return [`${device}/${incarnation}`, Number(digits)];
}
