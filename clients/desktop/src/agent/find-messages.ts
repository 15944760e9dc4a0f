// Finds messages by time or id, including messages that are too old to be in the engine's view.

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

/** Selects a message by its full or short id, in one pool or in all pools. */
export interface MessageChoice {
  readonly message: string;
  readonly pool?: string;
}

/** The destination of a text or file. */
export interface Addressing {
  readonly pool: string;
  readonly replyTo?: string;
  /** The user id of the member to whisper to. */
  readonly whisperTo?: string;
}

/** A message that has not been retracted. */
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
  /** A message that is in this view is returned from the view, without reading the store. */
  readonly view: ClientView;
  readonly gone: AbortSignal;
}

export interface Range {
  /** If no pool is given, the range covers all pools. */
  readonly pool?: Id | undefined;
  readonly sinceMs?: number | undefined;
  /** At least this many of the newest messages are needed. */
  readonly last?: number | undefined;
}

/** The short id depends only on the entry's id, so it is the same on every device and never changes. */
export function shortMessageId(entryId: Id): string {
  // `crypto.hash` is twice as fast as `createHash`, but is missing in early releases of Node 20, which the library
  // supports.
  return shortId(
    crypto.hash?.('sha256', entryId) ?? crypto.createHash('sha256').update(entryId).digest('hex'),
  );
}

/**
 * Returns the messages oldest first. Includes the view's retracted messages, because their ids still identify a
 * position in the order.
 */
export async function listMessages(source: Source, range: Range): Promise<readonly Found[]> {
  const lists: Found[][] = [];
  for (const pool of poolsOf(source.view, range.pool)) {
    const { shown, hasEnough } = inView(pool, range);
    lists.push(hasEnough ? [] : await beforeView(source, pool, range), shown);
  }
  // The sort is stable, so messages with equal times keep their order within the pool.
  return lists.flat().sort((a, b) => a.entry.timeMs - b.entry.timeMs);
}

/** Returns the messages that contain all of the words, oldest first. */
export async function searchMessages(
  source: Source,
  words: string,
  { pool: only, sinceMs = 0, last = Number.MAX_SAFE_INTEGER }: Range,
): Promise<readonly Found[]> {
  // A private chat also shows the messages of the pools that it has replaced.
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

/**
 * Caches short ids per engine and per prefix from `possibleIds`. Short ids never change, and are stored as numbers,
 * which take only 8 bytes each.
 */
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

/** Reads one text or file entry from the store, however old it is. */
export async function storedMessage(
  { rockpool }: Pick<Source, 'rockpool'>,
  pool: PoolView,
  id: Id,
): Promise<Present['entry'] | undefined> {
  return unwrap(await rockpool.search({ poolId: pool.id, entryIds: [id] })).hits[0]?.entry;
}

/** Works like `findMessage`, but also throws MESSAGE_RETRACTED if the message was retracted. */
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

/** Scans the view from the newest entry backwards, because a view has thousands of entries and most callers need only a few. */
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

/** Returns true if a blocked member wrote the message. The search omits such messages, so other lists must omit them too. */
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

/**
 * Returns the stored messages that are older than the view, oldest first. A single search fetches all of them, so that
 * no page boundary can split messages with the same time.
 */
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

/**
 * Returns the hits oldest first. One search call reads only part of a long history, so the call is repeated until the
 * whole history has been read.
 */
async function hitsOf({ rockpool, gone }: Pick<Source, 'rockpool' | 'gone'>, query: SearchQuery) {
  while (unwrap(await rockpool.search({ ...query, limit: 1 })).progress < 1) gone.throwIfAborted();
  return unwrap(await rockpool.search(query)).hits.toReversed();
}

/** A reply to a whisper always goes to the other person of that whisper, regardless of the command's `whisperTo`. */
export async function sendOptions(
  source: Source,
  { pool, replyTo, whisperTo }: Addressing,
): Promise<SendOptions> {
  // [PUSH-19] `notifiesMe` is always set, because only commands and programs send messages through this function, and
  // windows never do.
  const notifiesMe = true;
  if (replyTo === undefined) return { notifiesMe, ...(whisperTo !== undefined && { whisperTo }) };
  const { entry } = await findPresent(source, { pool, message: replyTo });
  const partner = entry.whisperTo && (entry.mine ? entry.whisperTo : entry.author);
  const to = partner?.userId ?? whisperTo;
  return { notifiesMe, replyTo: entry.id, ...(to !== undefined && { whisperTo: to }) };
}
