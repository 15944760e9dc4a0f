// Manages unsent texts and attached files. Texts and edits are stored on this device; files only last as long as the
// page. A pool has one draft for everybody, and one for each member to whom the person whispers. Nothing moves out of a
// whisper's draft, so a whisper cannot become a message to everybody.

import { cleanLines, type Entry, type Id } from '@rockpool/client-core';
import { keysIn, type PageStorage } from '../../platform/adapters/borrowed-computer.ts';
import { grouped, ungrouped, withAdded, without } from './attached.ts';
import type { ChosenFolder } from './chosen-folder.ts';
import type { KeptRecording } from './kept-files.ts';
import type { Attachment } from './offer-attachment.ts';
import { lastSentMs, sentSince } from './sent-since.ts';
import type { Transferred } from './transferred-files.ts';

/** An unfinished edit of a sent message. The field shows the edit instead of the draft. */
export interface Edit {
  readonly entryId: Id;
  readonly text: string;
  /** The message's text when the edit began. */
  readonly original: string;
}

/** A voice message that is being recorded, or waits for Send. */
export interface Recording {
  /** Resolves once the microphone is released: after `stop`, at the time limit, or when it is unplugged. */
  readonly file: Promise<File>;
  readonly kept: KeptRecording | undefined;
  elapsedMs(): number;
  stop(): void;
}

export interface Draft extends Transferred {
  readonly recording: Recording | undefined;
  readonly text: string;
  readonly whisperTo: Id | undefined;
  readonly replyTo: Id | undefined;
  /**
   * The ids of the members whom the person chose to tag. The text is not enough, because several members may have the
   * same name.
   */
  readonly tagged: readonly Id[];
  readonly edit: Edit | undefined;
  /**
   * The time of the last message that the person sent before writing this text. Later messages show whether the text
   * was already sent. Drafts stored by earlier releases lack this time.
   */
  readonly afterMs: number | undefined;
  setRecording(recording: Recording | undefined): void;
  write(text: string): void;
  attach(transferred: Transferred): void;
  /** Turns the text into an attached file. */
  attachText(): void;
  detach(attachment: Attachment): void;
  /** Makes one folder of the attached files. */
  group(): void;
  /** Turns a folder that was made of attached files back into those files. */
  ungroup(folder: ChosenFolder): void;
  reply(entryId: Id | undefined): void;
  tag(userId: Id): void;
  setEdit(edit: Edit | undefined): void;
  clear(): void;
  /** Returns this pool's draft for whispers to one member, or the draft for everybody if `whisperTo` is undefined. */
  to(whisperTo: Id | undefined): Draft;
  /** Puts this draft into the field. */
  open(): void;
  /** Opens the whisper draft for this member. If the current draft is for everybody, its content moves into the whisper draft. */
  whisper(userId: Id): void;
}

/** Only the draft for everybody (its text and the message that it replies to) is shared with the person's other devices. */
type OnChange = (isSharedTextChanged: boolean) => void;

const NOTHING: Transferred = { files: [], folders: [] };

export class Drafts {
  readonly #storage: PageStorage;
  /** Values that did not fit into the storage. */
  readonly #unstored = new Map<string, string>();
  readonly #attached = new Map<string, Transferred>();
  readonly #recordings = new Map<string, Recording>();
  /**
   * The member to whom this tab whispers, by the pool's storage key. The map is in memory, so that another tab cannot
   * change the recipient while the person types.
   */
  readonly #whisperRecipients = new Map<string, Id>();
  /** The draft texts that were already stored when this page loaded, by storage key. */
  readonly #textsAtLoad = new Map<string, string>();
  readonly #entriesOf: (poolId: Id) => readonly Entry[];

  constructor(storage: PageStorage, entriesOf: (poolId: Id) => readonly Entry[] = () => []) {
    this.#storage = storage;
    this.#entriesOf = entriesOf;
    for (const stored of keysIn(storage)) {
      const key = /^(rockpool-draft\/.*)\/after$/.exec(stored)?.[1];
      if (key !== undefined) this.#textsAtLoad.set(key, this.#read(key));
    }
  }

  /**
   * Empties the stored drafts whose text was already sent before this page loaded. Call this whenever entries change,
   * because whispers are loaded later than other messages.
   */
  dropSent(userId: Id, onDropped: (poolId: Id, whisperTo: Id | undefined) => void): void {
    for (const [key, left] of this.#textsAtLoad) {
      const [, user, poolId = '', , whisperTo] = key.split('/');
      if (user !== userId) continue;
      const draft = this.of(userId, poolId, () => {}).to(whisperTo);
      if (draft.text !== left || draft.afterMs === undefined) this.#textsAtLoad.delete(key);
      else if (
        sentSince(this.#entriesOf(poolId), draft.afterMs, whisperTo).some((it) =>
          it.startsWith(cleanLines(left).trimEnd()),
        )
      ) {
        draft.write('');
        draft.reply(undefined);
        onDropped(poolId, whisperTo);
      }
    }
  }

  /** Whether closing the page would lose texts or files. */
  get hasUnsavedContent(): boolean {
    const hasFiles = [...this.#attached.values()].some(
      (it) => it.files.length + it.folders.length > 0,
    );
    return hasFiles || this.#unstored.size > 0;
  }

  /**
   * Returns the draft that the pool's message field shows. Drafts are kept per account, because several people may use
   * this device.
   */
  of(userId: Id, poolId: Id, onChange: OnChange): Draft {
    const poolKey = `rockpool-draft/${userId}/${poolId}`;
    const partner =
      this.#whisperRecipients.get(poolKey) ?? (this.#read(`${poolKey}/open`) || undefined);
    if (partner !== undefined) this.#whisperRecipients.set(poolKey, partner);
    return this.#draft(poolKey, partner, onChange);
  }

  /** Erases the drafts of pools that the person has left, with the copies that DraftSharing stores. */
  erase(userId: Id, poolIds: readonly Id[]): void {
    const isLeft = (key: string) => {
      const [name = '', user, pool = ''] = key.split('/');
      return name.endsWith('-draft') && user === userId && poolIds.includes(pool);
    };
    for (const key of keysIn(this.#storage).filter(isLeft)) this.#storage.removeItem(key);
    for (const held of [
      this.#unstored,
      this.#attached,
      this.#recordings,
      this.#whisperRecipients,
      this.#textsAtLoad,
    ])
      for (const key of [...held.keys()].filter(isLeft)) held.delete(key);
  }

  #draft(poolKey: string, whisperTo: Id | undefined, onChange: OnChange): Draft {
    const key = whisperTo === undefined ? poolKey : `${poolKey}/whisper/${whisperTo}`;
    const text = this.#read(key);
    const tagged = this.#read(`${key}/tagged`).split(' ').filter(Boolean);
    const attached = this.#attached.get(key) ?? NOTHING;
    const after = this.#read(`${key}/after`);
    const poolId = poolKey.split('/')[2] ?? '';
    const change = (newText: string, newAttached: Transferred) => {
      if (newText !== text) {
        this.#store(key, newText);
        const isStored = newText !== '' && !this.#unstored.has(key);
        this.#store(`${key}/after`, isStored ? `${lastSentMs(this.#entriesOf(poolId))}` : '');
      }
      if (newText === '') this.#store(`${key}/tagged`, '');
      this.#attached.set(key, newAttached);
      // Store the whisper's recipient again, so that a reload restores it even if another tab has cleared it.
      if (whisperTo && whisperTo === this.#whisperRecipients.get(poolKey))
        this.#store(`${poolKey}/open`, whisperTo);
      onChange(newText !== text && whisperTo === undefined);
    };
    const set = (name: string, value = '') => {
      this.#store(name, value);
      onChange(false);
    };
    const draft: Draft = {
      ...attached,
      text,
      whisperTo,
      replyTo: this.#read(`${key}/reply`) || undefined,
      tagged,
      edit: JSON.parse(this.#read(`${poolKey}/edit`) || 'null') ?? undefined,
      write: (newText) => change(newText, attached),
      afterMs: after === '' ? undefined : Number(after),
      recording: this.#recordings.get(key),
      setRecording: (recording) => {
        if (recording === undefined) this.#recordings.delete(key);
        else this.#recordings.set(key, recording);
        recording?.kept?.address({ poolId, whisperTo });
        onChange(false);
      },
      attach: (added) => change(text, withAdded(attached, added)),
      attachText: () => {
        const file = new File([text], 'message.txt', { type: 'text/plain' });
        change('', withAdded(attached, { files: [file], folders: [] }));
      },
      detach: (attachment) => change(text, without(attached, attachment)),
      group: () => change(text, grouped(attached)),
      ungroup: (folder) => change(text, ungrouped(attached, folder)),
      reply: (entryId) => {
        this.#store(`${key}/reply`, entryId ?? '');
        onChange(entryId !== draft.replyTo && text !== '' && whisperTo === undefined);
      },
      tag: (userId) => set(`${key}/tagged`, [...new Set([...tagged, userId])].join(' ')),
      setEdit: (edit) => set(`${poolKey}/edit`, edit && JSON.stringify(edit)),
      clear: () => {
        this.#store(`${key}/reply`, '');
        change('', NOTHING);
      },
      to: (other) => this.#draft(poolKey, other, onChange),
      open: () => {
        this.#store(`${poolKey}/edit`, '');
        if (whisperTo === undefined) this.#whisperRecipients.delete(poolKey);
        else this.#whisperRecipients.set(poolKey, whisperTo);
        set(`${poolKey}/open`, whisperTo);
      },
      whisper: (userId) => {
        if (whisperTo === undefined) moveDraft(draft, () => draft.to(userId));
        draft.to(userId).open();
      },
    };
    return draft;
  }

  /** Stored values are not cached, because another tab may have changed them. */
  #read(key: string): string {
    return this.#unstored.get(key) ?? this.#storage.getItem(key) ?? '';
  }

  #store(key: string, value: string): void {
    this.#unstored.delete(key);
    try {
      // Do not remove the old value before setting the new one. With the passkey lock on, each write is persisted
      // separately, so the draft would be lost if the page closed in between.
      if (value === '') this.#storage.removeItem(key);
      else if (value !== this.#storage.getItem(key)) this.#storage.setItem(key, value);
    } catch {
      this.#storage.removeItem(key);
      this.#unstored.set(key, value);
    }
  }
}

/** `target` is called again after each change, because a draft is a snapshot. */
export function moveDraft(from: Draft, target: () => Draft): void {
  const to = target();
  to.write([to.text, from.text].filter(Boolean).join('\n'));
  target().attach(from);
  if (from.replyTo !== undefined) to.reply(from.replyTo);
  if (from.recording !== undefined && to.recording === undefined) {
    to.setRecording(from.recording);
    from.setRecording(undefined);
  }
  from.clear();
}
