// Encodes a link to a shared folder's file in a URL, and in a message. The message is plain text, so the command line
// shows it too.

import type { Id } from '@rockpool/client-core';
import { type Place, pathOf, placeOf } from '../../platform/place/place.ts';

const POSTED = /^📄 (.+)\nhttps?:\/\/[^/\s]+\/(#\/pools\/\w+\?dialog=shared-folders\/\w+\/\w+)$/u;

export function folderDialog(folder: Id, link?: string): string {
  return ['shared-folders', folder, link].filter(Boolean).join('/');
}

export function linkInDialog(dialog: string | undefined): string | undefined {
  return dialog?.split('/')[2];
}

/**
 * `@` is removed from the file's name. Another member chose the name, and could otherwise make this person's message
 * @mention somebody.
 */
export function postedText(name: string, origin: string, place: Place): string {
  return `📄 ${name.replace(/[@\s]+/gu, ' ').trim() || '…'}\n${origin}${pathOf(place)}`;
}

/** The origin is ignored, because members may reach one cluster under several names. */
export function parsePostedText(
  text: string,
): { readonly name: string; readonly place: Place } | undefined {
  const [, name, hash] = POSTED.exec(text) ?? [];
  return name && hash ? { name, place: placeOf(hash) } : undefined;
}
