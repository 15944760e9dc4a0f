// Tracks what one open pool knows about private chats: whether the pool is a chat, and which of its whispers belong to
// a chat.

import { toHex } from '@rockpool/protocol';
import type { OpenPool } from '../../pool/open-pool.ts';
import {
  type Aggregator,
  isTextOrFile,
  type Message,
} from '../../pool/relations/aggregate-entry.ts';
import { MAILBOX_SETTING } from '../../pool/rules/rules.ts';
import type { PluginSummary } from '../../pool/sleep/summary.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { positionOfEntry } from '../../records/logs/entry-id.ts';
import type { NewestRecords } from '../../records/readers.ts';
import { letsWrite } from '../../view/default-rules.ts';
import type { Id, PersonView } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';
import { type Copy, readCopies } from './by-whisper/copies.ts';
import { threadsIn } from './by-whisper/threads.ts';
import type { ChatMemo, ChatPool } from './chat-pool.ts';
import { inviteIn } from './invites.ts';
import { settingIn } from './setting-in.ts';

/** The founder names the partner in a setting with this key, because the partner is not in the chain until they join. */
export const PARTNER_KEY = 'chatWith';

export class PoolChats implements ChatPool {
  readonly openPool: OpenPool;
  readonly aggregator: Aggregator = {
    relations: [],
    fields: ['isChatInvite', 'addsTo'],
    aggregate: ({ entry, origin }) => {
      const invite = inviteIn(this.openPool.id, entry);
      if (invite || origin.answers !== undefined) this.#mayHaveThreads = true;
      if (invite === undefined) return {};
      const { kind, isRequest, poolId, link } = invite;
      if (kind === 'pool')
        return { addsTo: { poolId, name: link.name ?? '', ...(isRequest && { isRequest }) } };
      return { isChatInvite: true };
    },
  };
  readonly #partnerSettings: NewestRecords<{ readonly partner: Id; readonly device: Id }>;
  readonly #mailbox: NewestRecords<string>;
  readonly #keptDays: NewestRecords<string>;
  readonly #copies: NewestRecords<Copy>;
  /** Only a pool with an invite or a reply can have whispers that belong to a chat, so other pools are not searched. */
  #mayHaveThreads = false;
  /** These whispers come from the summary stored while the pool slept. They are used until the pool is fully read. */
  #whispersFromSummary: readonly Message[] | undefined;

  constructor(openPool: OpenPool, memo: ChatMemo | undefined) {
    this.#whispersFromSummary = memo?.whispers;
    this.openPool = openPool;
    this.#partnerSettings = openPool.newestRecords({
      read: (record) => {
        const found = settingIn(openPool, record, PARTNER_KEY);
        return found && [found[0], { partner: found[1], device: deviceOf(record.logKey) }];
      },
      changed: () => {
        openPool.authors.setChatPartner(this.#partnerSettings.of(openPool.userId)?.partner);
        this.nameInvitee();
        openPool.changed();
      },
    });
    this.#mailbox = openPool.newestRecords({
      read: (it) => settingIn(openPool, it, MAILBOX_SETTING),
    });
    this.#keptDays = openPool.newestRecords({ read: (it) => settingIn(openPool, it, 'keptDays') });
    this.#copies = readCopies(openPool);
  }

  /**
   * Returns undefined unless the pool is a private chat. A pool is no chat if somebody other than the named partner has
   * used the invite.
   */
  get partner(): Id | undefined {
    const { openPool } = this;
    const people = openPool.authors.chatPeople;
    return (
      people &&
      (people.find((id) => id !== openPool.userId) ??
        this.#partnerSettings.of(openPool.userId)?.partner)
    );
  }

  /**
   * [CHAT-10] Tells `members` who the chat's partner is, so that the partner's devices can be checked before they join.
   * Must be called when the partner may have changed.
   */
  nameInvitee(): void {
    this.openPool.members.setInvitee(this.partner);
  }

  get hasChosenMailbox(): boolean {
    return this.#mailbox.size > 0;
  }

  get hasChosenTimeLimit(): boolean {
    return this.#keptDays.size > 0;
  }

  get isMadeHere(): boolean {
    const { members, userId, deviceId } = this.openPool;
    return members.newestId(this.#partnerSettings.of(userId)?.device ?? '') === deviceId;
  }

  get hasAlias(): boolean {
    return this.openPool.people.aliases.of(this.openPool.userId) !== undefined;
  }

  get leftMs(): number {
    const { deps, ref, members, userId, isMember } = this.openPool;
    const absent = isMember ? this.partner : userId;
    const end = absent && members.state.former?.findLast(({ user }) => toHex(user[1]) === absent);
    return (end && deps.chains.pool(ref)?.entries[end.endedSeq]?.time) || 0;
  }

  get waiting(): ChatMemo['waiting'] {
    if (this.partner === undefined || this.hasPartner) return undefined;
    const { entries, members, deviceId } = this.openPool;
    const last = entries
      .newest()
      .filter(isTextOrFile)
      .findLast((it) => it.mine && !it.whisperTo);
    if (last === undefined || last.timeMs <= this.leftMs) return undefined;
    return { timeMs: last.timeMs, isFromHere: members.newestId(last.deviceId) === deviceId };
  }

  get person(): PersonView | undefined {
    const { partner } = this;
    return partner === undefined ? undefined : this.openPool.people.person(partner);
  }

  get wasJoined(): boolean {
    return this.partner !== undefined && this.openPool.authors.chatPeople?.length === 2;
  }

  get hasPartner(): boolean {
    return this.has(this.partner ?? '');
  }

  has(userId: Id): boolean {
    return this.openPool.members.all().has(userId);
  }

  get isOpen(): boolean {
    const { logs, authors } = this.openPool;
    const { partner } = this;
    return (
      this.hasPartner &&
      [...logs.logs()].some((it) => it.length > 0 && authors.userOf(deviceOf(it.key)) === partner)
    );
  }

  get hasOpenInvite(): boolean {
    return this.openPool.members.openInvites(this.openPool.deps.session.nowMs()).length > 0;
  }

  reaches(userId: Id): boolean {
    const { openPool } = this;
    const role = openPool.members.all().get(userId)?.entry.role;
    const mayWrite =
      letsWrite(openPool.rules.current, openPool.userId) || openPool.isOwner || role === 'owner';
    const isUsable = openPool.isMember && !openPool.isSendingPaused;
    return role !== undefined && mayWrite && isUsable;
  }

  get copies(): readonly Copy[] {
    return this.#copies.all();
  }

  get whispers(): readonly Message[] {
    const { entries, isRead } = this.openPool;
    if (isRead) this.#whispersFromSummary = undefined;
    if (this.#whispersFromSummary !== undefined) return this.#whispersFromSummary;
    if (!this.#mayHaveThreads) return [];
    return [...entries.privateTexts(), ...entries.fileEntries().filter((it) => it.whisperTo)];
  }

  wasWhisper(entryId: Id): boolean {
    return this.openPool.logs.isSecond(positionOfEntry(entryId)[0]);
  }

  summary({ entries }: PoolView): PluginSummary {
    const { openPool, partner, person, wasJoined, isOpen, hasOpenInvite, copies } = this;
    const threads = threadsIn(openPool.id, this.whispers, { has: () => true });
    const whispers = [
      ...threads.flatMap(({ invites, messages }) => [...invites, ...messages]),
      ...this.whispers.filter((it) => it.addsTo),
    ];
    const deletedWhispers = entries.flatMap(({ id, kind }) =>
      kind === 'retracted' && this.wasWhisper(id) ? id : [],
    );
    const { isMadeHere, hasAlias, leftMs, waiting } = this;
    const facts = {
      partner,
      person,
      wasJoined,
      isOpen,
      hasOpenInvite,
      copies,
      isMadeHere,
      hasAlias,
      leftMs,
      waiting,
    };
    return { memos: { chats: { ...facts, whispers, deletedWhispers } }, hidden: whispers };
  }
}
