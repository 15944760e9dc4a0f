// Defines how a feature extends messages in `rockpool messages`, in the agent's output and in the library's events.

import type { FileEntry, PersonView, PoolView, TextEntry } from '@rockpool/client-core';
import type { ChangeEvent, MessageFacts, Named } from './pool-events.ts';

type MessageEntry = TextEntry | FileEntry;

export interface MessageEvents {
  /** Returns the fields that the feature adds to a message. The feature's api.ts declares them in MessageFacts. */
  fieldsOf?(
    entry: MessageEntry,
    named: (person: PersonView) => Named,
    pool: PoolView,
  ): Partial<MessageFacts>;
  /**
   * Returns an event name if the message has changed in a way that concerns the feature. The feature's api.ts declares
   * the event in ChangeEvents.
   */
  changeOf?(before: MessageEntry, now: MessageEntry): ChangeEvent['event'] | undefined;
  /**
   * Returns the wording for a person. `mark` is a label printed before the author's name, and `text` replaces the
   * message's own text.
   */
  inWords?(
    event: MessageFacts & { readonly event: string },
  ): { readonly mark: string; readonly text?: string } | undefined;
}

export function loadEvents(
  features: readonly { readonly events?: () => Promise<MessageEvents> }[],
): Promise<readonly MessageEvents[]> {
  return Promise.all(features.flatMap((it) => it.events?.() ?? []));
}
