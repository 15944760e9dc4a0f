// Which files the person's devices have sent and received. The newest ones are kept.

import {
  array,
  FILE_NAME_BYTES_MAX,
  FULL_NAME_BYTES_MAX,
  map,
  oneOf,
  sha256Bytes,
  text,
  toCleanLine,
  toHex,
  uint,
  utf8,
} from '@rockpool/protocol';
import { truncate } from '../../base/text/clean-text.ts';
import type { SharedValues } from '../../identity/values/shared-values.ts';
import type { Transfer } from '../../view/account.ts';
import type { FileEntry } from '../../view/entries.ts';

const KEY_DIGITS = 16;
const id = text(128);
const PEOPLE_MAX = 3;
const SAVED_AS_BYTES_MAX = 1024;
const transferShape = map(
  {
    direction: oneOf('sent', 'received'),
    name: text(FILE_NAME_BYTES_MAX),
    size: uint(),
    poolId: id,
    deviceId: id,
    timeMs: uint(),
  },
  {
    entryId: id,
    people: array(text(FULL_NAME_BYTES_MAX * 2), PEOPLE_MAX),
    bytesPerSecond: uint(),
    savedAs: text(SAVED_AS_BYTES_MAX),
  },
);

/**
 * Adds a transfer, or further facts to it. The version begins at the time of the offer, so that a new device that fetches old
 * files replaces no newer transfers.
 */
export function noteTransfer(
  values: SharedValues,
  { id: entryId, name, folder, size, timeMs: offeredMs }: FileEntry,
  place: Pick<Transfer, 'poolId' | 'deviceId' | 'timeMs'>,
  { people, savedAs, ...facts }: Partial<Transfer>,
): Promise<void> {
  const key = toHex(sha256Bytes(utf8(place.deviceId + entryId))).slice(0, KEY_DIGITS);
  return values.raise('transfer', key, Math.max(offeredMs, values.version('transfer', key) + 1), {
    direction: 'received',
    ...place,
    ...values.get('transfer', key, transferShape),
    ...facts,
    entryId,
    name: folder?.name ?? name,
    size,
    ...(people && { people: people.slice(0, PEOPLE_MAX) }),
    ...(savedAs && { savedAs: truncate(toCleanLine(savedAs), SAVED_AS_BYTES_MAX) }),
  });
}

/**
 * Removes these transfers on all devices. A removal gets the next version: with the current time as its version, it would
 * push real transfers out of the history.
 */
export async function forgetTransfers(
  values: SharedValues,
  isDeleted: (transfer: Transfer, offeredMs: number) => Promise<boolean>,
): Promise<void> {
  for (const key of values.keys('transfer')) {
    const transfer = values.get('transfer', key, transferShape);
    const offeredMs = values.version('transfer', key);
    if (transfer === undefined || !(await isDeleted(transfer, offeredMs))) continue;
    await values.raise('transfer', key, values.version('transfer', key) + 1);
  }
}

/** The newest first. */
export function transfersOf(values: SharedValues): readonly Transfer[] {
  return values
    .keys('transfer')
    .flatMap((key) => values.get('transfer', key, transferShape) ?? [])
    .sort((a, b) => b.timeMs - a.timeMs);
}
