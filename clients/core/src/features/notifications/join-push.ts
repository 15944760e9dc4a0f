// [PUSH-12] While the person has an open invite, leaves a push with a node, which sends it to this device when somebody
// joins. The newcomer cannot send it, because they learn the push subscriptions only from members, who may be offline.

import { peekPoolStatement, toHex } from '@rockpool/protocol';
import { JOIN_HOLD_MAX_MS } from '@rockpool/protocol/push';
import { logOf } from '../../base/log.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { NotifyClient } from './notify-client.ts';
import { isChat, pushToSelf } from './push-bodies.ts';
import { type NotifiedPool, notifyLevelOf } from './push-records.ts';

export class JoinPush {
  readonly #client: NotifyClient;
  readonly #pool: NotifiedPool;
  /** The array has all inputs of the last uploaded push. */
  #uploadedFor: readonly unknown[] = [];
  #hasInvite = false;

  constructor(client: NotifyClient, pool: NotifiedPool) {
    this.#client = client;
    this.#pool = pool;
  }

  get isUploaded(): boolean {
    return this.#hasInvite && !isChat(this.#pool.openPool);
  }

  /**
   * A node forgets the push when it stops, so the push is uploaded again on each new connection, and whenever the
   * invites or the notification level change.
   */
  update(): void {
    const { openPool, records } = this.#pool;
    const { session, platform } = openPool.deps;
    const record = records.of(openPool.deviceId);
    if (record?.target === undefined || !session.online) return;
    const basis = [openPool.members.openInvites(session.nowMs()), session.hello, record];
    if (basis.every((part, at) => part === this.#uploadedFor[at])) return;
    this.#uploadedFor = basis;
    logOf(platform, 'notifications').spawn(this.#upload(), 'No push was left for a join.');
  }

  async #upload(): Promise<void> {
    const { openPool } = this.#pool;
    const lastsMs = Math.min(Math.floor(ownInvitesLastMs(openPool)), JOIN_HOLD_MAX_MS);
    const hadInvite = this.#hasInvite;
    this.#hasInvite = lastsMs > 0;
    if (!(this.#hasInvite || hadInvite) || isChat(openPool)) return;
    // A push with a `holdMs` of 0 cancels the previous push.
    const holdMs = notifyLevelOf(openPool) === 'none' ? 0 : lastsMs;
    const keys = await this.#client.serverKeys();
    if (keys !== undefined && keys.holder === undefined) return;
    const push = await pushToSelf(this.#pool, 'join');
    if (push === undefined) return;
    const pushes = [{ ...push, holdMs, until: 'join' as const }];
    if (!keys || !(await this.#client.post(openPool.ref, { pushes }, keys)))
      throw new Error('no node has taken it');
  }
}

/** Returns the time until the last of this person's open invites expires. */
function ownInvitesLastMs({ deps, ref, members, userId }: OpenPool): number {
  const nowMs = deps.session.nowMs();
  const open = new Map(members.openInvites(nowMs).map(({ id, expiryMs }) => [id, expiryMs]));
  let lastMs = 0;
  for (const { envelope } of open.size > 0
    ? (deps.chains.pool(ref)?.entries.toReversed() ?? [])
    : []) {
    const chainEntry = peekPoolStatement(envelope);
    if (!chainEntry.ok) continue;
    const id = toHex(chainEntry.value.hash);
    if (toHex(chainEntry.value.author.user[1]) === userId)
      lastMs = Math.max(lastMs, (open.get(id) ?? nowMs) - nowMs);
    if (open.delete(id) && open.size === 0) break;
  }
  return lastMs;
}
