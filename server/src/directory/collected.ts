// Stores an offer, a batch of lost chain entries that a client returns after a restore, with those returned earlier.
// Entries and bytes are limited, in total and per signer, so that one signer cannot use up the space that others need.
// Each offer also stores the chain's state after it. Intermediate states have a limit of their own, so that sending
// entries one by one cannot get around the limits.

import {
  accept,
  BRANCH_BYTES_MAX,
  BRANCH_ENTRIES_MAX,
  BRANCH_SIGNER_ENTRIES_MAX,
  type Bytes,
  equalBytes,
  type Result,
  refuse,
  type StoredChainEntry,
  toHex,
} from '@rockpool/protocol';
import {
  type BranchEntry,
  type BranchesRow,
  branchesRow,
  type StoredBranchState,
  tipsOf,
} from './branch-rows.ts';
import { branchChainEntryKey, branchesKey, branchStateKey } from './keys.ts';
import type { Row } from './ports.ts';
import { chainEntryRow } from './rows.ts';

export interface Offer {
  readonly chain: 'user' | 'pool';
  readonly id: Bytes;
  readonly entries: readonly BranchEntry[];
  /** The envelopes are in the same order as `entries`. */
  readonly links: readonly StoredChainEntry[];
  /** The chain's state after the newest offered entry. */
  readonly state: Bytes;
  /** True if `state` is already stored, with the same or an earlier time. */
  readonly isStateKept: boolean;
}

/** Returns the rows to write. */
export function collect(before: BranchesRow | undefined, offer: Offer): Result<readonly Row[]> {
  const { chain, id, entries, links: chainEntries, state, isStateKept } = offer;
  const known = new Map((before?.links ?? []).map((entry) => [toHex(entry.hash), entry]));
  const rows: Row[] = [];
  let bytes = before?.bytes ?? 0;
  for (const [at, entry] of entries.entries()) {
    const name = toHex(entry.hash);
    const earlier = known.get(name);
    if (earlier === undefined) {
      const { envelope } = chainEntries[at] ?? throwInvalidOffer();
      bytes += envelope.length;
      const value = chainEntryRow.encode({ envelope, time: entry.time });
      rows.push({ key: branchChainEntryKey(id, entry.hash), value });
      known.set(name, entry);
    } else if (entry.time < earlier.time) known.set(name, { ...earlier, time: entry.time });
  }
  const tip = entries.at(-1)?.hash ?? throwInvalidOffer();
  const former = before?.states ?? [];
  const others = former.filter(({ hash }) => !equalBytes(hash, tip));
  const states = isStateKept ? former : [...others, { hash: tip, bytes: state.length }];
  const all = [...known.values()];
  const { kept, tipBytes } = statesToKeep(states, all);
  const full = exceededLimit(all, bytes, tipBytes);
  if (full !== undefined) return refuse('CHAIN_QUOTA', full);
  const isKept = (chainEntry: Bytes) => kept.some(({ hash }) => equalBytes(hash, chainEntry));
  for (const { hash } of former) {
    if (!isKept(hash)) rows.push({ key: branchStateKey(id, hash), value: null });
  }
  if (!isStateKept && isKept(tip)) rows.push({ key: branchStateKey(id, tip), value: state });
  const value = branchesRow.encode({ chain, bytes, links: all, states: kept });
  return accept([...rows, { key: branchesKey(id), value }]);
}

/**
 * Keeps the state at the end of every candidate history (branch). Intermediate states are needed only if a client forks
 * from them or resends entries, so only the newest of them are kept.
 */
function statesToKeep(states: readonly StoredBranchState[], chainEntries: readonly BranchEntry[]) {
  const tips = new Set(tipsOf(chainEntries).map(toHex));
  const signers = new Map(chainEntries.map(({ hash, signers: [first] }) => [toHex(hash), first]));
  /** The total size of the branches' final states, by the first signer of each branch's last entry. */
  const tipBytes = new Map<string, number>();
  let followedBytes = 0;
  const kept = states.toReversed().filter(({ hash, bytes }) => {
    const isTip = tips.has(toHex(hash));
    if (isTip) {
      const signer = toHex(signers.get(toHex(hash)) ?? throwInvalidOffer());
      tipBytes.set(signer, (tipBytes.get(signer) ?? 0) + bytes);
    } else followedBytes += bytes;
    return isTip || followedBytes <= BRANCH_BYTES_MAX;
  });
  return { kept: kept.reverse(), tipBytes };
}

/** Returns true if all entries are already stored with the same or earlier times, so storing them changes nothing. */
export function isCollected(row: BranchesRow, entries: readonly BranchEntry[]): boolean {
  const known = new Map(row.links.map((entry) => [toHex(entry.hash), entry.time]));
  const tip = entries.at(-1)?.hash;
  return (
    tip !== undefined &&
    row.states.some(({ hash }) => equalBytes(hash, tip)) &&
    entries.every(({ hash, time }) => (known.get(toHex(hash)) ?? Number.POSITIVE_INFINITY) <= time)
  );
}

function exceededLimit(
  chainEntries: readonly BranchEntry[],
  chainEntryBytes: number,
  tipBytes: ReadonlyMap<string, number>,
): string | undefined {
  const bytes = [...tipBytes.values()].reduce((sum, more) => sum + more, chainEntryBytes);
  if (chainEntries.length > BRANCH_ENTRIES_MAX || bytes > BRANCH_BYTES_MAX) {
    return 'this chain has too many lost links';
  }
  if (Math.max(...tipBytes.values()) > BRANCH_BYTES_MAX / 2) {
    return 'one signer has too many lost branches';
  }
  const bySigner = new Map<string, number>();
  for (const { signers } of chainEntries) {
    const signer = toHex(signers[0] ?? throwInvalidOffer());
    const count = (bySigner.get(signer) ?? 0) + 1;
    if (count > BRANCH_SIGNER_ENTRIES_MAX) return 'one signer has too many lost links';
    bySigner.set(signer, count);
  }
  return undefined;
}

function throwInvalidOffer(): never {
  throw new Error('an offer has no entries, or an entry without a link or signer');
}
