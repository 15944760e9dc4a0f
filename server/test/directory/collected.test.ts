import {
  BRANCH_BYTES_MAX,
  BRANCH_ENTRIES_MAX,
  BRANCH_SIGNER_ENTRIES_MAX,
} from '@rockpool/protocol';
import t from 'tap';
import { type BranchesRow, branchesRow } from '../../src/directory/branch-rows.ts';
import { collect, type Offer } from '../../src/directory/collected.ts';
import { branchesKey, branchStateKey } from '../../src/directory/keys.ts';
import { NOW } from './restored-cluster.ts';

const number = (n: number) =>
  Uint8Array.from({ length: 32 }, (_, at) => (at < 2 ? (n >> (8 * at)) & 255 : 0));
const CHAIN = number(0);

/** An offer of `count` chain entries that all follow the first entry. Their hashes are the numbers from `from` on. */
function siblings(signer: number, from: number, count: number, size = 10): Offer {
  const entries = Array.from({ length: count }, (_, at) => {
    const hash = number(from + at);
    return { hash, prev: CHAIN, seq: 1, time: NOW, signers: [number(signer)], revokes: [] };
  });
  const chainEntries = entries.map(() => ({ envelope: new Uint8Array(size), time: NOW }));
  const state = new Uint8Array(size);
  return { chain: 'user', id: CHAIN, entries, links: chainEntries, state, isStateKept: false };
}

/** An offer of one chain entry that follows the entry `prev`. */
function successor(signer: number, hash: number, prev: number, stateBytes: number): Offer {
  const offer = siblings(signer, hash, 1);
  const entries = offer.entries.map((entry) => ({ ...entry, prev: number(prev) }));
  return { ...offer, entries, state: new Uint8Array(stateBytes) };
}

function rowAfter(before: BranchesRow | undefined, offer: Offer): BranchesRow | string {
  const collected = collect(before, offer);
  if (!collected.ok) return collected.code;
  return branchesRow.decode(collected.value.at(-1)!.value!);
}

t.test('[DIR-22] chain entries by one signer are limited, so that others still have space', (t) => {
  const full = rowAfter(undefined, siblings(1, 1, BRANCH_SIGNER_ENTRIES_MAX));
  if (typeof full === 'string') throw new Error(full);
  t.equal(rowAfter(full, siblings(1, 1_000, 1)), 'CHAIN_QUOTA');
  t.type(rowAfter(full, siblings(1, 1, 5)), 'object', 'known links take no space');
  const more = rowAfter(full, siblings(2, 2_000, BRANCH_ENTRIES_MAX - BRANCH_SIGNER_ENTRIES_MAX));
  if (typeof more === 'string') throw new Error(more);
  t.equal(more.links.length, BRANCH_ENTRIES_MAX);
  t.equal(rowAfter(more, siblings(3, 3_000, 1)), 'CHAIN_QUOTA', 'the limit for all signers');
  const state = BRANCH_BYTES_MAX / 8;
  let forks: BranchesRow | undefined;
  for (let at = 1; at <= 4; at += 1) {
    const after = rowAfter(forks, successor(1, at, 0, state));
    if (typeof after === 'string') throw new Error(after);
    forks = after;
  }
  t.equal(
    rowAfter(forks, successor(1, 5, 0, state)),
    'CHAIN_QUOTA',
    'the limit of branches by one signer',
  );
  t.type(rowAfter(forks, successor(2, 5, 0, state)), 'object');
  const large = siblings(2, 2_000, 1, BRANCH_BYTES_MAX / 2);
  t.equal(rowAfter(full, large), 'CHAIN_QUOTA', 'the limit of bytes');
  t.end();
});

t.test('[DIR-22] chain entries that are offered one by one take no space from others', (t) => {
  const stateBytes = BRANCH_BYTES_MAX / 16;
  const stored = new Set<string>();
  const nameOf = (key: Uint8Array) => Buffer.from(key).toString('hex');
  let row: BranchesRow | undefined;
  const offer = (offered: Offer) => {
    const collected = collect(row, offered);
    if (!collected.ok) throw new Error(collected.detail);
    for (const { key, value } of collected.value) {
      if (value === null) t.ok(stored.delete(nameOf(key)), 'the dropped states were stored');
      else stored.add(nameOf(key));
    }
    row = branchesRow.decode(collected.value.at(-1)!.value!);
  };
  for (let at = 1; at <= 40; at += 1) offer(successor(1, at, at - 1, stateBytes));
  offer(successor(2, 1_000, 0, stateBytes));
  const isKept = (hash: number) => stored.has(nameOf(branchStateKey(CHAIN, number(hash))));
  t.ok(isKept(40) && isKept(1_000), 'after the newest links');
  t.ok(isKept(39) && isKept(24) && !isKept(23), 'and of the others the newest, as many as fit');
  t.same(row?.states.length, 18);
  t.equal(stored.size, 41 + 18 + 1, 'links, states, and the row that names them');
  t.ok(stored.has(nameOf(branchesKey(CHAIN))));
  offer(successor(2, 1, 0, stateBytes));
  t.ok(isKept(1) && !isKept(24), 'every link can be judged from the first link on');
  t.end();
});
