// [CHAT-12] What a person has chosen for a pool that gives way also holds for the chat, and the chat's time limits for that pool.

import type { FeatureContext } from '../../engine/context.ts';
import type { Room } from '../../pool/room.ts';
import { DAY_MS } from '../../pool/rules/rules.ts';
import type { Id } from '../../view/entries.ts';
import type { Chat } from './chat-list.ts';
import { ChatRoom } from './chat-room.ts';
import { takeOverAlias } from './membership.ts';

/** The sections of shared values that are settings, and whose keys begin with a pool's id. */
const SECTIONS = ['list', 'notify', 'keep', 'ignored'];

export class SeveralPools {
  readonly #engine: FeatureContext;
  /** By the id of a pool that has given way: the pool that has got its settings since the start. */
  readonly #takenOverBy = new Map<Id, Id>();

  constructor(engine: FeatureContext) {
    this.#engine = engine;
  }

  async align({ main, others }: Chat): Promise<void> {
    const { rooms } = this.#engine;
    for (const { room, wasJoined } of others) {
      const [from, to] = [rooms.get(room.id), rooms.get(main.room.id)];
      if (from === undefined || (wasJoined && !from.isMember)) continue;
      if (from.isOwner) await shortenTo(from, main.room.view().rules?.keptDays ?? 0);
      if (to === undefined) continue;
      if (main instanceof ChatRoom) await takeOverTimeLimit(from, main);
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

/** Only if nobody has chosen one for the chat, and nothing there is old enough to be erased by it. */
async function takeOverTimeLimit(from: Room, { room, isOpen, hasChosenTimeLimit }: ChatRoom) {
  const { keptDays } = from.rules.current;
  const isYoung = room.deps.session.nowMs() < (room.view().createdMs ?? 0) + keptDays * DAY_MS;
  if (isYoung && isOpen && room.isOwner && !hasChosenTimeLimit) await shortenTo(room, keptDays);
}

/** It never lengthens, so two devices that know different limits do not keep correcting each other. */
async function shortenTo(room: Room, days: number): Promise<void> {
  if (days > 0 && days < (room.rules.current.keptDays || Infinity) && !room.isSendingPaused)
    await room.writeSecond('setting', { v: 1, key: 'keptDays', value: `${days}` });
}

/** A second call changes nothing, so it does not undo what the person has chosen since. */
async function takeOverSettings({ swarm }: FeatureContext, from: Room, to: Room) {
  const { shared } = from.values;
  for (const section of SECTIONS) {
    for (const key of shared.keys(section).filter((it) => it.startsWith(from.id)))
      await shared.copy(section, key, key.replace(from.id, to.id));
  }
  // The settings of this device have no versions, so they are moved.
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
