// Declares the API for searching messages and for jumping to an old message.

import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool, onDevice } from '../../engine/feature.ts';
import type { FileEntry, Id, TextEntry } from '../../view/entries.ts';

/** All fields are optional, and a message must match every field that is given. */
export interface SearchQuery {
  /** Each word must occur in the message's text or file name. Case and accents are ignored. */
  readonly words?: string;
  /** If `poolId` is omitted, all pools on this device are searched. */
  readonly poolId?: Id;
  /** Restricts the search to these entries. The rest of the history is not read. */
  readonly entryIds?: readonly Id[];
  readonly userId?: Id;
  readonly kind?: 'text' | 'file';
  readonly sinceMs?: number;
  /** This upper bound is exclusive. */
  readonly beforeMs?: number;
  /** The search returns at most this many hits. The default is SEARCH_HITS. */
  readonly limit?: number;
}

export interface SearchHit {
  readonly poolId: Id;
  readonly entry: TextEntry | FileEntry;
}

export interface SearchResult {
  /** The list has the newest matches, newest first. */
  readonly hits: readonly SearchHit[];
  /** If true, a higher `limit` may find older matches. */
  readonly hasMore: boolean;
  /**
   * The fraction of the stored messages that was searched, from 0 to 1. Each search reads more messages into memory,
   * newest first, so repeat the search until `progress` is 1.
   */
  readonly progress: number;
}

/** Describes the ids that the messages of a pool can have. Some of the ids belong to no message. */
export interface PossibleIds {
  /** Each run stands for the ids that consist of `prefix` and a number from 0 to `count` - 1. */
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
    search: onDevice<(query: SearchQuery) => AsyncActionResult<SearchResult>>(),
    /**
     * Returns the possible ids of each given pool without reading any record. One action covers many pools, because
     * every action rebuilds the view.
     */
    possibleIds: onDevice<(poolIds: readonly Id[]) => AsyncActionResult<readonly PossibleIds[]>>(),
    /**
     * Loads an entry into the pool's view: the one with the given id, the first from the given time on, or the first
     * unread one. If it is older than the view's `entries`, it appears with its neighbours in the view's `earlier`.
     * Resolves with the entry's id, if the entry exists.
     */
    showFrom: inPool<
      (poolId: Id, from: JumpTarget) => AsyncActionResult<{ readonly entryId?: Id }>
    >({
      isLocal: true,
    }),
  },
} as const;
