// What one open pool knows of private chats: whether it is one, and the whispers in it that belong to one.

import type { Marker, Message } from '../../pool/notes/marked-entry.ts';
import type { Room } from '../../pool/room.ts';
import type { PartSummary } from '../../pool/sleep/summary.ts';
import { deviceOf, type HeldRecord } from '../../records/logs/device-log.ts';
import { recordPlace } from '../../records/logs/entry-id.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { NewestRecords } from '../../records/readers.ts';
import type { Id, PersonView } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import type { ChatMemo, ChatPool, Copy } from './chat-pool.ts';
import { inviteIn, threadsIn } from './threads.ts';

/** The key of the setting by which the founder names the partner, who is not in the chain until they join. */
export const PARTNER_KEY = 'chatWith';
const COPY_KEY = 'chatCopy';

export class ChatRoom implements ChatPool {
  readonly room: Room;
  readonly marker: Marker = {
    notes: [],
    fields: ['isChatInvite'],
    mark: ({ entry, origin }) => {
      const isInvite = entry.kind === 'text' && entry.whisperTo && inviteIn(entry.text);
      if (isInvite || origin.answers !== undefined) this.#mayHaveThreads = true;
      return isInvite ? { isChatInvite: true } : {};
    },
  };
  readonly #named: NewestRecords<Id>;
  readonly #copies: NewestRecords<Copy>;
  /** Only pools with an invite or with a whispered answer are searched for threads. */
  #mayHaveThreads = false;
  /** Chats show these until the room has read its whispers again. */
  #remembered: readonly Message[] | undefined;

  constructor(room: Room, memo: ChatMemo | undefined) {
    this.#remembered = memo?.whispers;
    this.room = room;
    this.#named = room.newestRecords({
      read: (record) => settingIn(room, record, PARTNER_KEY),
      changed: room.changed,
    });
    this.#copies = room.newestRecords({
      read: (record) => {
        const [author, value = ''] = settingIn(room, record, COPY_KEY) ?? [];
        const [whisperId = '', copyId = '', time] = value.split(' ');
        const timeMs = Number(time);
        if (author === undefined || !Number.isSafeInteger(timeMs) || timeMs < 0) return undefined;
        return [`${author}/${copyId}`, { author, whisperId, copyId, timeMs }];
      },
      changed: room.changed,
    });
  }

  /** Undefined unless the pool is a private chat. It is none if somebody other than the named partner has used the invite. */
  get partner(): Id | undefined {
    const { room } = this;
    const people = room.authors.chatPeople;
    if (people === undefined) return undefined;
    const joined = people.find((id) => id !== room.userId);
    const named = this.#named.of(room.userId) ?? joined;
    return joined === undefined || joined === named ? named : undefined;
  }

  get person(): PersonView | undefined {
    const { partner } = this;
    return partner === undefined ? undefined : this.room.people.person(partner);
  }

  get wasJoined(): boolean {
    return this.partner !== undefined && this.room.authors.chatPeople?.length === 2;
  }

  get hasPartner(): boolean {
    return this.has(this.partner ?? '');
  }

  has(userId: Id): boolean {
    return this.room.members.all().has(userId);
  }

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

  reaches(userId: Id): boolean {
    const { room } = this;
    const role = room.members.all().get(userId)?.entry.role;
    const mayWrite = room.rules.current.writers === 'everybody' || room.isOwner || role === 'owner';
    const isUsable = room.isMember && !room.isSendingPaused && this.partner === undefined;
    return role !== undefined && mayWrite && isUsable;
  }

  get copies(): readonly Copy[] {
    return this.#copies.all();
  }

  async writeCopy({ id, timeMs }: Message, copyId: Id): Promise<void> {
    const value = `${id} ${copyId} ${Math.floor(timeMs)}`;
    await this.room.writeSecond('setting', { v: 1, key: COPY_KEY, value });
  }

  get whispers(): readonly Message[] {
    const { entries, isRead } = this.room;
    if (isRead) this.#remembered = undefined;
    if (this.#remembered !== undefined) return this.#remembered;
    if (!this.#mayHaveThreads) return [];
    return [...entries.privateTexts(), ...entries.fileEntries().filter((it) => it.whisperTo)];
  }

  wasWhisper(entryId: Id): boolean {
    return this.room.logs.isSecond(recordPlace(entryId)[0]);
  }

  summary({ entries }: PoolView): PartSummary {
    const { room, partner, person, wasJoined, isOpen, hasOpenInvite, copies } = this;
    const threads = threadsIn(room.id, this.whispers, { has: () => true });
    const whispers = threads.flatMap(({ invites, messages }) => [...invites, ...messages]);
    const deletedWhispers = entries.flatMap(({ id, kind }) =>
      kind === 'retracted' && this.wasWhisper(id) ? id : [],
    );
    const facts = { partner, person, wasJoined, isOpen, hasOpenInvite, copies };
    return { memos: { chats: { ...facts, whispers, deletedWhispers } }, hidden: whispers };
  }
}

export function copyOf(copies: readonly Copy[], { id, author }: Message): Copy | undefined {
  return copies.find((it) => it.whisperId === id && it.author === author.userId);
}

/** The author and the value of a record, if it is a setting with this key. */
function settingIn({ authors }: Room, record: HeldRecord, key: string) {
  const body = record.header.kind === 'setting' ? secondBodyOf(record) : undefined;
  if (body?.kind !== 'setting' || body.key !== key) return undefined;
  const author = authors.authorOf(record);
  return author === undefined ? undefined : ([author, body.value] as const);
}
