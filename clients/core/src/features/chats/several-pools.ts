// [CHAT-12] Keeps the several pools of one chat consistent. The person's settings for a replaced pool carry over to the
// chat, and the chat's time limits apply to the replaced pool.

import type { FeatureContext } from '../../engine/context.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { DAY_MS } from '../../pool/rules/rules.ts';
import type { Id } from '../../view/entries.ts';
import type { Chat } from './chat-list.ts';
import { takeOverAlias } from './membership.ts';
import { PoolChats } from './pool-chats.ts';

/** These sections of the shared values are settings whose keys begin with a pool's id. */
const SECTIONS = ['list', 'notify', 'keep', 'ignored'];

export class SeveralPools {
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
      if (from.isOwner) await shortenTo(from, main.openPool.view().rules?.keptDays ?? 0);
      if (to === undefined) continue;
      if (main instanceof PoolChats) await takeOverTimeLimit(from, main);
      if (this.#takenOverBy.get(from.id) !== to.id) {
        this.#takenOverBy.set(from.id, to.id);
        this.#takenOverBy.delete(to.id);
        await takeOverSettings(this.#engine, from, to);
      }
      const days = from.isMember ? to.keeping.daysHere : 0;
      if (from.keeping.daysHere !== days) await from.keeping.setDaysHere(days);
    }
  }
}

/**
 * Copies the replaced pool's time limit to the chat, but only if nobody has chosen a limit for the chat and nothing in
 * the chat is old enough to be erased.
 */
async function takeOverTimeLimit(
  from: OpenPool,
  { openPool, isOpen, hasChosenTimeLimit }: PoolChats,
) {
  const { keptDays } = from.rules.current;
  const isYoung =
    openPool.deps.session.nowMs() < (openPool.view().createdMs ?? 0) + keptDays * DAY_MS;
  if (isYoung && isOpen && openPool.isOwner && !hasChosenTimeLimit)
    await shortenTo(openPool, keptDays);
}

/** The time limit is only ever shortened, so that two devices that know different limits do not keep correcting each other. */
async function shortenTo(openPool: OpenPool, days: number): Promise<void> {
  if (days > 0 && days < (openPool.rules.current.keptDays || Infinity) && !openPool.isSendingPaused)
    await openPool.writeSecond('setting', { v: 1, key: 'keptDays', value: `${days}` });
}

/** A second call changes nothing, so it does not undo what the person has chosen since the first call. */
async function takeOverSettings({ swarm }: FeatureContext, from: OpenPool, to: OpenPool) {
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
  if (from.isOwner && !hasWritten) await takeOverAlias(from, to);
}
