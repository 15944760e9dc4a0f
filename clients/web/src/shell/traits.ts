// Defines traits, by which features tell the shell to treat a pool or a message differently. The shell reads these
// traits instead of the fields that features have added to the view.

import type { FileEntry, Id, PoolView, TextEntry } from '@rockpool/client-core';

export interface PoolTraits {
  /**
   * Set for a private chat, in which inviting and whispering are off. `summary` gives the header's subtitle, and
   * `empty` the text of an empty conversation.
   */
  readonly pair?: { summary(pool: PoolView): string; empty(pool: PoolView): string };
  /** The user id of the other person in a two-person pool. */
  readonly partnerId?: Id;
  /** True while the pool carries only texts and files. */
  readonly isLimited?: boolean;
  /** True if no message in the pool causes a notification. */
  readonly isMuted?: boolean;
  /** The pools that this one has replaced, such as a duplicate private chat. It takes over their URLs and drafts. */
  readonly replaces?: readonly Id[];
  /** The ids of the entries that get their own rows in the list of pools, such as requests for a private chat. */
  readonly listedApart?: readonly Id[];
  /** Set if a server keeps messages for later delivery, so that people need not be online at the same time. */
  readonly laterDelivery?: 'works' | 'disturbed';
  /** True if the mailbox suggests that this device lacks some of the person's own earlier messages. */
  readonly mayLackEarlier?: boolean;
  /** Why messages on the server are not shown yet: they are still downloading, or this device lacks their key. */
  readonly awaits?: 'fetching' | 'key';
  /**
   * `isUploading` returns true while one of the person's files is being uploaded to the server. `uploadInWords`
   * describes the upload for the file's delivery status.
   */
  isUploading?(entryId: Id): boolean;
  uploadInWords?(entry: FileEntry): string | undefined;
}

export interface MessageTraits {
  /** These words replace the message's text wherever the message is quoted or announced. */
  readonly words?: string;
  /** This text replaces the message's whole line in the list of pools. */
  readonly railLine?: string;
  /** True if the message is sent as a whisper but is shown like any other message. */
  readonly hidesWhisper?: boolean;
  /** True for a poll that the usual Close action must not close, such as the poll behind a calendar event. */
  readonly hasOwnClosing?: boolean;
  /** True if the message is highlighted and has its own heading. */
  readonly isImportant?: boolean;
}

/** All fields are optional, because some callers have only part of the pool's view. */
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

/** Unlike the other slots, the trait sources are not in a React context, because plain functions need them too. */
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
