// Finds messages by time or id, also those that are too old to be in the engine's view.

import crypto from 'node:crypto';
import type {
  ClientView,
  Entry,
  FileEntry,
  Id,
  PoolView,
  PossibleIds,
  RetractedEntry,
  Rockpool,
  SearchQuery,
  SendOptions,
  TextEntry,
} from '@rockpool/client-core';
import { AgentError } from '../platform/agent-errors.ts';
import { shortId } from './choose.ts';
import { allPools } from './pool-facts.ts';
import { unwrap } from './request.ts';

/** A message by its whole or short id, in one pool or in all. */
export interface MessageChoice {
  readonly message: string;
  readonly pool?: string;
}

/** Where a text or file goes. */
export interface Addressing {
  readonly pool: string;
  readonly replyTo?: string;
  /** The id of a member. */
  readonly whisperTo?: string;
}

/** A message that exists. */
export interface Present {
  readonly pool: PoolView;
  readonly entry: TextEntry | FileEntry;
}

export interface Found {
  readonly pool: PoolView;
  readonly entry: TextEntry | FileEntry | RetractedEntry;
}

export interface Source {
  readonly rockpool: Rockpool;
  /** Messages in this view are returned as they are there. */
  readonly view: ClientView;
  readonly gone: AbortSignal;
}

export interface Range {
  /** Without it, the range covers all pools. */
  readonly pool?: Id | undefined;
  readonly sinceMs?: number | undefined;
  /** At least this many of the newest messages are needed. */
  readonly last?: number | undefined;
}

/** Depends only on the entry's id, so it is the same on every device and at every time. */
export function shortMessageId(entryId: Id): string {
  // `hash` takes half the time, and is missing in the first releases of Node 20, in which the library runs too.
  return shortId(
    crypto.hash?.('sha256', entryId) ?? crypto.createHash('sha256').update(entryId).digest('hex'),
  );
}

/** The oldest first. Includes the retracted messages of the view, because their ids still name a place in the order. */
export async function listMessages(source: Source, range: Range): Promise<readonly Found[]> {
  const lists: Found[][] = [];
  for (const pool of poolsOf(source.view, range.pool)) {
    const { shown, hasEnough } = inView(pool, range);
    lists.push(hasEnough ? [] : await beforeView(source, pool, range), shown);
  }
  // The sort is stable, so equal times keep the order of their pool.
  return lists.flat().sort((a, b) => a.entry.timeMs - b.entry.timeMs);
}

/** The messages that contain all of the words, the oldest first. */
export async function searchMessages(
  source: Source,
  words: string,
  { pool: only, sinceMs = 0, last = Number.MAX_SAFE_INTEGER }: Range,
): Promise<readonly Found[]> {
  // A chat also shows the messages of the pools that it has replaced.
  const pools = new Map(
    poolsOf(source.view, only).flatMap((pool) =>
      [pool.id, ...(pool.chat?.replaces ?? [])].map((id) => [id, pool] as const),
    ),
  );
  const lists: Found[][] = [];
  for (const where of only === undefined
    ? [{}]
    : Array.from(pools.keys(), (poolId) => ({ poolId }))) {
    const hits = await hitsOf(source, { ...where, words, sinceMs, limit: last });
    lists.push(
      hits.flatMap(({ poolId, entry }) => {
        const pool = pools.get(poolId);
        return pool === undefined ? [] : { pool, entry };
      }),
    );
  }
  return lists.flat().sort((a, b) => a.entry.timeMs - b.entry.timeMs);
}

/** Throws MESSAGE_UNKNOWN or MESSAGE_AMBIGUOUS. */
export async function findMessage(source: Source, choice: MessageChoice): Promise<Found> {
  const wanted = choice.message.trim().toLowerCase();
  const matches: Found[] = [];
  const pools = poolsOf(source.view, choice.pool);
  const short = wanted.includes('-') ? [] : pools.map(({ id }) => id);
  const possible = short.length === 0 ? [] : unwrap(await source.rockpool.possibleIds(short));
  for (const [at, pool] of pools.entries()) {
    // A short id is compared with all messages. Otherwise a member could write a newer message with the same short id, and get a
    // reply that was meant for another message.
    const ids = possible[at] ? idsWithShortId(source, possible[at], wanted) : [wanted];
    for (const id of ids) {
      const entry =
        pool.entries.findLast((it) => it.id === id) ?? (await storedMessage(source, pool, id));
      if (entry && isMessage(entry) && !isBlocked({ pool, entry })) matches.push({ pool, entry });
    }
  }
  const [only] = matches;
  if (only === undefined) throw new AgentError('MESSAGE_UNKNOWN', choice.message);
  if (matches.length > 1) throw new AgentError('MESSAGE_AMBIGUOUS', choice.message);
  return only;
}

/** For each engine and prefix of `possibleIds`: the short ids as numbers, which take 8 bytes each and never change. */
const shortIds = new WeakMap<Rockpool, Map<string, number[]>>();

function idsWithShortId({ rockpool }: Source, { runs, others }: PossibleIds, wanted: string): Id[] {
  const known = shortIds.get(rockpool) ?? new Map<string, number[]>();
  shortIds.set(rockpool, known);
  const [ids, number] = [new Set(others), Number.parseInt(wanted, 16)];
  for (const { prefix, count } of runs) {
    const numbers = known.get(prefix) ?? [];
    known.set(prefix, numbers);
    while (numbers.length < count)
      numbers.push(Number.parseInt(shortMessageId(prefix + numbers.length), 16));
    for (let at = numbers.indexOf(number); at >= 0; at = numbers.indexOf(number, at + 1))
      ids.add(prefix + at);
  }
  return [...ids].filter((id) => shortMessageId(id) === wanted);
}

/** Reads one text or file, however old. */
export async function storedMessage(
  { rockpool }: Pick<Source, 'rockpool'>,
  pool: PoolView,
  id: Id,
): Promise<Present['entry'] | undefined> {
  return unwrap(await rockpool.search({ poolId: pool.id, entryIds: [id] })).hits[0]?.entry;
}

/** Also throws MESSAGE_RETRACTED. */
export async function findPresent(source: Source, choice: MessageChoice): Promise<Present> {
  const found = await findMessage(source, choice);
  if (!isPresent(found)) throw new AgentError('MESSAGE_RETRACTED');
  return found;
}

export function isPresent(found: Found): found is Present {
  return found.entry.kind !== 'retracted';
}

function poolsOf(view: ClientView, only: Id | undefined): readonly PoolView[] {
  const pools = allPools(view).filter(({ id }) => id === (only ?? id));
  if (only !== undefined && pools.length === 0) throw new AgentError('POOL_UNKNOWN');
  return pools;
}

/** Reads from the end, because a view has thousands of entries and most callers need a few. */
function inView(pool: PoolView, { sinceMs = 0, last = Number.POSITIVE_INFINITY }: Range) {
  const shown: Found[] = [];
  let lacking = last;
  for (let at = pool.entries.length - 1; at >= 0 && lacking > 0; at--) {
    const entry = pool.entries[at];
    if (!entry || !isMessage(entry) || entry.timeMs < sinceMs || isBlocked({ pool, entry }))
      continue;
    shown.push({ pool, entry });
    if (entry.kind !== 'retracted') lacking--;
  }
  return { shown: shown.reverse(), hasEnough: lacking === 0 };
}

/** Whether a blocked member wrote the message. The search leaves such messages out, so other lists must too. */
export function isBlocked({
  pool,
  entry,
}: {
  readonly pool: PoolView;
  readonly entry: Entry;
}): boolean {
  return isMessage(entry) && pool.ignored[entry.author.userId]?.how === 'blocked';
}

function isMessage(entry: Entry): entry is Found['entry'] {
  return entry.kind === 'text' || entry.kind === 'file' || entry.kind === 'retracted';
}

/** The oldest first. Takes all hits from one search, so that no border between pages can split messages with the same time. */
async function beforeView(source: Source, pool: PoolView, { sinceMs = 0, last }: Range) {
  const oldestMs = pool.entries[0]?.timeMs ?? Number.MAX_SAFE_INTEGER - 1;
  if (!pool.hasOlder || oldestMs < sinceMs) return [];
  const limit = Math.min(
    (last ?? Number.POSITIVE_INFINITY) + pool.entries.length,
    Number.MAX_SAFE_INTEGER,
  );
  const hits = await hitsOf(source, { poolId: pool.id, sinceMs, beforeMs: oldestMs + 1, limit });
  const shown = new Set(pool.entries.map(({ id }) => id));
  return hits.flatMap(({ entry }) => (shown.has(entry.id) ? [] : { pool, entry }));
}

/** The oldest first. One search reads only a part of a long history, so it is repeated until all is read. */
async function hitsOf({ rockpool, gone }: Pick<Source, 'rockpool' | 'gone'>, query: SearchQuery) {
  while (unwrap(await rockpool.search({ ...query, limit: 1 })).progress < 1) gone.throwIfAborted();
  return unwrap(await rockpool.search(query)).hits.toReversed();
}

/** The answer to a whisper goes to the other person of that whisper, whatever the command says. */
export async function sendOptions(
  source: Source,
  { pool, replyTo, whisperTo }: Addressing,
): Promise<SendOptions> {
  // [PUSH-19] Only commands and programs send this way, and no window does.
  const notifiesMe = true;
  if (replyTo === undefined) return { notifiesMe, ...(whisperTo !== undefined && { whisperTo }) };
  const { entry } = await findPresent(source, { pool, message: replyTo });
  const partner = entry.whisperTo && (entry.mine ? entry.whisperTo : entry.author);
  const to = partner?.userId ?? whisperTo;
  return { notifiesMe, replyTo: entry.id, ...(to !== undefined && { whisperTo: to }) };
}
