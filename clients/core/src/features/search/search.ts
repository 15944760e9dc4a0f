// Finds messages in the pools of this device. Files and whispers are always in memory. Other texts are found through
// an index, which is built on demand and freed when it has not been used for a while.

import { type ActionResult, succeeded } from '../../base/result.ts';
import { foldText } from '../../base/text/fold-text.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import type { PoolWithLogs, PoolWithMessages } from '../../pool/open-pool.ts';
import { isTextOrFile, type Message } from '../../pool/relations/aggregate-entry.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { entryId, entryPrefix, positionOfEntry } from '../../records/logs/entry-id.ts';
import type { Summary } from '../../records/logs/log-summaries.ts';
import type { Id } from '../../view/entries.ts';
import type {
  JumpTarget,
  PossibleIds,
  SearchHit,
  SearchQuery,
  SearchResult,
  search,
} from './api.ts';
import { jump } from './jump.ts';
import {
  SEARCH_HITS,
  SEARCH_INDEX_KEPT_MS,
  SEARCH_KEEPS_OPEN_MS,
  SEARCH_WAKES_MAX,
  SEARCH_WORDS_MAX,
} from './limits.ts';
import { SearchIndex } from './search-index.ts';

interface Filter extends Pick<SearchQuery, 'userId' | 'kind' | 'entryIds'> {
  readonly words: readonly string[];
  readonly sinceMs: number;
  readonly beforeMs: number;
  readonly limit: number;
}

export function start(
  engine: FeatureContext,
): DevicePluginOf<typeof search, PoolWithMessages & PoolWithLogs> {
  const finder = new Search(engine);
  return {
    actions: {
      search: async (query) => succeeded(await finder.run(query)),
      possibleIds: async (ids) =>
        succeeded(await Promise.all(ids.map((id) => possibleIds(engine, id)))),
    },
    pool: (openPool) => ({ actions: { showFrom: (from) => finder.showFrom(openPool, from) } }),
    stop: () => finder.stop(),
  };
}

async function possibleIds(
  { pools, openPools, sleep }: FeatureContext,
  id: Id,
): Promise<PossibleIds> {
  const openPool = pools.get(id)?.isMember
    ? await sleep.whileOpen([id], () => openPools.get(id))
    : undefined;
  if (openPool === undefined) return { runs: [], others: [] };
  const { logs } = openPool;
  const beyondGaps = [
    ...logs.logsWithLoose().flatMap((key) => logs.looseOf(key)),
    ...logs.early.all(),
  ];
  return {
    runs: Array.from(logs.logs(), ({ key, length }) => ({
      prefix: entryPrefix(key),
      count: length,
    })),
    others: beyondGaps.map(({ logKey, header }) => entryId(logKey, header.seq)),
  };
}

class Search {
  readonly #engine: Pick<FeatureContext, 'openPools' | 'pools' | 'sleep' | 'platform'>;
  #indexes = new WeakMap<PoolWithMessages & PoolWithLogs, SearchIndex>();
  readonly #newestJump = new WeakMap<PoolWithMessages & PoolWithLogs, JumpTarget>();
  #cancelDrop: (() => void) | undefined;

  constructor(engine: Pick<FeatureContext, 'openPools' | 'pools' | 'sleep' | 'platform'>) {
    this.#engine = engine;
  }

  /** Drops all search indexes to free their memory. */
  stop(): void {
    this.#cancelDrop?.();
    this.#indexes = new WeakMap();
  }

  #indexOf(openPool: PoolWithMessages & PoolWithLogs): SearchIndex {
    this.#cancelDrop?.();
    this.#cancelDrop = this.#engine.platform.clock.after(SEARCH_INDEX_KEPT_MS, () => this.stop());
    const index = this.#indexes.get(openPool) ?? new SearchIndex(openPool.logs);
    this.#indexes.set(openPool, index);
    return index;
  }

  async showFrom(
    openPool: PoolWithMessages & PoolWithLogs,
    to: JumpTarget,
  ): Promise<ActionResult<{ readonly entryId?: Id }>> {
    this.#newestJump.set(openPool, to);
    const entryId = await jump(openPool, to, {
      hasIndex: () => this.#indexes.has(openPool),
      index: () => this.#indexOf(openPool),
      isReplaced: () => this.#newestJump.get(openPool) !== to,
    });
    return succeeded(entryId === undefined ? {} : { entryId });
  }

  async run(query: SearchQuery): Promise<SearchResult> {
    const filter = filterOf(query);
    const { pools, sleep } = this.#engine;
    const searched = [...pools.values()].filter(
      ({ id, isMember }) => isMember && id === (query.poolId ?? id),
    );
    const next = searched.filter((it) => it.summary).slice(0, SEARCH_WAKES_MAX);
    const openPools = await sleep.whileOpen(
      next.map(({ id }) => id),
      () => searched.flatMap(({ id }) => this.#engine.openPools.get(id) ?? []),
    );
    for (const { id } of openPools) sleep.keepOpen(id, SEARCH_KEEPS_OPEN_MS);
    const hits: SearchHit[] = [];
    let [read, stored, remaining] = [0, 0, 1];
    for (const openPool of openPools) {
      const index = this.#indexOf(openPool);
      const { deletedBeforeMs } = openPool.keeping;
      if (query.kind !== 'file' && query.entryIds === undefined) {
        remaining = await index.read(remaining, deletedBeforeMs);
        read += index.progress.read;
        stored += index.progress.stored;
      }
      const sinceMs = Math.max(filter.sinceMs, deletedBeforeMs);
      for (const entry of await findIn(openPool, index, { ...filter, sinceMs })) {
        hits.push({ poolId: openPool.id, entry });
      }
    }
    const seqOf = ({ entry }: SearchHit) => positionOfEntry(entry.id)[1];
    hits.sort((a, b) => b.entry.timeMs - a.entry.timeMs || seqOf(b) - seqOf(a));
    const { limit } = filter;
    const progress =
      (stored === 0 ? 1 : read / stored) * ((openPools.length + 1) / (searched.length + 1));
    return { hits: hits.slice(0, limit), hasMore: hits.length > limit, progress };
  }
}

function filterOf(query: SearchQuery): Filter {
  const words = foldText(query.words ?? '').split(/\s+/);
  const limit = Math.max(1, Math.floor(query.limit ?? SEARCH_HITS));
  const { sinceMs = 0, beforeMs = Number.POSITIVE_INFINITY } = query;
  const distinct = [...new Set(words)].filter(Boolean).slice(0, SEARCH_WORDS_MAX);
  return { ...query, words: distinct, sinceMs, beforeMs, limit };
}

/** The result may exceed `filter.limit`, which tells the caller that there are more matches. */
async function findIn(
  openPool: PoolWithMessages & PoolWithLogs,
  index: SearchIndex,
  filter: Filter,
): Promise<readonly Message[]> {
  const entries = await (filter.entryIds ? openPool.allEntries() : openPool.allFiles());
  const { ignored } = openPool.view();
  const isHit = (entry: Message) =>
    matches(entry, filter) &&
    !entry.isChatInvite &&
    !entry.addsTo &&
    ignored[entry.author.userId]?.how !== 'blocked';
  const { stored } = entries;
  if (filter.entryIds !== undefined) {
    const ids = filter.entryIds.filter((id) => id === entryId(...positionOfEntry(id)));
    return (await stored.at(ids, stored.readRelations)).filter(isTextOrFile).filter(isHit);
  }
  const found = new Map<string, Message>();
  for (const page of pagesOf(filter.kind === 'file' ? [] : index.candidates(), openPool, filter)) {
    const texts = page.filter(({ about }) => about === '');
    const edited = page.flatMap(({ about }) => (about === '' ? [] : [about]));
    const read = await Promise.all([
      stored.at(
        texts.map(({ logKey, seq }) => entryId(logKey, seq)),
        index.readRelations,
      ),
      index.readRelations(edited).then(() => Promise.all(edited.map((id) => stored.withId(id)))),
    ]);
    for (const entry of read.flat().filter(isTextOrFile).filter(isHit)) found.set(entry.id, entry);
    if (found.size > filter.limit) break;
  }
  const files = entries
    .fileEntries()
    .filter(isHit)
    .slice(-filter.limit - 1);
  const fileIds = files.map(({ id }) => id);
  const withRelations = (await stored.at(fileIds, index.readRelations)).filter(isTextOrFile);
  return [...found.values(), ...withRelations, ...entries.privateTexts().filter(isHit)];
}

/** Yields the records that may match, in pages of `limit` + 1. Most searches need only the first page. */
function* pagesOf(
  candidates: readonly Summary[],
  { authors }: PoolWithMessages & PoolWithLogs,
  filter: Filter,
): Iterable<readonly Summary[]> {
  const page: Summary[] = [];
  const users = new Map<string, string | undefined>();
  const userOf = (logKey: string) => {
    if (!users.has(logKey)) users.set(logKey, authors.userOf(deviceOf(logKey)));
    return users.get(logKey);
  };
  for (const candidate of candidates) {
    if (candidate.folded === '' || !mayMatch(candidate, filter)) continue;
    if (filter.userId !== undefined && userOf(candidate.logKey) !== filter.userId) continue;
    if (page.push(candidate) > filter.limit) yield page.splice(0);
  }
  yield page;
}

function mayMatch(candidate: Omit<Summary, 'logKey' | 'seq'>, filter: Filter): boolean {
  const { folded, timeMs, about } = candidate;
  for (const word of filter.words) if (!folded.includes(word)) return false;
  if (timeMs < filter.sinceMs) return false;
  // `beforeMs` does not apply to an edit, because an edit is later than its message. A query without words needs no
  // edits, because the message itself is a candidate.
  return about === '' ? timeMs < filter.beforeMs : filter.words.length > 0;
}

function matches(entry: Message, filter: Filter): boolean {
  const { author, kind, timeMs } = entry;
  if (kind !== (filter.kind ?? kind) || author.userId !== (filter.userId ?? author.userId))
    return false;
  const folded =
    filter.words.length === 0 ? '' : foldText(entry.kind === 'text' ? entry.text : entry.name);
  return mayMatch({ folded, timeMs, about: '' }, filter);
}
