// [CHAT-4] What a person has chosen for a pool that gives way also holds for the chat that replaces it.

import type { FeatureContext } from '../../engine/context.ts';
import type { Room } from '../../pool/room.ts';

/** The sections of shared values that are settings, and whose keys begin with a pool's id. */
const SECTIONS = ['list', 'notify', 'keep', 'ignored'];

/** A second call changes nothing, so it does not undo what the person has chosen since. */
export async function takeOverSettings({ swarm }: FeatureContext, from: Room, to: Room) {
  const { shared } = from.values;
  for (const section of SECTIONS) {
    for (const key of shared.keys(section).filter((it) => it.startsWith(from.id)))
      await shared.copy(section, key, key.replace(from.id, to.id));
  }
  // The settings of this device have no versions, so they are moved.
  const { [from.id]: limit, ...limits } = swarm.settings.current.askAboveBytesByPool;
  if (limit !== undefined)
    await swarm.settings.change({ askAboveBytesByPool: { [to.id]: limit, ...limits } });
  if (from.keeping.daysHere === 0) return;
  await to.keeping.setDaysHere(to.keeping.daysHere || from.keeping.daysHere);
  await from.keeping.setDaysHere(0);
}
