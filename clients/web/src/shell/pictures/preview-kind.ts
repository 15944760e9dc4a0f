// How a file can be shown in the page. Browsers and systems often name no media type, so the name counts too.

import type { FileEntry } from '@rockpool/client-core';

export type PreviewKind = 'image' | 'video' | 'audio' | 'pdf' | 'text';

/** Images and PDFs are read into memory, so their size is limited. */
const IMAGE_BYTES_MAX = 50_000_000;
const PDF_BYTES_MAX = 200_000_000;

/** No type here can run scripts or name other addresses, as SVG and playlists can. */
const TYPES: readonly (readonly [mediaType: string, endings: string, otherTypes?: RegExp])[] = [
  ['image/jpeg', 'jpg jpeg'],
  ['image/png', 'png'],
  ['image/gif', 'gif'],
  ['image/webp', 'webp'],
  ['image/avif', 'avif'],
  ['image/heic', 'heic heif', /^image\/hei[cf]/],
  ['video/mp4', 'mp4 m4v mov', /^video\/(quicktime|x-m4v)$/],
  ['video/webm', 'webm mkv', /^video\/(x-)?matroska$/],
  ['audio/mpeg', 'mp3'],
  ['audio/mp4', 'm4a m4b', /^audio\/x-m4[ab]$/],
  ['audio/ogg', 'ogg oga opus'],
  ['audio/webm', 'weba'],
  ['audio/flac', 'flac'],
  ['audio/wav', 'wav', /^audio\/x-wav$/],
  ['application/pdf', 'pdf'],
  ['text/plain', 'txt md log csv tsv json yaml yml toml ini xml sh py ts js', /^text\/|\/json$/],
];

type Described = Pick<FileEntry, 'name' | 'size' | 'mediaType'>;

/** The media type under which the content is shown; undefined if it is not shown. */
export function shownType({ name, mediaType }: Omit<Described, 'size'>): string | undefined {
  const [stated = ''] = mediaType.toLowerCase().split(';');
  const ending = /\.(\w+)$/.exec(name.toLowerCase())?.[1] ?? '';
  const found =
    TYPES.find(([type, , others]) => type === stated || others?.test(stated)) ??
    TYPES.find(([, endings]) => endings.split(' ').includes(ending));
  return found?.[0];
}

export function previewKind(file: Described): PreviewKind | undefined {
  const [group] = shownType(file)?.split('/') ?? [];
  if (file.size === 0) return undefined;
  if (group === 'image') return file.size <= IMAGE_BYTES_MAX ? group : undefined;
  if (group === 'application') return file.size <= PDF_BYTES_MAX ? 'pdf' : undefined;
  return group as PreviewKind | undefined;
}

/** Photos and videos are shown as pictures, and not as cards. */
export function isPicture(file: Described): boolean {
  const kind = previewKind(file);
  return kind === 'image' || kind === 'video';
}

/** It has a format of cameras. The others have screenshots and stickers, whose edges, motion and transparency JPEG would spoil. */
export function isPhoto(file: File): boolean {
  const type = shownType(described(file));
  return isPicture(described(file)) && (type === 'image/jpeg' || type === 'image/heic');
}

/** A chosen file as the functions above take it. */
export function described({ name, size, type }: File): Described {
  return { name, size, mediaType: type };
}

/** The files that were recorded as voice messages in this page. */
export const recordedVoices = new WeakSet<File>();

/** The sender's page has named the file, in any language of `voice.json`. */
const VOICE_NAME =
  /^(Voice message|Sprachnachricht|Mensaje de voz|语音消息|رسالة صوتية) [\d .-]{19}\.\w+$/;

/**
 * Voice messages that earlier releases stored have no waveform, and the previews of old entries are not in memory. So the name
 * counts too.
 */
export function isVoice({ name, mediaType, preview }: FileEntry): boolean {
  const isNamedSo = VOICE_NAME.test(name);
  return mediaType.startsWith('audio/') && (preview?.waveform !== undefined || isNamedSo);
}
