// Does the background work of private chats: accepts invites, sends missing invites, and keeps the settings consistent
// if a chat has more than one pool.

import type { SerialQueue } from '@rockpool/async/serial-queue';
import { PERSONAL_INVITE_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import { logOf } from '../../base/log.ts';
import { type ActionResult, succeeded } from '../../base/result.ts';
import type { Scope } from '../../base/scope.ts';
import { Soon } from '../../base/soon.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { isUnread } from '../../pool/unread/is-unread.ts';
import type { Id } from '../../view/entries.ts';
import { nextStep } from './by-whisper/next-step.ts';
import { copiesOfRead } from './by-whisper/whispered.ts';
import type { Chat, ChatList, OpenChat } from './chat-list.ts';
import type { ChatPool } from './chat-pool.ts';
import type { Invite } from './invites.ts';
import { Joiner } from './joiner.ts';
import {
  CHAT_CHECK_DELAY_MS,
  CHAT_INVITE_PAUSE_MS,
  CHAT_INVITE_WAIT_MS,
  CHAT_RETRY_MS,
} from './limits.ts';
import {
  exposedInviteId,
  isInvited,
  leaveUnused,
  replaceInvite,
  unusedPoolsOf,
  whisperInvite,
} from './membership.ts';
import { ChatPoolAligner } from './several-pools.ts';

/** Marks the entries as read. A sleeping pool is woken only if one of the entries is unread there. */
export function markRead(engine: FeatureContext, poolId: Id, entryIds: readonly Id[]): void {
  const { openPools, pools, sleep, platform } = engine;
  openPools.get(poolId)?.unread.markShown(entryIds);
  if (!entryIds.some((id) => isUnread(pools.get(poolId)?.summary?.view ?? {}, id))) return;
  const marked = sleep.wake(poolId).then((openPool) => openPool?.unread.markShown(entryIds));
  logOf(platform, 'chats').spawn(marked, 'Messages were not marked as read.');
}

export class ChatMaintenance {
  readonly #engine: FeatureContext;
  readonly #scope: Scope;
  readonly #list: ChatList;
  readonly #joiner: Joiner;
  readonly #poolAligner: ChatPoolAligner;
  readonly #check: Soon;
  /** These people and pools are skipped for a while: people after a failed attempt, pools after a new invite. */
  readonly #paused = new Set<Id>();

  constructor(engine: FeatureContext, scope: Scope, list: ChatList, queue: SerialQueue) {
    this.#engine = engine;
    this.#scope = scope;
    this.#list = list;
    this.#joiner = new Joiner(engine, list);
    this.#poolAligner = new ChatPoolAligner(engine);
    const log = logOf(engine.platform, 'chats');
    this.#check = new Soon(scope, CHAT_CHECK_DELAY_MS, () =>
      log.spawn(
        queue.run(() => this.#run()),
        'A private chat could not be completed.',
      ),
    );
  }

  /** Call this method whenever the chats or the invites may have changed. */
  onChanged(chats: readonly Chat[], invites: readonly Invite[]): void {
    const replaced = chats.flatMap(({ main, others }) => (main.openPool.summary ? [] : others));
    for (const { openPool } of replaced)
      if (openPool.isMember && openPool.summary) this.#engine.sleep.outdate(openPool.id);
    const mayHaveWork =
      replaced.length > 0 ||
      chats.some(({ main, others }) =>
        [main, ...others].some((it) => it.openPool.isMember && !it.hasPartner),
      ) ||
      invites.some((it) => this.#list.isUnanswered(it) || exposedInviteId(this.#engine, it)) ||
      this.#redundantUnreadEntries(chats, invites).length > 0;
    if (mayHaveWork) this.#check.request();
  }

  /**
   * [CHAT-13] Returns whether an invite to a pool must be shown to the person, because this device will not accept it
   * automatically.
   */
  isLeftToPerson(invite: Invite): boolean {
    if (invite.kind !== 'pool' || this.#list.isBlocked(invite.other)) return false;
    return this.#list.isUnanswered(invite) && !this.#joiner.isDue(invite);
  }

  /** Returns the unread entries that tell the person nothing new: invites, and copies of whispers that the person has read. */
  #redundantUnreadEntries(chats: readonly Chat[], invites: readonly Invite[]) {
    const isNew = (poolId: Id, id: Id) =>
      isUnread(this.#engine.pools.get(poolId)?.view() ?? {}, id);
    const unseen = invites
      .filter((it) => it.kind !== 'pool' || !this.#list.isUnanswered(it))
      .map(({ sharedId, whisper }) => [sharedId, whisper.id] as const);
    const copies = chats.flatMap((chat) => copiesOfRead(chat, isNew));
    return [...unseen, ...copies].filter(([poolId, id]) => isNew(poolId, id));
  }

  async #run(): Promise<void> {
    const [engine, list, joiner] = [this.#engine, this.#list, this.#joiner];
    const [chats, invites] = [list.chats(), list.invites()];
    for (const [poolId, id] of this.#redundantUnreadEntries(chats, invites))
      markRead(engine, poolId, [id]);
    for (const chat of chats) await this.#poolAligner.align(chat);
    if (!joiner.mayAct || !engine.session.online) return;
    if (!engine.hasCaughtUp) return this.#check.request();
    for (const invite of invites.toReversed()) {
      const isLike = (it: Invite) => it.poolId === invite.poolId && it.other === invite.other;
      const id = exposedInviteId(engine, invite);
      if (id)
        await this.#try(invite.other, () =>
          replaceInvite(engine, invite, id, invites.findLast(isLike) === invite),
        );
      if (joiner.isDue(invite)) await this.#try(invite.other, () => joiner.follow(invite));
    }
    for (const chat of list.chats()) {
      const step = this.#stepFor(chat);
      if (step) await this.#try(chat.partner, () => list.whileOpen(chat.partner, step));
    }
  }

  async #try(person: Id, run: () => Promise<ActionResult<unknown> | undefined>): Promise<void> {
    const done = this.#paused.has(person) || this.#scope.isClosed ? undefined : await run();
    if (done === undefined || done.ok) return;
    this.#pause(person, CHAT_RETRY_MS);
    logOf(this.#engine.platform, 'chats').warn('An invite is completed later.', done.error.code);
  }

  #pause(id: Id, forMs: number): void {
    this.#paused.add(id);
    this.#scope.after(forMs, () => {
      this.#paused.delete(id);
      this.#check.request();
    });
  }

  #stepFor(chat: Chat): ((chat: OpenChat) => Promise<ActionResult<unknown>>) | undefined {
    const uninvited = [chat.main, ...chat.others].find((it) => this.#lacksInvite(chat, it));
    if (uninvited) return (it) => this.#invite(it, uninvited.openPool.id);
    if (unusedPoolsOf(chat).length > 0) return (it) => leaveUnused(this.#engine, it);
    const step = nextStep(chat, (it) => this.#joiner.mayTry(it));
    return step && (() => this.#joiner.follow(step));
  }

  /** [CHAT-8] Returns whether a message waits in the pool for a partner whom this device should invite (again). */
  #lacksInvite(chat: Chat, pool: ChatPool): boolean {
    const { waiting, openPool } = pool;
    const nowMs = this.#engine.session.nowMs();
    if (!waiting || nowMs > waiting.timeMs + PERSONAL_INVITE_LIFE_MAX_MS || !openPool.isMember)
      return false;
    if (!chat.through || this.#paused.has(openPool.id) || this.#list.isBlocked(chat.partner))
      return false;
    if (!pool.hasOpenInvite) return true;
    // The chain has an open invite, but its whisper may never have been written, or may have expired. The person's
    // other devices cannot tell that from a whisper still on its way, so at first only the message's device sends a new
    // one. Later any device may, because that device may be lost or have new keys after a sign-in.
    const isInCharge = waiting.isFromHere || nowMs > waiting.timeMs + CHAT_INVITE_WAIT_MS;
    const partner = chat.through.openPool.view().members.find((it) => it.userId === chat.partner);
    return isInCharge && !!partner?.devices.length && !isInvited(this.#engine, chat, pool);
  }

  async #invite(chat: OpenChat, poolId: Id): Promise<ActionResult<unknown>> {
    const engine = this.#engine;
    const [openPool, shared] = [engine.openPools.get(poolId), chat.through?.openPool];
    if (openPool === undefined || shared === undefined) return succeeded();
    const [seq] = openPool.head;
    const [read] = await Promise.all([
      engine.chains.refreshPool(openPool.ref),
      shared.allEntries(),
    ]);
    // The need for an invite is checked again, because the partner may have joined while this device was offline, and
    // the shared pool may not have been read before.
    const [now, pool] = [this.#list.with(chat.partner), this.#list.pool(poolId)];
    const isDue = now && pool && !isInvited(engine, now, pool);
    if (read !== 'ok' || openPool.head[0] !== seq || !isDue) return succeeded();
    const invited = await whisperInvite(engine, 'chat', { openPool, shared, userId: chat.partner });
    if (openPool.head[0] !== seq) this.#pause(poolId, CHAT_INVITE_PAUSE_MS);
    return invited;
  }
}
