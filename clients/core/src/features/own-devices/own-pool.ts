// Copies that a person keeps in "My devices".

import { MESSAGE_TEXT_BYTES_MAX, utf8 } from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { failed, succeeded } from '../../base/result.ts';
import { cleanLines } from '../../base/text/clean-text.ts';
import type { EngineContext } from '../../engine/context.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import type { Id } from '../../view/entries.ts';
import { offerFile, openFile } from '../files/offer-file.ts';
import { say } from './texts.ts';

/** The copy stays when the original is retracted, or the person leaves its pool. */
export async function saveEntry(
  engine: EngineContext,
  room: PoolRoom,
  entryId: Id,
): Promise<ActionResult<{ readonly entryId: Id }>> {
  const own = ownRoom(engine);
  const { entry } = await room.message(entryId);
  if (own === undefined) return failed('DEVICE_BORROWED');
  if (entry?.kind === 'text') {
    const source = `${entry.author.name} in ${room.view().name}`;
    return succeeded({ entryId: await quote(own, source, entry.text) });
  }
  const opened = await openFile(engine, room, entryId);
  return opened.ok ? offerFile(engine, own, { source: opened.value, once: true }) : opened;
}

/** Keeps a draft that another device has replaced without knowing it. */
export async function saveDraft(
  engine: EngineContext,
  room: PoolRoom,
  draft: string,
): Promise<void> {
  const own = ownRoom(engine);
  if (own === undefined) return;
  await quote(own, `Not sent in ${room.view().name}`, draft);
  engine.notify('info', say('newerDraft'));
}

function ownRoom({ rooms }: EngineContext): PoolRoom | undefined {
  return [...rooms.values()].find(({ isOwn }) => isOwn);
}

/** Returns the id of the new entry. */
function quote(own: PoolRoom, source: string, text: string): Promise<Id> {
  const quoted = cleanLines(`${source}:\n${text}`);
  const fits = utf8(quoted).length <= MESSAGE_TEXT_BYTES_MAX;
  return own.write('text', { v: 1, text: fits ? quoted : text });
}
