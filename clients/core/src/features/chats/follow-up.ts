// Finishes chats in the background: joins the partner's pool if both have started one, and renews an invite that has expired.

import { logOf } from '../../base/log.ts';
import { type ActionResult, succeeded } from '../../base/result.ts';
import type { Scope } from '../../base/scope.ts';
import { Soon } from '../../base/soon.ts';
import type { Turns } from '../../base/turns.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { isTemporaryDevice } from '../../identity/temporary-device.ts';
import { isTextOrFile } from '../../pool/notes/marked-entry.ts';
import { isUnread } from '../../pool/unread/is-unread.ts';
import type { Id } from '../../view/entries.ts';
import type { Chat, ChatList, OpenChat } from './chat-list.ts';
import { copyOf } from './chat-room.ts';
import { CHAT_CHECK_DELAY_MS, CHAT_RETRY_MS } from './limits.ts';
import { acceptChat, invitedPoolId, invitePartner, leaveUnused } from './membership.ts';
import { nextStep } from './next-step.ts';
import { takeOverSettings } from './own-settings.ts';
import { newestInvite, type Thread } from './threads.ts';

/** Wakes the pool only if one of the entries is unread there. */
export function markRead(engine: FeatureContext, poolId: Id, entryIds: readonly Id[]): void {
  const { rooms, pools, sleep, platform } = engine;
  rooms.get(poolId)?.unread.markShown(entryIds);
  if (!entryIds.some((id) => isUnread(pools.get(poolId)?.summary?.view ?? {}, id))) return;
  const marked = sleep.wake(poolId).then((room) => room?.unread.markShown(entryIds));
  logOf(platform, 'chats').spawn(marked, 'Messages were not marked as read.');
}

export class FollowUp {
  readonly #engine: FeatureContext;
  readonly #list: ChatList;
  readonly #check: Soon;
  /** The ids of the whispers whose invites this device has already used or found invalid. They are not tried again. */
  readonly #useless = new Set<Id>();
  /** By the id of a pool that has given way: the pool that has got its settings since the start. */
  readonly #takenOverBy = new Map<Id, Id>();
  #notBeforeMs = 0;

  constructor(engine: FeatureContext, scope: Scope, list: ChatList, turns: Turns) {
    this.#engine = engine;
    this.#list = list;
    const log = logOf(engine.platform, 'chats');
    this.#check = new Soon(scope, CHAT_CHECK_DELAY_MS, () =>
      log.spawn(
        turns.run(() => this.#run()),
        'A private chat could not be completed.',
      ),
    );
  }

  /** To be called with the chats and all threads whenever they may have changed. */
  onChanged(chats: readonly Chat[], threads: readonly Thread[]): void {
    const isUnfinished = ({ main, others }: Chat) =>
      !main.hasPartner || others.some(({ room, wasJoined }) => room.isMember && !wasJoined);
    for (const { room } of chats.flatMap(({ others }) => others))
      if (room.isMember && room.summary) this.#engine.sleep.outdate(room.id);
    const hasWork = this.#givenWay(chats).length + this.#noNews(chats, threads).length > 0;
    if (hasWork || chats.some(isUnfinished)) this.#check.request();
  }

  /** The pools whose settings are still to be taken over, each with the pool that has replaced it. */
  #givenWay(chats: readonly Chat[]) {
    const { rooms } = this.#engine;
    return chats
      .flatMap(({ main, others }) =>
        others.flatMap(({ room, wasJoined }) => {
          const [from, to] = [rooms.get(room.id), rooms.get(main.room.id)];
          return from && to && !wasJoined ? { from, to } : [];
        }),
      )
      .filter(({ from, to }) => this.#takenOverBy.get(from.id) !== to.id);
  }

  /** The unread entries that are no news: invites, and the copies of whispers that the person has read. */
  #noNews(chats: readonly Chat[], threads: readonly Thread[]) {
    const isNew = (poolId: Id, id: Id) =>
      isUnread(this.#engine.pools.get(poolId)?.view() ?? {}, id);
    const invites = threads.flatMap((it) => it.invites.map(({ id }) => [it.poolId, id] as const));
    const copies = chats.flatMap(({ main: { room, copies }, threads }) =>
      threads
        .flatMap(({ poolId, messages }) => messages.filter(({ id }) => !isNew(poolId, id)))
        .flatMap((whisper) => copyOf(copies, whisper) ?? [])
        .map(({ copyId }) => [room.id, copyId] as const),
    );
    return [...invites, ...copies].filter(([poolId, id]) => isNew(poolId, id));
  }

  async #run(): Promise<void> {
    const { platform, session } = this.#engine;
    const threads = this.#list.threads();
    const chats = this.#list.chats(threads);
    for (const [poolId, id] of this.#noNews(chats, threads)) markRead(this.#engine, poolId, [id]);
    for (const { from, to } of this.#givenWay(chats)) {
      this.#takenOverBy.set(from.id, to.id);
      await takeOverSettings(this.#engine, from, to);
    }
    const mayAct = platform.deviceKind !== 'anchor' && !isTemporaryDevice(this.#engine);
    if (!mayAct || !session.online || platform.clock.nowMs() < this.#notBeforeMs) return;
    for (const chat of this.#list.chats()) {
      const isDue = chat.main.hasPartner ? this.#mayLeaveOthers(chat) : this.#nextStep(chat);
      const done = isDue && (await this.#list.whileOpen(chat.partner, (it) => this.#step(it)));
      if (!done || done.ok) continue;
      this.#notBeforeMs = platform.clock.nowMs() + CHAT_RETRY_MS;
      logOf(platform, 'chats').warn('A private chat is completed later.', done.error.code);
    }
  }

  #mayLeaveOthers({ others }: Chat): boolean {
    return others.some(
      ({ room, wasJoined }) =>
        room.isMember && !wasJoined && !room.view().entries.some(isTextOrFile),
    );
  }

  #nextStep({ main, threads, through, partner }: Chat) {
    if (through === undefined) return undefined;
    const theirs = newestInvite(threads, false);
    const isUsable = theirs && !this.#useless.has(theirs.id) && !this.#list.isBlocked(partner);
    const times = threads.flatMap(({ messages }) => messages.at(-1)?.timeMs ?? []);
    return nextStep({
      ownId: main.room.id,
      hasOpenInvite: main.hasOpenInvite,
      wasLeft: main.wasJoined,
      theirId: isUsable ? invitedPoolId(theirs) : undefined,
      invitedMs: newestInvite(threads, true)?.timeMs,
      writtenMs: Math.max(0, ...times),
    });
  }

  async #step(chat: OpenChat): Promise<ActionResult<unknown>> {
    const engine = this.#engine;
    const { main, threads, through } = chat;
    if (main.hasPartner) return leaveUnused(engine, chat);
    const [step, theirs] = [this.#nextStep(chat), newestInvite(threads, false)];
    if (step === 'invite') return this.#renew(chat);
    if (!step || !theirs || !through) return succeeded();
    const joined = await acceptChat(engine, through.room, theirs);
    if (joined?.ok !== false) this.#useless.add(theirs.id);
    this.#check.request();
    return joined ?? succeeded();
  }

  /** The partner may have used the invite while this device was away. */
  async #renew(chat: OpenChat): Promise<ActionResult<unknown>> {
    const read = await this.#engine.chains.refreshPool(chat.main.room.ref);
    const isDue = read === 'ok' && !chat.main.wasJoined && !chat.main.hasOpenInvite;
    return isDue ? invitePartner(this.#engine, chat) : succeeded();
  }
}
