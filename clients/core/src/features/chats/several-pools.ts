// [CHAT-12] If both people start a chat, it has several pools, and the main one replaces the others. Copies the
// person's settings from the replaced pools to the main pool, and applies its message retention time to them.

import type { FeatureContext } from '../../engine/context.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { DAY_MS } from '../../pool/rules/rules.ts';
import type { Id } from '../../view/entries.ts';
import type { Chat } from './chat-list.ts';
import { copyAlias } from './membership.ts';
import { PoolChats } from './pool-chats.ts';

/** These sections of the shared values are settings whose keys begin with a pool's id. */
const SECTIONS = ['list', 'notify', 'keep', 'ignored'];

export class ChatPoolAligner {
  readonly #engine: FeatureContext;
  /** Maps the id of a replaced pool to the pool that has received its settings in this run. */
  readonly #takenOverBy = new Map<Id, Id>();

  constructor(engine: FeatureContext) {
    this.#engine = engine;
  }

  async align({ main, others }: Chat): Promise<void> {
    const { openPools } = this.#engine;
    for (const { openPool, wasJoined } of others) {
      const [from, to] = [openPools.get(openPool.id), openPools.get(main.openPool.id)];
      if (from === undefined || (wasJoined && !from.isMember)) continue;
      if (from.isOwner) await shortenRetention(from, main.openPool.view().rules?.keptDays ?? 0);
      if (to === undefined) continue;
      if (main instanceof PoolChats) await copyRetention(from, main);
      if (this.#takenOverBy.get(from.id) !== to.id) {
        this.#takenOverBy.set(from.id, to.id);
        this.#takenOverBy.delete(to.id);
        await copyPoolSettings(this.#engine, from, to);
      }
      const days = from.isMember ? to.keeping.daysHere : 0;
      if (from.keeping.daysHere !== days) await from.keeping.setDaysHere(days);
    }
  }
}

/**
 * Copies the replaced pool's retention time to the main pool, but only if nobody has chosen one there and no message
 * there would be erased at once.
 */
async function copyRetention(from: OpenPool, { openPool, isOpen, hasChosenTimeLimit }: PoolChats) {
  const { keptDays } = from.rules.current;
  const isYoung =
    openPool.deps.session.nowMs() < (openPool.view().createdMs ?? 0) + keptDays * DAY_MS;
  if (isYoung && isOpen && openPool.isOwner && !hasChosenTimeLimit)
    await shortenRetention(openPool, keptDays);
}

/** Never lengthens the retention time, so that two devices with different values cannot keep undoing each other. */
async function shortenRetention(openPool: OpenPool, days: number): Promise<void> {
  if (days > 0 && days < (openPool.rules.current.keptDays || Infinity) && !openPool.isSendingPaused)
    await openPool.writeSecond('setting', { v: 1, key: 'keptDays', value: `${days}` });
}

/** Copies the person's settings to the main pool. Calling it again does not undo changes that they have made since. */
async function copyPoolSettings({ swarm }: FeatureContext, from: OpenPool, to: OpenPool) {
  const { shared } = from.values;
  for (const section of SECTIONS) {
    for (const key of shared.keys(section).filter((it) => it.startsWith(from.id)))
      await shared.copy(section, key, key.replace(from.id, to.id));
  }
  // Settings local to this device have no versions, so they are moved rather than copied.
  const { [from.id]: limit, ...limits } = swarm.settings.current.askAboveBytesByPool;
  if (limit !== undefined)
    await swarm.settings.change({ askAboveBytesByPool: { [to.id]: limit, ...limits } });
  if (from.keeping.daysHere > 0 && to.keeping.daysHere === 0)
    await to.keeping.setDaysHere(from.keeping.daysHere);
  const hasWritten = to
    .view()
    .entries.some((it) => it.mine && it.kind !== 'joined' && it.kind !== 'setting');
  if (from.isOwner && !hasWritten) await copyAlias(from, to);
}
