// Defines the summary that stands in for a pool while it sleeps (docs/internals/sleeping-pools.md). A summary is
// derived from the pool's other rows, so an unreadable summary is simply built again.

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
    /** Describes the screen that a page shows at its start. Only pages that let pools sleep set this. */
    readonly firstScreen?: {
      /** This pool opens before any other. */
      readonly poolId: Id | undefined;
      /** Returns what the page draws of a pool before the engine has loaded. The result must show nothing of any other pool. */
      readonly screenOf?: (pool: PoolView) => string | undefined;
    };
  }
}

/**
 * What features remember of a sleeping pool. Each feature adds a field with its name, whose value must survive a round
 * trip through JSON.
 */
export interface Memos {
  readonly [feature: string]: object;
}

/** What one feature adds to a summary. */
export interface PluginSummary {
  readonly memos?: Partial<Memos>;
  /** These entries stay in the summary's view, beside the entries that the list of pools shows. */
  readonly entries?: readonly Entry[];
  /** The entries that the feature stores in `memos` instead of the view. The summary expires when one of them does. */
  readonly hidden?: readonly Entry[];
  /** Removes the feature's fields that are large, or valid only while the pool is open. */
  shorten?(view: PoolView): PoolView;
}

export interface Summary {
  /** A fingerprint of the chains and the device id from which the summary was built. It reveals an outdated summary. */
  readonly basis: string;
  /** The time, by the servers' clock, at which the pool must open again. 0 means at once. */
  readonly dueMs: number;
  /** The time at which the first of the summary's messages expires, if any message does. */
  readonly expiryMs?: number;
  readonly isMember: boolean;
  /** The other devices that have reported that they have all of this device's records. */
  readonly inStep: readonly Id[];
  /** True if this device is missing records, bodies, a ruling or a file, which any other device may have. */
  readonly isLacking: boolean;
  /** Set if the pool has never been opened on this device. Its view is empty, so clients do not get the view. */
  readonly isUnopened?: true;
  readonly view: PoolView;
  readonly memos: Partial<Memos>;
  /** The result of the platform's `screenOf`, and the time at which this device's sign-in ends. */
  readonly screen?: { readonly data: string; readonly untilMs: number } | undefined;
}

/** The view's format changes with the program, so only the version that has written a summary reads it. */
const FORMAT = `2 ${VERSION}\n`;
const BYTES_JSON_KEY = '$bytes';

/** Chains only grow, so the total number of their entries tells whether any chain has changed. */
export function summaryFingerprintOf(chains: Chains, pool: Ref, device: Bytes): string {
  const chain = chains.pool(pool);
  const { members = [], former = [] } = chain ? newestState(chain) : {};
  let count = (chain?.entries.length ?? 0) + Number(chains.isForked('pool', pool));
  for (const { user } of [...members, ...former])
    count += (chains.user(user)?.entries.length ?? 0) + Number(chains.isForked('user', user));
  return `${toHex(device)} ${count}`;
}

/** Returns a placeholder summary for one of the user's pools of which this device has only the chain. */
export function unopenedSummary(
  chains: Chains,
  pool: Ref,
  device: Bytes,
  role: PoolView['role'],
): Summary {
  const [, id] = pool;
  return {
    ...{
      basis: summaryFingerprintOf(chains, pool, device),
      dueMs: 0,
      isUnopened: true,
      isMember: true,
    },
    ...{ inStep: [], isLacking: true, memos: {} },
    view: {
      ...{ id: toHex(id), name: friendlyPoolName(id), hasInventedName: true },
      ...{ hue: friendlyName(id).hue, role, isAsleep: true, unread: 0 },
      ...{ members: [], entries: [], files: [], ignored: {}, invites: [] },
    },
  };
}

/**
 * Summaries are encoded as JSON, because a view has fractions and booleans, and browsers parse 500 summaries in a few
 * milliseconds.
 */
export function encodeSummary(summary: Summary): Bytes {
  function replace(this: Record<string, unknown>, key: string, value: unknown) {
    const stored = this[key];
    return stored instanceof Uint8Array ? { [BYTES_JSON_KEY]: toHex(stored) } : value;
  }
  return utf8(FORMAT + JSON.stringify(summary, replace));
}

export function decodeSummary(row: Bytes): Summary | undefined {
  const text = new TextDecoder().decode(row);
  if (!text.startsWith(FORMAT)) return undefined;
  const revive = (_: string, value: { [BYTES_JSON_KEY]?: string } | null) =>
    typeof value?.[BYTES_JSON_KEY] === 'string' ? fromHex(value[BYTES_JSON_KEY]) : value;
  try {
    return JSON.parse(
      text.slice(FORMAT.length),
      text.includes(BYTES_JSON_KEY) ? revive : undefined,
    );
  } catch {
    return undefined;
  }
}

/** Returns the result of `screenOf` from a summary's row, unless the device's sign-in has ended. */
export function screenInSummary(row: Bytes, nowMs: number): string | undefined {
  const screen = decodeSummary(row)?.screen;
  return screen && nowMs < screen.untilMs ? screen.data : undefined;
}
