// The actions whose results a person's devices share.

import { MESSAGE_TEXT_BYTES_MAX, utf8 } from '@rockpool/protocol';
import { failed, succeeded } from '../../base/result.ts';
import { cleanLines } from '../../base/text/clean-text.ts';
import type { Core } from '../../core.ts';
import type { PoolRoom } from '../../pool/pool-room.ts';
import { ENTRY_ID_BYTES_MAX } from '../../pool/pool-values.ts';
import type { ActionResult, Id } from '../../view/client.ts';
import { offerFile, openFile } from '../files/offer-file.ts';
import { isPicture } from '../messages/messages.ts';

export async function shareDraft(
  room: PoolRoom,
  text: string,
  replyTo?: Id,
): Promise<ActionResult> {
  const draft = cleanLines(text);
  if (
    utf8(draft).length > MESSAGE_TEXT_BYTES_MAX ||
    utf8(replyTo ?? '').length > ENTRY_ID_BYTES_MAX
  ) {
    return failed('PROTOCOL_TOO_LARGE');
  }
  const { draft: before = '', draftReplyTo } = room.view();
  const isChanged = draft !== before || (draft !== '' && replyTo !== draftReplyTo);
  if (isChanged) await room.values.setDraft(draft, replyTo);
  return succeeded();
}

/** The copy stays when the original is retracted, or the person leaves its pool. */
export async function saveEntry(
  core: Core,
  room: PoolRoom,
  entryId: Id,
): Promise<ActionResult<{ readonly entryId: Id }>> {
  const own = ownRoom(core);
  const { entry } = await room.message(entryId);
  if (own === undefined) return failed('DEVICE_BORROWED');
  if (entry?.kind === 'text') {
    const source = `${entry.author.name} in ${room.view().name}`;
    return succeeded({ entryId: await quote(own, source, entry.text) });
  }
  const opened = await openFile(core, room, entryId);
  return opened.ok ? offerFile(core, own, { source: opened.value, once: true }) : opened;
}

/** Keeps a draft that another device has replaced without knowing it. */
export async function saveDraft(core: Core, room: PoolRoom, draft: string): Promise<void> {
  const own = ownRoom(core);
  if (own === undefined) return;
  await quote(own, `Not sent in ${room.view().name}`, draft);
  core.notify('info', 'Another device had a newer draft. The one from here is in “My devices”.');
}

function ownRoom({ rooms }: Core): PoolRoom | undefined {
  return [...rooms.values()].find(({ isOwn }) => isOwn);
}

/** Returns the id of the new entry. */
function quote(own: PoolRoom, source: string, text: string): Promise<Id> {
  const quoted = cleanLines(`${source}:\n${text}`);
  const fits = utf8(quoted).length <= MESSAGE_TEXT_BYTES_MAX;
  return own.write('text', { v: 1, text: fits ? quoted : text });
}

export async function setPicture(core: Core, image: Uint8Array | undefined): Promise<ActionResult> {
  if (image !== undefined && !isPicture(image)) return failed('PICTURE_REFUSED');
  if (core.account() === undefined) return failed('AUTH_REQUIRED');
  await core.names.setPicture(image ?? new Uint8Array(0));
  return succeeded();
}
