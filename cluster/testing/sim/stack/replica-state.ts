// Compares the rows of a group on a machine's disk with the expected ones, which are computed by applying all
// committed entries to an empty store.

import { crc32 } from 'node:zlib';
import { decodeStoredValue, type Operation } from '@rockpool/storage';
import type { Entry } from '../../../src/core/entry.ts';
import { type AppliedEntry, applyCommands } from '../../../src/driver/apply-commands.ts';
import { decodeGroupSlots, decodeSide } from '../../../src/format/group-records.ts';
import { KEY_KIND, ROW_KINDS, storeKey } from '../../../src/format/store-key.ts';
import { MetaState } from '../../../src/meta/meta-state.ts';
import type { StateMachine } from '../../../src/ports.ts';
import { ClientTable } from '../../../src/sessions/client-table.ts';
import { fromSide, onSide } from '../../../src/store/row-sides.ts';
import { type ClusterVersionModel, keyOf, latin1Of } from './cluster-version-model.ts';
import { SortedMap } from './sorted-map.ts';
import { STACK_CLUSTER_VERSION } from './stack-machine.ts';

/** A hash of all rows of the group on the active side. */
export function durableState(model: ClusterVersionModel, group: number): number {
  const sideKey = storeKey(KEY_KIND.side, group);
  const side = payloadAt(model.live, sideKey);
  const live = (side && decodeSide(side)) ?? 0;
  let hash = 0;
  for (const kind of ROW_KINDS) {
    const from = onSide(storeKey(kind, group), live);
    const to = onSide(storeKey(kind, group + 1), live);
    for (const [name, value] of model.live.range(latin1Of(from), latin1Of(to))) {
      const stored = decodeStoredValue(keyOf(name), value);
      if (stored.ok) hash = fold(hash, fromSide(keyOf(name), live), stored.payload);
    }
  }
  return hash;
}

export interface Replay {
  readonly applied: readonly AppliedEntry[];
  /** The hash of the state after the first N entries, for each requested N. */
  readonly states: ReadonlyMap<number, number>;
}

/** Applies all committed entries of a group to the initial rows of a new cluster. */
export async function replay(
  first: readonly Operation[],
  group: number,
  entries: readonly Entry[],
  { machine, at }: { readonly machine: StateMachine; readonly at: ReadonlySet<number> },
): Promise<Replay> {
  const rows = new SortedMap();
  const put = ({ key, payload }: Operation): void => {
    if (payload === null) rows.delete(latin1Of(key));
    else rows.set(latin1Of(key), payload);
  };
  const kinds: readonly number[] = ROW_KINDS;
  for (const operation of first) {
    const { key } = operation;
    if (kinds.includes(key[0] ?? 0) && group === 0) put(operation);
  }
  const slotsKey = latin1Of(storeKey(KEY_KIND.slots, group));
  const slotsRecord = first.find(({ key }) => latin1Of(key) === slotsKey)?.payload;
  const slots = slotsRecord ? decodeGroupSlots(slotsRecord) : undefined;
  if (slots === undefined) throw new Error(`group ${group} has no slots`);
  const meta = group === 0 ? metaOf(first) : undefined;
  const sessions = new ClientTable(group, []);
  const newestClusterVersion = STACK_CLUSTER_VERSION;
  const getMany = async (keys: readonly Uint8Array[]) => keys.map((key) => rows.get(latin1Of(key)));
  const applied: AppliedEntry[] = [];
  const states = new Map<number, number>();
  if (at.has(0)) states.set(0, hashOf(rows));
  for (const entry of entries) {
    const page = await applyCommands([entry], {
      machine,
      newestClusterVersion,
      slots,
      meta,
      sessions,
      getMany,
    });
    for (const operation of page.operations) put(operation);
    applied.push(...page.entries);
    if (at.has(entry.index)) states.set(entry.index, hashOf(rows));
  }
  return { applied, states };
}

function hashOf(rows: SortedMap): number {
  let hash = 0;
  for (const [name, payload] of rows.range('', '\uffff')) hash = fold(hash, keyOf(name), payload);
  return hash;
}

function metaOf(first: readonly Operation[]): MetaState {
  const head = storeKey(KEY_KIND.clusterRow).length;
  const rows = first.flatMap(({ key, payload }) =>
    key[0] === KEY_KIND.clusterRow && payload !== null
      ? [[key.subarray(head), payload] as const]
      : [],
  );
  return new MetaState(rows, STACK_CLUSTER_VERSION);
}

function payloadAt(rows: SortedMap, key: Uint8Array): Uint8Array | undefined {
  const value = rows.get(latin1Of(key));
  const stored = value && decodeStoredValue(key, value);
  return stored?.ok === true ? stored.payload : undefined;
}

function fold(hash: number, key: Uint8Array, payload: Uint8Array): number {
  return crc32(payload, crc32(key, hash));
}
