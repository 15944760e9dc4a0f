// Which files the person's devices have sent and received. The newest ones are kept.

import {
  FILE_NAME_BYTES_MAX,
  map,
  oneOf,
  sha256Bytes,
  text,
  toHex,
  uint,
  utf8,
} from '@rockpool/protocol';
import type { Transfer } from '../account-view.ts';
import type { FileEntry } from '../entry-view.ts';
import type { SharedValues } from '../sharing/shared-values.ts';

const KEY_DIGITS = 16;
const id = text(128);
const transferShape = map({
  direction: oneOf('sent', 'received'),
  name: text(FILE_NAME_BYTES_MAX),
  size: uint(),
  poolId: id,
  deviceId: id,
  timeMs: uint(),
});

/** The version is the time of the offer, so that a new device that fetches old files replaces no newer transfers. */
export function addTransfer(
  values: SharedValues,
  { id: entryId, name, size, timeMs: offeredMs }: FileEntry,
  facts: Omit<Transfer, 'name' | 'size'>,
): Promise<void> {
  const key = toHex(sha256Bytes(utf8(facts.deviceId + entryId))).slice(0, KEY_DIGITS);
  return values.raise('transfer', key, offeredMs, { ...facts, name, size });
}

/** The newest first. */
export function transfersOf(values: SharedValues): readonly Transfer[] {
  return values
    .keys('transfer')
    .flatMap((key) => values.get('transfer', key, transferShape) ?? [])
    .sort((a, b) => b.timeMs - a.timeMs);
}
