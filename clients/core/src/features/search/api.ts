// Finding messages, and going to an old one.

import type { Acted } from '../../engine/feature.ts';
import { inPool, onDevice } from '../../engine/feature.ts';
import type { FileEntry, Id, TextEntry } from '../../view/entries.ts';

/** All parts are optional, and a message must fulfil all that are given. */
export interface SearchQuery {
  /** Each word must be in the text or file name, in any case, with or without accents. */
  readonly words?: string;
  /** Without it, all pools on this device. */
  readonly poolId?: Id;
  /** Only these are read, however long the history is. */
  readonly entryIds?: readonly Id[];
  readonly userId?: Id;
  readonly kind?: 'text' | 'file';
  readonly sinceMs?: number;
  /** Excludes this time itself. */
  readonly beforeMs?: number;
  /** The number of hits; SEARCH_HITS by default. */
  readonly limit?: number;
}

export interface SearchHit {
  readonly poolId: Id;
  readonly entry: TextEntry | FileEntry;
}

export interface SearchResult {
  /** The newest ones, the newest first. */
  readonly hits: readonly SearchHit[];
  /** A higher limit may find older ones. */
  readonly hasMore: boolean;
  /**
   * The part of the stored messages that was searched, from 0 to 1. Each search reads some more of them into memory, the
   * newest first. Repeat it until this is 1.
   */
  readonly progress: number;
}

/** The ids that the messages of a pool can have. Not each of them belongs to a message. */
export interface PossibleIds {
  /** An id is a prefix, followed by a number from 0 to below the count. */
  readonly runs: readonly { readonly prefix: string; readonly count: number }[];
  readonly others: readonly Id[];
}

export type JumpTarget =
  | { readonly entryId: Id }
  | { readonly timeMs: number }
  | { readonly firstUnread: true };

export const search = {
  name: 'search',
  actions: {
    search: onDevice<(query: SearchQuery) => Acted<SearchResult>>(),
    /** For each of these pools, in one action because each action builds the view. Reads no record. */
    possibleIds: onDevice<(poolIds: readonly Id[]) => Acted<readonly PossibleIds[]>>(),
    /**
     * Brings an entry into the view of a pool: the one with this id, the first from this time on, or the first unread one. If it
     * is older than all of `entries`, it appears in `earlier`, with the entries around it. Resolves with its id, if it exists.
     */
    showFrom: inPool<(poolId: Id, from: JumpTarget) => Acted<{ readonly entryId?: Id }>>({
      isLocal: true,
    }),
  },
} as const;
