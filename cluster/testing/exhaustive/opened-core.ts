// Loads the real core with its private fields made public, so that its objects can be copied and compared as
// a whole, including fields that are added later. Apart from that only one decision is changed (see below).

import { importVariant, type Mutant, type Transform, transformOf } from '@rockpool/system/testing';
import { assert } from '../../src/core/assert.ts';
import type { NodeId } from '../../src/core/entry.ts';
import type { createRaft } from '../../src/core/raft.ts';
import type { Raft } from '../../src/core/types.ts';

/**
 * Of two nodes that campaign for the same term, the one with the lower id withdraws; the check tries both
 * cases.
 */
const BY_NAME = 'from > state.config.self';
const BY_CHOICE = 'state.yields';

export async function openCore(mutant?: Mutant): Promise<typeof createRaft> {
  const open: Transform = (file, source) => {
    const edited = mutant ? transformOf(mutant)(file, source) : source;
    if (!file.startsWith('cluster/src/core/')) return edited;
    assert(
      (file === 'cluster/src/core/voting.ts') === edited.includes(BY_NAME),
      'voting.ts, and no other file, must compare the names of nodes',
    );
    return edited.replace(/#([a-z]\w*)/gi, '$$$1').replace(BY_NAME, BY_CHOICE);
  };
  const core: { createRaft: typeof createRaft } = await importVariant(
    open,
    'cluster/src/core/raft.ts',
  );
  return core.createRaft;
}

/** Values that the exhaustive check sets: time and names are inputs there. */
interface Choices {
  readonly $state: {
    yields: boolean;
    nowTick: number;
    electionElapsed: number;
    electionTimeoutTicks: number;
    readonly $timeouts: { $state: number };
    readonly durability: {
      $batches: number;
      readonly $inFlight: readonly { handedAtTick: number; batch: number }[];
    };
    readonly role: { heartbeatElapsed?: number; idleTicks?: number };
  };
}

export function choicesOf(raft: Raft): Choices['$state'] {
  return (raft as unknown as Choices).$state;
}

/** Fields that never change: shared between copies, and not compared. */
const CONSTANT: ReadonlySet<string> = new Set(['config', 'rules', '$rules', '$limits']);

/** A deep copy; byte arrays are shared, since nothing writes to them. */
export function copyOf<T>(value: T): T {
  return copyAny(value) as T;
}

function copyAny(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map(copyAny);
  if (value instanceof Map) {
    return new Map(Array.from(value, ([key, each]) => [key, copyAny(each)]));
  }
  const copy: Record<string, unknown> = Object.create(Object.getPrototypeOf(value));
  for (const [key, each] of Object.entries(value)) {
    copy[key] = CONSTANT.has(key) ? each : copyAny(each);
  }
  return copy;
}

/** The text of everything that determines the object's behaviour, with renamed nodes. */
export function describe(value: unknown, names: ReadonlyMap<NodeId, NodeId>): string {
  if (typeof value === 'string') return names.get(value) ?? value;
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (Array.isArray(value)) {
    const texts = value.map((each) => describe(each, names));
    // A list of node ids is treated as a set: its order has no meaning.
    const isSet = value.every((each) => typeof each === 'string');
    return `[${(isSet ? texts.sort() : texts).join()}]`;
  }
  // The insertion order of a map does not affect the core.
  const isMap = value instanceof Map;
  const fields = isMap ? Array.from(value) : Object.entries(value);
  const texts = fields
    .filter(([key]) => !CONSTANT.has(key))
    .map(([key, each]) => `${describe(key, names)}:${describe(each, names)}`);
  return `{${(isMap ? texts.sort() : texts).join()}}`;
}
