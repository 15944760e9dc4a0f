// What features say about a pool or a message where the shell must treat it differently. The shell asks here, and reads no
// field that a feature has added to the view.

import type { FileEntry, Id, PoolView, TextEntry } from '@rockpool/client-core';

export interface PoolTraits {
  /** It is for two people: nobody is invited or whispered to, and these words replace those about a group. */
  readonly pair?: { summary(pool: PoolView): string; empty(pool: PoolView): string };
  /** The other person of that pair. */
  readonly partnerId?: Id;
  /** It carries only texts and files for now. */
  readonly isLimited?: boolean;
  /** None of its messages notifies. */
  readonly isMuted?: boolean;
  /** The pools whose addresses and drafts now belong to this one. */
  readonly replaces?: readonly Id[];
  /** The entries that have rows of their own in the list of pools. */
  readonly listedApart?: readonly Id[];
  /** Messages wait on a server, so that people need not be online together. */
  readonly laterDelivery?: 'works' | 'disturbed';
  /** Nothing on that server shows that this device has the earlier messages. */
  readonly mayLackEarlier?: boolean;
  /** Why such messages are not here yet. */
  readonly awaits?: 'fetching' | 'key';
  /** Whether a file of the person is on its way to that server, and what its mark says about that. */
  isUploading?(entryId: Id): boolean;
  uploadInWords?(entry: FileEntry): string | undefined;
}

export interface MessageTraits {
  /** Replaces its text wherever it is quoted or announced. */
  readonly words?: string;
  /** Replaces its whole line in the list of pools. */
  readonly railLine?: string;
  /** It travels as a whisper, but looks like any other message. */
  readonly hidesWhisper?: boolean;
  /** It is a poll whose closing means something else, for which its feature has an action. */
  readonly hasOwnClosing?: boolean;
  /** It stands out, and has its own heading. */
  readonly isImportant?: boolean;
}

/** Some callers have only a part of the view. */
type SomePool = {
  readonly [Name in Exclude<keyof PoolView, 'entries'>]?: PoolView[Name] | undefined;
};

export type PoolTraitsOf = (pool: SomePool) => PoolTraits | undefined;
export type MessageTraitsOf = (entry: TextEntry | FileEntry) => MessageTraits | undefined;
export type TextWordsOf = (text: string) => string | undefined;

interface Sources {
  readonly poolTraits: readonly PoolTraitsOf[];
  readonly messageTraits: readonly MessageTraitsOf[];
  readonly textWords?: readonly TextWordsOf[];
}

let sources: Sources = { poolTraits: [], messageTraits: [] };

/** Unlike the other slots, these are in no context, because plain functions need them too. */
export function setTraitSources(slots: Sources): void {
  sources = slots;
}

export function poolTraits(pool: SomePool): PoolTraits {
  return Object.assign({}, ...sources.poolTraits.map((of) => of(pool)));
}

export function textWords(text: string): string | undefined {
  return sources.textWords?.map((of) => of(text)).find((words) => words !== undefined);
}

export function messageTraits(entry: TextEntry | FileEntry): MessageTraits {
  const words = entry.kind === 'text' ? textWords(entry.shortText ?? entry.text) : undefined;
  return Object.assign(
    words === undefined ? {} : { words },
    ...sources.messageTraits.map((of) => of(entry)),
  );
}
