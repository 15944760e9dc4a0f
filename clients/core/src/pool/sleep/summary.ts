// What stands for a pool while its room is closed (docs/internals/sleeping-pools.md). It follows from the pool's other rows, so one
// that cannot be read is simply made again.

import {
  type Bytes,
  friendlyName,
  friendlyPoolName,
  fromHex,
  type Ref,
  toHex,
  utf8,
  VERSION,
} from '@rockpool/protocol';
import type { Chains } from '../../identity/chains/chains.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';
import type { Entry, Id } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';

declare module '../../base/ports.ts' {
  interface Platform {
    /** For a page whose pools sleep, and which opens at one of them. */
    readonly firstScreen?: {
      /** This pool opens before any other. */
      readonly poolId: Id | undefined;
      /** What the page draws of a pool before the engine has loaded. It must show nothing of any other pool. */
      readonly screenOf?: (pool: PoolView) => string | undefined;
    };
  }
}

/** What features remember of a sleeping pool. Each adds a field with its name, whose value must survive JSON. */
export interface Memos {
  readonly [feature: string]: object;
}

/** What one feature adds to a summary. */
export interface PluginSummary {
  readonly memos?: Partial<Memos>;
  /** They stay in the view, beside those that the list of pools shows. */
  readonly entries?: readonly Entry[];
  /** The entries in its memo, whose expiry ends the summary. */
  readonly hidden?: readonly Entry[];
  /** Leaves out the feature's fields that are large, or true only while the room is open. */
  shorten?(view: PoolView): PoolView;
}

export interface Summary {
  /** The chains and keys from which it was made. */
  readonly basis: string;
  /** When the room must open again, by the servers' time. 0: at once. */
  readonly dueMs: number;
  /** When the first of its messages expires, if any does. */
  readonly expiryMs?: number;
  readonly isMember: boolean;
  /** The other devices that have said that they have all records of this one. */
  readonly inStep: readonly Id[];
  /** This device lacks something that any other may have. */
  readonly isLacking: boolean;
  /** The pool waits for its first room. Its view says nothing, so clients do not get it. */
  readonly isUnopened?: true;
  readonly view: PoolView;
  readonly memos: Partial<Memos>;
  /** The answer of the platform's `screenOf`, and the time at which this device's sign-in ends. */
  readonly screen?: { readonly data: string; readonly untilMs: number } | undefined;
}

/** The view's form changes with the program, so only the version that has written a summary reads it. */
const FORMAT = `2 ${VERSION}\n`;
const BYTES = '$bytes';

/** Chains only grow, so the number of their links tells whether any has changed. */
export function basisOf(chains: Chains, pool: Ref, device: Bytes): string {
  const chain = chains.pool(pool);
  const { members = [], former = [] } = chain ? newestState(chain) : {};
  let count = (chain?.entries.length ?? 0) + Number(chains.isForked('pool', pool));
  for (const { user } of [...members, ...former])
    count += (chains.user(user)?.entries.length ?? 0) + Number(chains.isForked('user', user));
  return `${toHex(device)} ${count}`;
}

/** Stands for a pool of the person of which this device has only the chain. */
export function unopenedSummary(
  chains: Chains,
  pool: Ref,
  device: Bytes,
  role: PoolView['role'],
): Summary {
  const [, id] = pool;
  return {
    ...{ basis: basisOf(chains, pool, device), dueMs: 0, isUnopened: true, isMember: true },
    ...{ inStep: [], isLacking: true, memos: {} },
    view: {
      ...{ id: toHex(id), name: friendlyPoolName(id), hasInventedName: true },
      ...{ hue: friendlyName(id).hue, role, isAsleep: true, unread: 0 },
      ...{ members: [], entries: [], files: [], ignored: {}, invites: [] },
    },
  };
}

/** JSON, because a view has fractions and booleans, and browsers read 500 of these in a few milliseconds. */
export function encodeSummary(summary: Summary): Bytes {
  function replace(this: Record<string, unknown>, key: string, value: unknown) {
    const stored = this[key];
    return stored instanceof Uint8Array ? { [BYTES]: toHex(stored) } : value;
  }
  return utf8(FORMAT + JSON.stringify(summary, replace));
}

export function decodeSummary(row: Bytes): Summary | undefined {
  const text = new TextDecoder().decode(row);
  if (!text.startsWith(FORMAT)) return undefined;
  const revive = (_: string, value: { [BYTES]?: string } | null) =>
    typeof value?.[BYTES] === 'string' ? fromHex(value[BYTES]) : value;
  try {
    return JSON.parse(text.slice(FORMAT.length), text.includes(BYTES) ? revive : undefined);
  } catch {
    return undefined;
  }
}

/** What `screenOf` has said, from the row of a summary. */
export function screenInSummary(row: Bytes, nowMs: number): string | undefined {
  const screen = decodeSummary(row)?.screen;
  return screen && nowMs < screen.untilMs ? screen.data : undefined;
}
