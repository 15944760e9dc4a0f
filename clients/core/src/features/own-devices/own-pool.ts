// A draft that would be lost is kept in "My devices".

import type { EngineContext } from '../../engine/context.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import { withSource } from '../../pool/write-message.ts';
import { say } from './texts.ts';

/** Keeps a draft that another device has replaced without knowing it. */
export async function saveDraft(
  engine: EngineContext,
  room: PoolRoom,
  draft: string,
): Promise<void> {
  const own = [...engine.rooms.values()].find(({ isOwn }) => isOwn);
  if (own === undefined) return;
  await own.write('text', { v: 1, text: withSource(`Not sent in ${room.view().name}`, draft) });
  engine.notify('info', say('newerDraft'));
}
