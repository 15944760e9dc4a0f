// How a feature takes part in messages: in `rockpool messages`, in the agent's output, and in the library's events.

import type { FileEntry, PersonView, PoolView, TextEntry } from '@rockpool/client-core';
import type { ChangeEvent, MessageFacts, Named } from './pool-events.ts';

type MessageEntry = TextEntry | FileEntry;

export interface MessageEvents {
  /** The fields that the feature adds to a message. Its api.ts declares them in MessageFacts. */
  fieldsOf?(
    entry: MessageEntry,
    named: (person: PersonView) => Named,
    pool: PoolView,
  ): Partial<MessageFacts>;
  /** Names the event, if the message has changed in a way that concerns the feature. Its api.ts declares it in ChangeEvents. */
  changeOf?(before: MessageEntry, now: MessageEntry): ChangeEvent['event'] | undefined;
  /** What a person reads: a mark before the author's name, and a text in place of the message's own. */
  inWords?(
    event: MessageFacts & { readonly event: string },
  ): { readonly mark: string; readonly text?: string } | undefined;
}

export function loadEvents(
  features: readonly { readonly events?: () => Promise<MessageEvents> }[],
): Promise<readonly MessageEvents[]> {
  return Promise.all(features.flatMap((it) => it.events?.() ?? []));
}
