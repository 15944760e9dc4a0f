// What is typed or sent before its conversation is there, because the page is starting or a chat is being opened.

import type { Id } from '@rockpool/client-core';
import { Observable } from '../../ui/observable.ts';
import { PAGE_ID, takePlaceOf } from './ended-pages.ts';
import { PageList } from './unsent-texts.ts';

/** The stored form, as JSON. */
export interface EarlyText {
  readonly userId: Id;
  /** A pool, or the partner of a private chat. */
  readonly target: Id;
  /** The pool from which that chat is opened. */
  readonly sharedId?: Id | undefined;
  readonly text: string;
  /** The stored draft with which the field began, and which this text replaces. */
  readonly draft?: string | undefined;
  /** It is set once the person has pressed Send. */
  readonly sendId?: string;
}

export const earlyTexts = new Observable<readonly EarlyText[]>([]);
/** The target whose early field is on the screen. Its unsent text stays there. */
export const earlyTarget = new Observable<Id | undefined>(undefined);

let notes: PageList<EarlyText> | undefined;

/** To be called once the page's storage encrypts. Until then the texts are only in memory. */
export function storeEarlyTexts(): PageList<EarlyText> {
  if (notes !== undefined) return notes;
  notes = new PageList('rockpool-early/', PAGE_ID);
  void takePlaceOf(PAGE_ID);
  const store = () => notes?.store(earlyTexts.get());
  earlyTexts.subscribe(store);
  store();
  return notes;
}
