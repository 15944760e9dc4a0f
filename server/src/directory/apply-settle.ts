// After a restore, clients may have returned competing continuations (branches) of a chain. When the grace period is
// over, this command appends one branch and archives the others. If `chooseBranch` finds no winner, the chain accepts
// no entries until the operator chooses. All entries and signatures were verified when they were returned.

import {
  accept,
  type BranchChoice,
  type Bytes,
  chooseBranch,
  equalBytes,
  type Head,
  type Ref,
  type StoredChainEntry,
  toHex,
} from '@rockpool/protocol';
import { membershipChange } from './apply-pool.ts';
import { type BranchEntry, type BranchesRow, branchesRow, poolBranchRow } from './branch-rows.ts';
import type { CommandOf } from './commands.ts';
import { encodeEvent } from './events.ts';
import { graceIn, isCollecting } from './grace.ts';
import {
  branchChainEntryKey,
  branchesKey,
  branchStateKey,
  GRACE_KEY,
  memberEvidenceKey,
  outboxKey,
  overruledChainEntryKey,
  poolChainEntryKey,
  poolStateKey,
  userChainEntryKey,
  userStateKey,
} from './keys.ts';
import { done, type Handler, type Outcome, type Rows, refusedAs } from './outcome.ts';
import { paperKeyRows } from './paper-key-rows.ts';
import type { Row } from './ports.ts';
import { chainEntryRow, outboxRow, poolStateRow, userStateRow } from './rows.ts';

type Settle = CommandOf<'settleChain'>;

export const settleChain: Handler<Settle> = {
  slotOf: ({ ref }) => accept(ref[0]),
  reads({ chain, ref: [, id], links: chainEntries, tips }) {
    return [
      GRACE_KEY,
      chain === 'user' ? userStateKey(id) : poolStateKey(id),
      branchesKey(id),
      ...chainEntries.map((hash) => branchChainEntryKey(id, hash)),
      ...tips.map((hash) => branchStateKey(id, hash)),
    ];
  },
  apply(rows, command, { entryTimeMs }) {
    const { chain, ref, links: chainEntries, tip } = command;
    const [, id] = ref;
    if (isCollecting(graceIn(rows), entryTimeMs)) {
      return refusedAs('CHAIN_GRACE', 'a branch can be chosen only after the grace period');
    }
    const row = rows(branchesKey(id));
    if (row === undefined) return done();
    const branches = branchesRow.decode(row);
    if (branches.chain !== chain || !listsAllChainEntries(chainEntries, branches)) {
      return refusedAs('CHAIN_CONFLICT', 'the command does not list all collected links');
    }
    const root = headIn(rows, command);
    if (root === undefined) return refusedAs('CHAIN_UNKNOWN', 'no such chain');
    const choice =
      tip === undefined ? choiceByRule(root, branches) : choiceByOperator(tip, branches);
    if (choice === undefined) return refusedAs('CHAIN_CONFLICT', 'there is no such branch');
    if (choice.kind === 'open') return undecided(id, branches, choice.tips);
    return appendChosenBranch(rows, command, branches, { root, tip: choice.tip });
  },
};

function listsAllChainEntries(chainEntries: readonly Bytes[], branches: BranchesRow): boolean {
  const named = new Set(chainEntries.map(toHex));
  return (
    named.size === branches.links.length &&
    branches.links.every(({ hash }) => named.has(toHex(hash)))
  );
}

function headIn(rows: Rows, { chain, ref: [, id] }: Settle): Bytes | undefined {
  const row = rows(chain === 'user' ? userStateKey(id) : poolStateKey(id));
  if (row === undefined) return undefined;
  return chain === 'user' ? userStateRow.decode(row).head : poolStateRow.decode(row).head;
}

/** If `open` is set, an earlier command has already found no winner, and the choice stays with the operator. */
function choiceByRule(
  root: Bytes,
  { open, links: chainEntries }: BranchesRow,
): BranchChoice | undefined {
  return open === undefined ? chooseBranch(root, chainEntries) : { kind: 'open', tips: open };
}

function choiceByOperator(tip: Bytes, { open = [] }: BranchesRow): BranchChoice | undefined {
  return open.some((hash) => equalBytes(hash, tip)) ? { kind: 'taken', tip } : undefined;
}

function undecided(id: Bytes, branches: BranchesRow, tips: readonly Bytes[]): Outcome {
  const value = branchesRow.encode({ ...branches, open: tips });
  return { ...done(), writes: [{ key: branchesKey(id), value }] };
}

interface Path {
  readonly root: Bytes;
  readonly tip: Bytes;
}

interface PathChainEntry {
  readonly entry: BranchEntry;
  readonly link: StoredChainEntry;
}

function appendChosenBranch(
  rows: Rows,
  command: Settle,
  branches: BranchesRow,
  { root, tip }: Path,
): Outcome {
  const { chain, ref, tips } = command;
  const [, id] = ref;
  const isNamed = tips.some((hash) => equalBytes(hash, tip));
  const state = isNamed ? rows(branchStateKey(id, tip)) : undefined;
  if (state === undefined)
    return refusedAs(
      'CHAIN_CONFLICT',
      'the command does not list the newest links of the branches',
    );
  const chainEntryOf = (entry: BranchEntry): PathChainEntry => {
    const row = rows(branchChainEntryKey(id, entry.hash));
    if (row === undefined) throw new Error('the row of a collected link is missing');
    return { entry, link: { ...chainEntryRow.decode(row), time: entry.time } };
  };
  const path = pathTo(tip, root, branches.links).map(chainEntryOf);
  const onPath = new Set(path.map(({ entry }) => toHex(entry.hash)));
  const overruled = branches.links.filter(({ hash }) => !onPath.has(toHex(hash))).map(chainEntryOf);
  const writes: Row[] = [
    ...overruled.map(({ entry, link: chainEntry }) => {
      return {
        key: overruledChainEntryKey(id, entry.hash),
        value: chainEntryRow.encode(chainEntry),
      };
    }),
    ...branches.links.map(({ hash }) => ({ key: branchChainEntryKey(id, hash), value: null })),
    ...branches.states.map(({ hash }) => ({ key: branchStateKey(id, hash), value: null })),
    { key: branchesKey(id), value: null },
  ];
  const next =
    chain === 'user'
      ? continueUserChain(rows, ref, path, state)
      : continuePoolChain(ref, path, state);
  return { ...done(), writes: [...writes, ...next.writes], events: next.events };
}

function pathTo(
  tip: Bytes,
  root: Bytes,
  chainEntries: readonly BranchEntry[],
): readonly BranchEntry[] {
  const byHash = new Map(chainEntries.map((entry) => [toHex(entry.hash), entry]));
  const path: BranchEntry[] = [];
  let hash = tip;
  while (!equalBytes(hash, root)) {
    const entry = byHash.get(toHex(hash));
    if (entry === undefined) throw new Error('a branch does not continue its chain');
    path.unshift(entry);
    hash = entry.prev;
  }
  return path;
}

type ChainWrites = Pick<Outcome, 'writes' | 'events'>;

function continueUserChain(
  rows: Rows,
  user: Ref,
  path: readonly PathChainEntry[],
  stateRow: Bytes,
): ChainWrites {
  const [, id] = user;
  const former = rows(userStateKey(id));
  const state = userStateRow.decode(stateRow);
  const { seq, head } = state;
  const chainEntries = path.map(({ entry, link: chainEntry }): Row => {
    return { key: userChainEntryKey(id, entry.seq), value: chainEntryRow.encode(chainEntry) };
  });
  return {
    writes: [
      { key: userStateKey(id), value: stateRow },
      ...chainEntries,
      ...paperKeyRows(former && userStateRow.decode(former), state),
    ],
    events: [encodeEvent({ event: 'userChanged', user, head: [seq, head] })],
  };
}

function continuePoolChain(
  pool: Ref,
  path: readonly PathChainEntry[],
  stateRow: Bytes,
): ChainWrites {
  const [, id] = pool;
  const { state, authors } = poolBranchRow.decode(stateRow);
  const writes: Row[] = [
    { key: poolStateKey(id), value: poolStateRow.encode(state) },
    ...authors.map((author) => {
      return { key: memberEvidenceKey(id, author.ref[1]), value: userStateRow.encode(author) };
    }),
  ];
  const head: Head = [state.seq, state.head];
  const events: Bytes[] = [encodeEvent({ event: 'poolChanged', pool, head })];
  for (const { entry, link: chainEntry } of path) {
    writes.push({ key: poolChainEntryKey(id, entry.seq), value: chainEntryRow.encode(chainEntry) });
    const change = membershipChange(state, entry.seq);
    if (change === undefined) continue;
    writes.push({ key: outboxKey(entry.hash), value: outboxRow.encode(change) });
    const joined = change.kind === 'memberJoined' ? { joined: change.user } : {};
    events.push(
      encodeEvent({ event: 'poolChanged', pool, head, ...joined }),
      encodeEvent({ event: 'outboxAdded', id: entry.hash }),
    );
  }
  return { writes, events };
}
