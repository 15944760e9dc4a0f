// Keeps texts that are typed or sent before their conversation is available, because the page is starting or a chat is
// being opened.

import type { Id } from '@rockpool/client-core';
import { Observable } from '../../ui/observable.ts';
import { acquirePageLock, PAGE_ID } from './ended-pages.ts';
import { PageList } from './unsent-texts.ts';

/** This type is stored as JSON. */
export interface EarlyText {
  readonly userId: Id;
  /** The id of a pool, or of the partner in a private chat. */
  readonly target: Id;
  /** For a private chat that is being opened, the pool that both people share and from which it was started. */
  readonly sharedId?: Id | undefined;
  readonly text: string;
  /** The stored draft with which the field began, and which this text replaces. */
  readonly draft?: string | undefined;
  /** The id is set once the person has pressed Send. */
  readonly sendId?: string;
}

export const earlyTexts = new Observable<readonly EarlyText[]>([]);
/** The pool or chat partner whose `EarlyField` is on the screen. Its text moves to a draft only afterwards. */
export const earlyTarget = new Observable<Id | undefined>(undefined);

let notes: PageList<EarlyText> | undefined;

/**
 * Starts storing the early texts. Call this once the page's storage encrypts its values; until then the texts are only
 * in memory.
 */
export function storeEarlyTexts(): PageList<EarlyText> {
  if (notes !== undefined) return notes;
  notes = new PageList('rockpool-early/', PAGE_ID);
  void acquirePageLock(PAGE_ID);
  const store = () => notes?.store(earlyTexts.get());
  earlyTexts.subscribe(store);
  store();
  return notes;
}
