// The idle groups that two nodes exchange, [PEER-12]: length u32 of the first list | groups that the sender
// leads | groups of the receiver that the sender confirms. Each group is `group | term | index` in LEB128,
// ascending. While nothing changes the bytes stay the same, so that both nodes compare them and decode only
// new ones.

import type { LogPosition } from '../core/entry.ts';
import { ByteReader, ByteWriter, varintBytes } from './bytes.ts';
import { GROUPS_MAX } from './group-records.ts';

/** By group, ascending. */
export type IdlePositions = ReadonlyMap<number, LogPosition>;

export interface IdleGroups {
  readonly led: Uint8Array;
  readonly confirmed: Uint8Array;
}

const LENGTH_BYTES = 4;

export function encodeIdleGroups({ led, confirmed }: IdleGroups): Uint8Array {
  const writer = new ByteWriter(LENGTH_BYTES + led.length + confirmed.length);
  return writer.u32(led.length).bytes(led).bytes(confirmed).finish();
}

/** Views of the payload; undefined if the length is wrong. */
export function decodeIdleGroups(payload: Uint8Array): IdleGroups | undefined {
  const reader = new ByteReader(payload);
  const led = reader.bytes(reader.u32());
  const confirmed = reader.rest();
  return reader.bad ? undefined : { led, confirmed };
}

export function encodeIdlePositions(positions: IdlePositions): Uint8Array {
  let bytes = 0;
  for (const [group, { term, index }] of positions) {
    bytes += varintBytes(group) + varintBytes(term) + varintBytes(index);
  }
  const writer = new ByteWriter(bytes);
  const ascending = [...positions].sort(([a], [b]) => a - b);
  for (const [group, { term, index }] of ascending) writer.varint(group).varint(term).varint(index);
  return writer.finish();
}

/** undefined if the bytes are malformed. */
export function decodeIdlePositions(bytes: Uint8Array): IdlePositions | undefined {
  const reader = new ByteReader(bytes);
  const positions = new Map<number, LogPosition>();
  let last = -1;
  while (reader.remaining > 0) {
    if (positions.size === GROUPS_MAX) reader.fail();
    const group = reader.varint();
    positions.set(group, { term: reader.varint(), index: reader.varint() });
    if (group <= last) reader.fail();
    last = group;
  }
  return reader.complete ? positions : undefined;
}
