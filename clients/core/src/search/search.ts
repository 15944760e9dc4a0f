// Finds messages in the pools of this device. Files and whispers are always in memory; other texts come from an index,
// which is dropped again when nobody searches.

import { isTextOrFile, type Message } from '../conversation/marked-entry.ts';
import type { SearchHit, SearchQuery, SearchResult } from '../conversation-view.ts';
import type { Core } from '../core.ts';
import {
  RECORDS_PER_SEARCH,
  SEARCH_HITS,
  SEARCH_INDEX_KEPT_MS,
  SEARCH_WORDS_MAX,
} from '../limits.ts';
import { entryId, recordPlace } from '../messages/entry-id.ts';
import type { PoolRoom } from '../pool/pool-room.ts';
import { foldText } from './fold-text.ts';
import { type Candidate, SearchIndex } from './search-index.ts';

interface Filter extends Pick<SearchQuery, 'userId' | 'kind'> {
  readonly words: readonly string[];
  readonly sinceMs: number;
  readonly beforeMs: number;
  readonly limit: number;
}

export class Search {
  readonly #core: Pick<Core, 'rooms' | 'platform'>;
  #indexes = new WeakMap<PoolRoom, SearchIndex>();
  #cancelDrop: (() => void) | undefined;

  constructor(core: Pick<Core, 'rooms' | 'platform'>) {
    this.#core = core;
  }

  /** Frees the memory. */
  stop(): void {
    this.#cancelDrop?.();
    this.#indexes = new WeakMap();
  }

  async run(query: SearchQuery): Promise<SearchResult> {
    this.#cancelDrop?.();
    this.#cancelDrop = this.#core.platform.clock.after(SEARCH_INDEX_KEPT_MS, () => this.stop());
    const filter = filterOf(query);
    const rooms = [...this.#core.rooms.values()].filter(
      ({ id, isMember }) => isMember && id === (query.poolId ?? id),
    );
    const hits: SearchHit[] = [];
    let [read, stored, left] = [0, 0, RECORDS_PER_SEARCH];
    for (const room of rooms) {
      const index =
        this.#indexes.get(room) ?? new SearchIndex(room.logs, room.parts.authors.authorOf);
      this.#indexes.set(room, index);
      const { deletedBeforeMs } = room.parts.keeping;
      if (query.kind !== 'file') {
        left -= await index.read(left, deletedBeforeMs);
        read += index.progress.read;
        stored += index.progress.stored;
      }
      const candidates = query.kind === 'file' ? [] : index.candidates();
      const sinceMs = Math.max(filter.sinceMs, deletedBeforeMs);
      for (const entry of await findIn(room, candidates, { ...filter, sinceMs })) {
        hits.push({ poolId: room.id, entry });
      }
    }
    const seqOf = ({ entry }: SearchHit) => recordPlace(entry.id)[1];
    hits.sort((a, b) => b.entry.timeMs - a.entry.timeMs || seqOf(b) - seqOf(a));
    const { limit } = filter;
    const progress = stored === 0 ? 1 : read / stored;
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

/** More than the limit if there are more. */
async function findIn(
  room: PoolRoom,
  candidates: readonly Candidate[],
  filter: Filter,
): Promise<readonly Message[]> {
  const entries = await room.entries();
  const { ignored } = room.view();
  const isHit = (entry: Message) =>
    matches(entry, filter) && ignored[entry.author.userId]?.how !== 'blocked';
  const found = new Map<string, Message>();
  for (const page of pagesOf(candidates, filter)) {
    const texts = page.filter(({ edits }) => edits === undefined);
    const read = await Promise.all([
      entries.stored.at(texts.map(({ logKey, seq }) => entryId(logKey, seq))),
      ...page.flatMap(({ edits }) => (edits === undefined ? [] : entries.stored.withId(edits))),
    ]);
    for (const entry of read.flat().filter(isTextOrFile).filter(isHit)) found.set(entry.id, entry);
    if (found.size > filter.limit) break;
  }
  const inMemory = [...entries.fileEntries(), ...entries.whisperedTexts()];
  return [...found.values(), ...inMemory.filter(isHit)];
}

/** Those that may match, in pages of one more than the limit. Most searches need the first page only. */
function* pagesOf(
  candidates: readonly Candidate[],
  filter: Filter,
): Iterable<readonly Candidate[]> {
  const page: Candidate[] = [];
  for (const candidate of candidates) {
    if (mayMatch(candidate, filter) && page.push(candidate) > filter.limit) yield page.splice(0);
  }
  yield page;
}

function mayMatch(candidate: Omit<Candidate, 'logKey' | 'seq'>, filter: Filter): boolean {
  const { folded, user, timeMs, edits } = candidate;
  for (const word of filter.words) if (!folded.includes(word)) return false;
  if (timeMs < filter.sinceMs || user !== (filter.userId ?? user)) return false;
  // An edit is later than its message. Without words, the message itself is a candidate.
  return edits === undefined ? timeMs < filter.beforeMs : filter.words.length > 0;
}

function matches(entry: Message, filter: Filter): boolean {
  const { author, timeMs } = entry;
  const folded =
    filter.words.length === 0 ? '' : foldText(entry.kind === 'text' ? entry.text : entry.name);
  const candidate = { folded, user: author.userId, timeMs };
  return entry.kind === (filter.kind ?? entry.kind) && mayMatch(candidate, filter);
}
