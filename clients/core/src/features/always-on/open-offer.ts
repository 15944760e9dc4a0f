// Offers this always-on device to everybody on its servers. The device joins the pools to which it is invited, and
// leaves such a pool when it is the last member.

import { ANCHOR_POOL, type Bytes, equalRefs, type ServerFrame } from '@rockpool/protocol';
import { failureFromRefusal } from '../../base/result.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { SignatureOf } from '../../engine/feature.ts';
import { hasDeviceKindChanged } from '../../identity/renew-device.ts';
import type { pools } from '../pools/api.ts';
import type { signIn } from '../sign-in/api.ts';
import type { AlwaysOnUpdate } from './always-on-update.ts';
import { ANCHOR_INVITES_PENDING_MAX } from './limits.ts';
import { anchorInviteInfo } from './server-anchor.ts';

interface Actions {
  readonly acceptInvite: SignatureOf<typeof signIn.actions.acceptInvite>;
  readonly endMembership: SignatureOf<typeof pools.actions.endMembership>;
}

export class PoolHostingOffer {
  readonly #engine: FeatureContext;
  readonly #actions: Actions;
  readonly #report: (update: AlwaysOnUpdate) => void;
  #pendingInvites = 0;
  /** The field has the servers' last answer to the offer: 'ok' or an error code. */
  #answer: string | undefined;

  constructor(engine: FeatureContext, actions: Actions, report: (update: AlwaysOnUpdate) => void) {
    this.#engine = engine;
    this.#actions = actions;
    this.#report = report;
  }

  /** Sends the offer, which is valid until the socket closes. A refused offer may be accepted later. */
  async offer(): Promise<void> {
    const { session } = this.#engine;
    // If this device's keys were not registered as those of an always-on device, it must get new keys first. It then
    // reconnects, and makes the offer on the new socket.
    if (hasDeviceKindChanged(this.#engine)) return;
    const refused = await session.sendOnce({ type: 'anchorOffer' });
    const answer = refused === 'offline' ? this.#answer : (refused?.code ?? 'ok');
    if (answer === this.#answer) return;
    this.#answer = answer;
    this.#report({
      event: 'offering',
      ...(refused && { refusal: failureFromRefusal(refused).error }),
    });
  }

  async onPush(frame: ServerFrame): Promise<void> {
    if (frame.type !== 'signal' || !equalRefs(frame.pool, ANCHOR_POOL)) return;
    if (this.#pendingInvites >= ANCHOR_INVITES_PENDING_MAX) return;
    this.#pendingInvites++;
    await this.#join(frame.body).finally(() => this.#pendingInvites--);
  }

  async #join(encrypted: Bytes): Promise<void> {
    const { platform, writer } = this.#engine;
    const account = this.#engine.account();
    const secret =
      account &&
      (await platform.keys.open(account.keys, encrypted, anchorInviteInfo(account.device)));
    if (secret === undefined) return;
    const before = this.#engine.view().pools.map(({ id }) => id);
    const joined = await this.#actions.acceptInvite(String.fromCharCode(...secret));
    if (!joined.ok) return this.#report({ event: 'notJoined', refusal: joined.error });
    // A pool that the person was already in is not recorded as kept for others, so this device never leaves it.
    if (before.includes(joined.value.poolId)) return;
    const { poolId: id } = joined.value;
    await writer.put(rowKeys.keptForOthers + id, Uint8Array.of(1));
    this.#report({
      event: 'keeping',
      pool: { id, name: this.#engine.openPools.get(id)?.view().name ?? '' },
    });
  }

  async leaveEmptyPools(): Promise<void> {
    const { platform, writer, session } = this.#engine;
    for (const { id, name, members } of this.#engine.view().pools) {
      const [only] = members;
      const key = rowKeys.keptForOthers + id;
      if (only === undefined || members.length > 1 || !session.online) continue;
      if ((await platform.store.get(key)) === undefined) continue;
      if (!(await this.#actions.endMembership(id, only.userId)).ok) continue;
      await writer.put(key, undefined);
      this.#report({ event: 'abandoned', pool: { id, name } });
    }
  }
}
