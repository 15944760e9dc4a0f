// Finishes chats in the background: joins the partner's pool if both have started one, and renews an invite that has expired.

import { logOf } from '../../base/log.ts';
import { type ActionResult, succeeded } from '../../base/result.ts';
import { Soon } from '../../base/soon.ts';
import type { Turns } from '../../base/turns.ts';
import type { EngineContext } from '../../engine/context.ts';
import { isTemporaryDevice } from '../../identity/temporary-device.ts';
import { isUnread } from '../../pool/unread/is-unread.ts';
import type { Id } from '../../view/entries.ts';
import type { Chat, ChatList } from './chat-list.ts';
import { CHAT_CHECK_DELAY_MS, CHAT_RETRY_MS } from './limits.ts';
import { acceptChat, invitedPoolId, invitePartner, leaveUnused } from './membership.ts';
import { nextStep } from './next-step.ts';
import { newestInvite } from './threads.ts';

export class FollowUp {
  readonly #engine: EngineContext;
  readonly #list: ChatList;
  readonly #check: Soon;
  /** The ids of the whispers whose invites this device has already used or found invalid. They are not tried again. */
  readonly #useless = new Set<Id>();
  #notBeforeMs = 0;

  constructor(engine: EngineContext, list: ChatList, turns: Turns) {
    this.#engine = engine;
    this.#list = list;
    const log = logOf(engine.platform, 'chats');
    this.#check = new Soon(engine.platform.clock, CHAT_CHECK_DELAY_MS, () =>
      log.spawn(
        turns.run(() => this.#run()),
        'A private chat could not be completed.',
      ),
    );
  }

  stop(): void {
    this.#check.stop();
  }

  /** To be called with the chats whenever they may have changed. */
  onChanged(chats: readonly Chat[]): void {
    const isUnfinished = ({ main, others, threads }: Chat) =>
      !main.hasPartner ||
      others.some(({ room, wasJoined }) => room.isMember && !wasJoined) ||
      threads.some(({ poolId, invites }) => {
        const unread = this.#engine.rooms.get(poolId)?.unread.view() ?? {};
        return invites.some(({ id }) => isUnread(unread, id));
      });
    if (chats.some(isUnfinished)) this.#check.request();
  }

  async #run(): Promise<void> {
    const { platform, session, rooms } = this.#engine;
    // A chat does not show its invites, so the person cannot read them.
    for (const { poolId, invites } of this.#list.chats().flatMap((it) => it.threads))
      rooms.get(poolId)?.unread.markShown(invites.map(({ id }) => id));
    const mayAct = platform.deviceKind !== 'anchor' && !isTemporaryDevice(this.#engine);
    if (!mayAct || !session.online || platform.clock.nowMs() < this.#notBeforeMs) return;
    for (const chat of this.#list.chats()) {
      const done = await this.#step(chat);
      if (done.ok) continue;
      this.#notBeforeMs = platform.clock.nowMs() + CHAT_RETRY_MS;
      logOf(platform, 'chats').warn('A private chat is completed later.', done.error.code);
    }
  }

  async #step(chat: Chat): Promise<ActionResult<unknown>> {
    const engine = this.#engine;
    const { main, threads, through, partner } = chat;
    if (main.hasPartner) return leaveUnused(engine, chat);
    if (through === undefined) return succeeded();
    const theirs = newestInvite(threads, false);
    const isUsable = theirs && !this.#useless.has(theirs.id) && !this.#list.isBlocked(partner);
    const times = threads.flatMap(({ messages }) => messages.at(-1)?.timeMs ?? []);
    const step = nextStep({
      ownId: main.room.id,
      hasOpenInvite: main.hasOpenInvite,
      wasLeft: main.wasJoined,
      theirId: isUsable ? invitedPoolId(theirs) : undefined,
      invitedMs: newestInvite(threads, true)?.timeMs,
      writtenMs: Math.max(0, ...times),
    });
    if (step === 'invite') return this.#renew(chat);
    if (step === undefined || theirs === undefined) return succeeded();
    const joined = await acceptChat(engine, through.room, theirs);
    if (joined?.ok !== false) this.#useless.add(theirs.id);
    this.#check.request();
    return joined ?? succeeded();
  }

  /** The partner may have used the invite while this device was away. */
  async #renew(chat: Chat): Promise<ActionResult<unknown>> {
    const read = await this.#engine.chains.refreshPool(chat.main.room.ref);
    const isDue = read === 'ok' && !chat.main.wasJoined && !chat.main.hasOpenInvite;
    return isDue ? invitePartner(this.#engine, chat) : succeeded();
  }
}
