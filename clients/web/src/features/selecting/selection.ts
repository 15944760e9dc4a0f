// The state of the selection of messages.

import type { Id } from '@rockpool/client-core';
import { Observable } from '../../ui/observable.ts';

export interface Selection {
  readonly ids: ReadonlySet<Id>;
  /** The message that was selected or deselected last. A range that is selected with Shift begins at this message. */
  readonly lastId: Id;
}

/** The selected messages of the open pool; undefined unless the person is selecting. */
export const selection = new Observable<Selection | undefined>(undefined);
