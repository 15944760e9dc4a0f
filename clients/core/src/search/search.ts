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

interface Filter extends Omit<SearchQuery, 'words'> {
  readonly words: readonly string[];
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
      if (query.kind !== 'file') {
        left -= await index.read(left);
        read += index.progress.read;
        stored += index.progress.stored;
      }
      const candidates = query.kind === 'file' ? [] : index.candidates();
      for (const entry of await findIn(room, candidates, filter)) {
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
  return { ...query, words: [...new Set(words)].filter(Boolean).slice(0, SEARCH_WORDS_MAX), limit };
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
  const rest = candidates.filter((candidate) => mayMatch(candidate, filter));
  for (let at = 0; at < rest.length && found.size <= filter.limit; at += filter.limit + 1) {
    const page = rest.slice(at, at + filter.limit + 1);
    const texts = page.filter(({ edits }) => edits === undefined);
    const read = await Promise.all([
      entries.stored.at(texts.map(({ logKey, seq }) => entryId(logKey, seq))),
      ...page.flatMap(({ edits }) => (edits === undefined ? [] : entries.stored.withId(edits))),
    ]);
    for (const entry of read.flat().filter(isTextOrFile).filter(isHit)) found.set(entry.id, entry);
  }
  const inMemory = [...entries.fileEntries(), ...entries.whisperedTexts()];
  return [...found.values(), ...inMemory.filter(isHit)];
}

function mayMatch(candidate: Omit<Candidate, 'logKey' | 'seq'>, filter: Filter): boolean {
  const { folded, user, timeMs, edits } = candidate;
  const { words, userId = user, sinceMs = 0, beforeMs = Number.POSITIVE_INFINITY } = filter;
  // An edit is later than its message. Without words, the message itself is a candidate.
  const isInTime =
    timeMs >= sinceMs && (edits === undefined ? timeMs < beforeMs : words.length > 0);
  return isInTime && user === userId && words.every((word) => folded.includes(word));
}

function matches(entry: Message, filter: Filter): boolean {
  const { author, timeMs } = entry;
  const folded =
    filter.words.length === 0 ? '' : foldText(entry.kind === 'text' ? entry.text : entry.name);
  const candidate = { folded, user: author.userId, timeMs };
  return entry.kind === (filter.kind ?? entry.kind) && mayMatch(candidate, filter);
}
