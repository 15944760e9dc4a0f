// After the servers were restored from an older state, sends them the chain entries that they lost. Entries are signed,
// so any device that stores them may send them, both for its own chains and for the chains of members that it knows.

import {
  type Bytes,
  EVIDENCE_BYTES_MAX,
  equalBytes,
  OFFER_ENTRIES_MAX,
  OFFER_EVIDENCE_ENTRIES_MAX,
  peekPoolStatement,
  type Ref,
  type StoredChainEntry,
  toHex,
} from '@rockpool/protocol';
import type { Clock } from '../../base/ports.ts';
import type { ChainName } from '../../base/store/row-keys.ts';
import type { Ask } from '../../net/session/node-request.ts';
import type { Chains } from './chains.ts';
import { newestState, type PoolChain, type UserChain } from './stored-chain.ts';

/**
 * An `offer` frame carries at most this many bytes of chain entries and evidence (the entries of their authors' chains
 * that verify them). This is half of the size limit for frames.
 */
const OFFER_BYTES_MAX = EVIDENCE_BYTES_MAX;

/** The delay that a busy server asks for is clamped to this range. */
const WAIT_MIN_MS = 1_000;
const WAIT_MAX_MS = 600_000;

export interface RestorePorts {
  readonly clock: Clock;
  readonly chains: Chains;
  readonly ask: Ask;
  /** This is true if the servers do not know this device, and so send it no chains. */
  readonly isUnknownDevice?: boolean;
}

export interface RestoredChain {
  readonly name: ChainName;
  readonly ref: Ref;
  /** Names a pool that lists the user as a member, so that the servers accept an account that they have lost. */
  readonly pool?: Ref;
}

/** Sends one chain. Resolves once the servers have all of it, or refuse the rest. */
async function restoreChain(ports: RestorePorts, target: RestoredChain): Promise<void> {
  const { chains, isUnknownDevice } = ports;
  const { name, ref } = target;
  const chain = name === 'user' ? chains.user(ref) : chains.pool(ref);
  const serverHead = isUnknownDevice ? 'unknown' : chains.serverHead(name, ref);
  if (chain === undefined || serverHead === undefined) return;
  let next =
    serverHead === 'unknown' ? await findFirstMissing(ports, target, chain) : serverHead[0] + 1;
  // If the servers' head is not in this chain, the servers have another history, which a person has to examine.
  if (serverHead !== 'unknown' && !includesChainEntry(chain, serverHead[0], serverHead[1])) return;
  while (next !== undefined && next < chain.entries.length) {
    next = await offerChainEntries(ports, target, chain, next);
  }
}

function includesChainEntry(chain: UserChain | PoolChain, seq: number, hash: Bytes): boolean {
  const state = chain.states[seq];
  return state !== undefined && equalBytes(state.head, hash);
}

/**
 * Finds the first chain entry that the servers lack, by binary search. This is needed if their head is unknown, because
 * they have lost the chain or this person's membership. Each step offers entries: CHAIN_STALE means that the servers
 * have later ones, and CHAIN_CONFLICT that they lack earlier ones.
 */
async function findFirstMissing(
  ports: RestorePorts,
  target: RestoredChain,
  chain: UserChain | PoolChain,
): Promise<number | undefined> {
  let [from, to] = [0, chain.entries.length - 1];
  while (from <= to) {
    const middle = Math.floor((from + to) / 2);
    const answer = await ports.ask(offerFrame(ports, target, chain, middle).frame);
    if (answer === 'offline') return undefined;
    if (answer.ok) return middle;
    if (answer.code === 'CHAIN_STALE') from = middle + 1;
    else if (answer.code === 'CHAIN_CONFLICT' && middle > 0) to = middle - 1;
    else if (answer.code === 'CHAIN_CONFLICT') from = middle + 1;
    else return undefined;
  }
  return undefined;
}

/** Sends the next chain entries. Returns the seq after them, or undefined if the servers refuse them. */
async function offerChainEntries(
  ports: RestorePorts,
  target: RestoredChain,
  chain: UserChain | PoolChain,
  from: number,
): Promise<number | undefined> {
  const { frame, next } = offerFrame(ports, target, chain, from);
  const answer = await ports.ask(frame);
  return answer !== 'offline' && answer.ok ? next : undefined;
}

function offerFrame(
  { chains }: RestorePorts,
  { name, ref, pool }: RestoredChain,
  chain: UserChain | PoolChain,
  from: number,
) {
  const parent = chain.states[from - 1]?.head;
  const chainEntries: StoredChainEntry[] = [];
  let evidence: readonly StoredChainEntry[] = [];
  for (const chainEntry of chain.entries.slice(from, from + OFFER_ENTRIES_MAX)) {
    const more =
      name === 'user'
        ? []
        : evidenceOf(chains, chain as PoolChain, from, [...chainEntries, chainEntry]);
    const isOverLimit =
      more.length > OFFER_EVIDENCE_ENTRIES_MAX ||
      bytesOf([...chainEntries, chainEntry, ...more]) > OFFER_BYTES_MAX;
    if (isOverLimit && chainEntries.length > 0) break;
    chainEntries.push(chainEntry);
    // Evidence is cut from the front, because the servers have the older entries of a long account chain and may have
    // lost only the newest.
    evidence = more.slice(-OFFER_EVIDENCE_ENTRIES_MAX);
    while (bytesOf(evidence) > OFFER_BYTES_MAX) evidence = evidence.slice(1);
  }
  const optional = {
    ...(parent === undefined ? {} : { parent }),
    ...(pool === undefined ? {} : { pool }),
  };
  const frame = {
    type: 'offer',
    chain: name,
    ref,
    links: chainEntries,
    evidence,
    ...optional,
  } as const;
  return { frame, next: from + chainEntries.length };
}

/**
 * Returns what the servers need to verify the given pool chain entries: each author's user chain up to the cited head.
 * The part that earlier entries of the pool already cite is left out.
 */
function evidenceOf(
  chains: Chains,
  chain: PoolChain,
  from: number,
  chainEntries: readonly StoredChainEntry[],
): readonly StoredChainEntry[] {
  const members = chain.states[from - 1]?.members ?? [];
  const cited = new Map<string, { readonly user: Ref; readonly seq: number }>();
  for (const { envelope } of chainEntries) {
    const opened = peekPoolStatement(envelope);
    if (!opened.ok) continue;
    const { user, head } = opened.value.author;
    cited.set(toHex(user[1]), { user, seq: head[0] });
  }
  return [...cited].flatMap(([id, { user, seq }]) => {
    const known = members.find((member) => toHex(member.user[1]) === id);
    const first = known === undefined ? 0 : known.userHead[0] + 1;
    return chains.user(user)?.entries.slice(first, seq + 1) ?? [];
  });
}

/** Retries while the servers are busy, because many devices send their chain entries at the same time. */
function retryWhenLimited({ ask, clock }: RestorePorts): Ask {
  return async (request) => {
    for (;;) {
      const answer = await ask(request);
      if (answer === 'offline' || answer.ok || answer.code !== 'LIMIT_RATE') return answer;
      const { retryAfterMs = WAIT_MIN_MS } = answer;
      const waitMs = Math.min(Math.max(retryAfterMs, WAIT_MIN_MS), WAIT_MAX_MS);
      await new Promise<void>((resolve) => void clock.after(waitMs, resolve));
    }
  };
}

function bytesOf(chainEntries: readonly StoredChainEntry[]): number {
  let bytes = 0;
  for (const { envelope } of chainEntries) bytes += envelope.length;
  return bytes;
}

/** Sends the chains of all pools on this device, of its account, and of the pools' members. */
export async function restoreChains(all: RestorePorts, user: Ref | undefined): Promise<void> {
  const ports = { ...all, ask: retryWhenLimited(all) };
  const { chains } = ports;
  const people = new Map<string, RestoredChain>();
  const add = (ref: Ref, pool?: Ref) => {
    const target = { name: 'user' as const, ref, ...(pool === undefined ? {} : { pool }) };
    people.set(toHex(ref[1]), target);
  };
  if (user !== undefined) add(user);
  for (const ref of chains.poolRefs()) {
    await restoreChain(ports, { name: 'pool', ref });
    const chain = chains.pool(ref);
    for (const member of chain === undefined ? [] : newestState(chain).members)
      add(member.user, ref);
  }
  for (const place of people.values()) await restoreChain(ports, place);
}

/**
 * [CLI-30] Offers the servers the first chain entries that they lack. This is for use outside the grace period that
 * follows a restore of the servers, when they accept only entries that revoke something. Resolves with true if the
 * servers still lack entries.
 */
export async function offerLostChainEntries(
  all: RestorePorts,
  target: RestoredChain,
): Promise<boolean> {
  const ports = { ...all, ask: retryWhenLimited(all) };
  const { name, ref } = target;
  const chain = name === 'user' ? ports.chains.user(ref) : ports.chains.pool(ref);
  if (chain === undefined) return false;
  const head = ports.isUnknownDevice ? undefined : ports.chains.serverHead(name, ref);
  // Binary search: the servers have all entries before seq `from`, and lack one in the batch that starts at `lacking`.
  let from = typeof head === 'object' && includesChainEntry(chain, ...head) ? head[0] + 1 : 0;
  let lacking = chain.entries.length;
  while (from < lacking) {
    const middle = Math.floor((from + lacking - 1) / 2);
    const { frame, next } = offerFrame(ports, target, chain, middle);
    const answer = await ports.ask(frame);
    if (answer === 'offline') break;
    if (answer.ok) [from, lacking] = [next, chain.entries.length];
    else if (answer.code === 'CHAIN_LATE') from = next;
    else if (answer.code === 'CHAIN_UNKNOWN') lacking = middle;
    else break;
  }
  return lacking < chain.entries.length;
}
