// Saves sent texts in the page's storage until the engine has them, so that they survive a reload. They are saved at
// once, because phones close a page without firing an event.

import type { ActionError, EventPlan, Id, NewPoll, SendOptions } from '@rockpool/client-core';
import { keysIn, pageStorage, storeIfPossible } from '../../platform/adapters/borrowed-computer.ts';
import { logged } from '../../platform/log.ts';

/** A plain text, unless another field makes it a poll, event, forward or edit. `OutgoingList` always shows `text`. */
export interface TextContent {
  readonly text: string;
  readonly newPoll?: NewPoll;
  readonly newEvent?: EventPlan;
  /** The id of an earlier event, if `newEvent` is a repost of it. */
  readonly copyOf?: Id;
  readonly forward?: { readonly poolId: Id; readonly entryIds: readonly Id[] };
  /** The id of the entry whose text is replaced by `text`. */
  readonly edits?: Id;
}

/** This type is stored as JSON. */
export interface UnsentText extends TextContent {
  readonly poolId: Id;
  readonly options?: SendOptions | undefined;
  readonly error?: ActionError;
  /** Releases up to 0.5.0 stored the time of the person's last message instead of a `sendId`. */
  readonly afterMs?: number;
}

/**
 * A list in the page's storage. Each of a person's open pages has its own list, which another page takes over when the
 * first one closes.
 */
export class PageList<Note> {
  readonly #prefix: string;
  readonly #pageId: string;
  #stored = '[]';

  constructor(prefix: string, pageId: string) {
    this.#prefix = prefix;
    this.#pageId = pageId;
  }

  store(notes: readonly Note[]): void {
    const stored = JSON.stringify(notes);
    if (stored === this.#stored) return;
    this.#stored = stored;
    if (notes.length === 0) pageStorage().removeItem(this.#prefix + this.#pageId);
    else storeIfPossible(this.#prefix + this.#pageId, stored);
  }

  otherPages(): readonly string[] {
    const keys = keysIn(pageStorage()).filter((key) => key.startsWith(this.#prefix));
    return keys.map((key) => key.slice(this.#prefix.length)).filter((id) => id !== this.#pageId);
  }

  of(pageId: string): readonly Note[] {
    return JSON.parse(pageStorage().getItem(this.#prefix + pageId) ?? '[]');
  }

  forget(pageId: string): void {
    pageStorage().removeItem(this.#prefix + pageId);
  }

  /**
   * Calls `take` with the list of each other page once that page has closed. The list is removed only after the call,
   * so that nothing is lost.
   */
  async takeOver(
    ended: (pageId: string) => Promise<void>,
    take: (notes: readonly Note[]) => void,
  ): Promise<void> {
    const takeOne = async (pageId: string) => {
      await ended(pageId);
      take(this.of(pageId));
      this.forget(pageId);
    };
    const failed = logged('Unsent texts were not read.');
    await Promise.all(this.otherPages().map((pageId) => takeOne(pageId).catch(failed)));
  }
}

export function unsentTexts(userId: Id | undefined, pageId: string): PageList<UnsentText> {
  return new PageList(`rockpool-unsent/${userId}/`, pageId);
}
