// [CHAT-9] [CHAT-13] Decides which invites this device accepts without asking the person.

import { USER_POOLS_MAX } from '@rockpool/protocol/limits';
import { type ActionResult, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { isTemporaryDevice } from '../../identity/temporary-device.ts';
import type { Id } from '../../view/entries.ts';
import type { ChatList } from './chat-list.ts';
import { type Invite, isFresh } from './invites.ts';
import { AUTO_JOIN_POOLS_PERCENT, CHAT_POOLS_MAX } from './limits.ts';
import { acceptWhisperedInvite } from './membership.ts';

export class Joiner {
  readonly #engine: FeatureContext;
  readonly #list: ChatList;
  /** Has the whisper ids of invites that need no retry: this device has used them, or the servers have refused them. */
  readonly #tried = new Set<Id>();

  constructor(engine: FeatureContext, list: ChatList) {
    this.#engine = engine;
    this.#list = list;
  }

  get mayAct(): boolean {
    return this.#engine.platform.deviceKind !== 'anchor' && !isTemporaryDevice(this.#engine);
  }

  mayTry({ whisper, other }: Invite): boolean {
    return !this.#tried.has(whisper.id) && !this.#list.isBlocked(other);
  }

  isDue(invite: Invite): boolean {
    const { kind, isRequest, other, sharedId } = invite;
    if (kind === 'released' || isRequest || !this.#list.isUnanswered(invite)) return false;
    if (!isFresh(invite, this.#engine.session.nowMs())) return false;
    if (!this.mayAct || !this.mayTry(invite)) return false;
    const chat = kind === 'chat' ? this.#list.with(other) : undefined;
    if (chat)
      return 1 + chat.others.filter(({ openPool }) => openPool.isMember).length < CHAT_POOLS_MAX;
    if (this.#engine.platform.joinsOnRequest) return false;
    const shared = this.#list.pool(sharedId);
    // If the person uses an alias in the shared pool, the inviter may know only that, and joining would reveal their
    // usual name.
    if (!shared?.openPool.isMember || !shared.has(other) || shared.hasAlias) return false;
    const { firstSync, restore } = this.#engine.view().me ?? {};
    const mayLackBlocks =
      !!firstSync?.deviceIds.length ||
      (restore?.isOn && (restore.isLocked || restore.state === 'checking'));
    return !mayLackBlocks && this.#hasSpace;
  }

  get #hasSpace(): boolean {
    const { pools } = this.#engine;
    const count = [...pools.values()].filter((it) => it.isMember && !it.isOwn).length;
    return 100 * count < AUTO_JOIN_POOLS_PERCENT * USER_POOLS_MAX;
  }

  async follow(invite: Invite): Promise<ActionResult<unknown>> {
    const joined = (await acceptWhisperedInvite(this.#engine, invite)) ?? succeeded();
    if (joined.ok || joined.error.code === 'CHAIN_QUOTA') this.#tried.add(invite.whisper.id);
    this.#engine.changed();
    return joined;
  }
}
