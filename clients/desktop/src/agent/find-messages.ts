// Finds messages by time or id, also those that are too old to be in the engine's view.

import { createHash } from 'node:crypto';
import type {
  ClientView,
  Entry,
  FileEntry,
  Id,
  PoolView,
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
  return shortId(createHash('sha256').update(entryId).digest('hex'));
}

/** The oldest first. Includes the retracted messages of the view, because their ids still name a place in the order. */
export async function listMessages(source: Source, range: Range): Promise<readonly Found[]> {
  const lists: Found[][] = [];
  for (const pool of poolsOf(source.view, range.pool)) {
    const shown = inView(pool).filter(({ entry }) => entry.timeMs >= (range.sinceMs ?? 0));
    const hasEnough = shown.filter(isPresent).length >= (range.last ?? Number.POSITIVE_INFINITY);
    lists.push(hasEnough ? [] : await beforeView(source, pool, range.sinceMs), shown);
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
  const isWhole = ({ entry }: Found) => entry.id === wanted;
  const shown = poolsOf(source.view, choice.pool).flatMap(inView).find(isWhole);
  if (shown !== undefined) return shown;
  // A short id is compared with all messages. Otherwise a member could write a newer message with the same short id, and get a
  // reply that was meant for another message.
  const all = await listMessages(source, { pool: choice.pool });
  const matches = all.filter((it) => isWhole(it) || shortMessageId(it.entry.id) === wanted);
  const [only] = matches;
  if (only === undefined) throw new AgentError('MESSAGE_UNKNOWN', choice.message);
  if (matches.length > 1) throw new AgentError('MESSAGE_AMBIGUOUS', choice.message);
  return only;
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

function inView(pool: PoolView): Found[] {
  const messages = pool.entries.filter(isMessage).map((entry) => ({ pool, entry }));
  return messages.filter((found) => !isBlocked(found));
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

/** The oldest first. */
async function beforeView(source: Source, pool: PoolView, sinceMs = 0) {
  const oldestMs = pool.entries[0]?.timeMs ?? Number.MAX_SAFE_INTEGER - 1;
  if (!pool.hasOlder || oldestMs < sinceMs) return [];
  const all = await writtenBetween(source, pool, sinceMs, oldestMs);
  const shown = new Set(pool.entries.map(({ id }) => id));
  return all.filter(({ entry }) => !shown.has(entry.id));
}

/**
 * The oldest first, including both times. Takes all hits of one search, so that no border between pages can split messages
 * with the same time.
 */
export async function writtenBetween(
  source: Pick<Source, 'rockpool' | 'gone'>,
  pool: PoolView,
  sinceMs: number,
  untilMs: number,
): Promise<readonly Present[]> {
  const query = { poolId: pool.id, sinceMs, beforeMs: untilMs + 1, limit: Number.MAX_SAFE_INTEGER };
  return (await hitsOf(source, query)).map(({ entry }) => ({ pool, entry }));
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
