// What one open pool knows of private chats: whether it is one, and the whispers in it that belong to one.

import { toHex } from '@rockpool/protocol';
import type { Marker, Message } from '../../pool/notes/marked-entry.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { NewestRecords } from '../../records/readers.ts';
import type { Id } from '../../view/entries.ts';
import { peopleOfChat } from './chat-chain.ts';
import { inviteIn, type Thread, threadsIn } from './threads.ts';

/** The key of the setting by which the founder names the partner, who is not in the chain until they join. */
export const PARTNER_KEY = 'chatWith';
/** The key of the settings that name whispers which their author has written again in this pool. */
export const COPY_KEY = 'chatCopy';

export class ChatRoom {
  readonly room: PoolRoom;
  readonly marker: Marker = {
    notes: [],
    fields: ['isChatInvite'],
    mark: ({ entry, origin }) => {
      const isInvite = entry.kind === 'text' && entry.whisperTo && inviteIn(entry.text);
      if (isInvite || origin.answers !== undefined) this.#mayHaveThreads = true;
      return isInvite ? { isChatInvite: true } : {};
    },
  };
  readonly #settings: NewestRecords<string>;
  /** Only pools with an invite or with a whispered answer are searched for threads. */
  #mayHaveThreads = false;
  #people: { readonly head: string; readonly all: readonly Id[] | undefined } | undefined;

  constructor(room: PoolRoom) {
    this.room = room;
    this.#settings = room.newestRecords({
      read: (record) => {
        const body = record.header.kind === 'setting' ? secondBodyOf(record) : undefined;
        if (body?.kind !== 'setting') return undefined;
        const [{ key, value }, author] = [body, room.authors.authorOf(record)];
        if (key === COPY_KEY) return [`${key}/${author}/${value}`, value];
        return key === PARTNER_KEY && author === room.userId ? [key, value] : undefined;
      },
      changed: room.changed,
    });
  }

  /** Undefined unless the pool is a private chat. It is none if somebody other than the named partner has used the invite. */
  get partner(): Id | undefined {
    const { room } = this;
    const head = toHex(room.head[1]);
    if (this.#people?.head !== head) {
      const links = room.isOwn ? undefined : room.host.chains.pool(room.ref)?.links;
      this.#people = { head, all: links && peopleOfChat(links) };
    }
    if (this.#people.all === undefined) return undefined;
    const joined = this.#people.all.find((id) => id !== room.userId);
    const named = this.#settings.of(PARTNER_KEY) ?? joined;
    return joined === undefined || joined === named ? named : undefined;
  }

  /** Whether the partner has ever joined, even if they have left since. */
  get wasJoined(): boolean {
    return this.partner !== undefined && this.#people?.all?.length === 2;
  }

  get hasPartner(): boolean {
    return this.room.members.all().has(this.partner ?? '');
  }

  /** [CHAT-3] A record of the partner has come through this pool, so messages can take the same way. */
  get isOpen(): boolean {
    const { logs, authors } = this.room;
    const { partner } = this;
    return (
      this.hasPartner &&
      [...logs.logs()].some((it) => it.length > 0 && authors.userOf(deviceOf(it.key)) === partner)
    );
  }

  get hasOpenInvite(): boolean {
    return this.room.members.openInvites(this.room.host.session.nowMs()).length > 0;
  }

  /** Whether this person may whisper to that one here. */
  reaches(userId: Id): boolean {
    const { room } = this;
    const role = room.members.all().get(userId)?.entry.role;
    const mayWrite = room.rules.current.writers === 'everybody' || room.isOwner || role === 'owner';
    const isUsable = room.isMember && !room.isSendingPaused && this.partner === undefined;
    return role !== undefined && mayWrite && isUsable;
  }

  /** [CHAT-6] Whether a copy in this pool has taken the place of a whisper. */
  hasCopyOf({ id, author }: Message): boolean {
    return this.#settings.of(`${COPY_KEY}/${author.userId}/${id}`) !== undefined;
  }

  /** Also those of a pool that the person has left, because their chats go on. */
  threads(partners: ReadonlySet<Id>): readonly Thread[] {
    const { id, entries } = this.room;
    if (!this.#mayHaveThreads) return [];
    const files = entries.fileEntries().filter((it) => it.whisperTo);
    return threadsIn(id, [...entries.privateTexts(), ...files], partners);
  }
}
