// A draft that would be lost is kept in "My devices".

import type { FeatureContext } from '../../engine/context.ts';
import type { Room } from '../../pool/room.ts';
import { withSource } from '../../pool/write-message.ts';
import { say } from './texts.ts';

/** Keeps a draft that another device has replaced without knowing it. */
export async function saveDraft(engine: FeatureContext, room: Room, draft: string): Promise<void> {
  const own = [...engine.rooms.values()].find(({ isOwn }) => isOwn);
  if (own === undefined) return;
  await own.write('text', { v: 1, text: withSource(`Not sent in ${room.view().name}`, draft) });
  engine.notify('info', say('newerDraft'));
}
