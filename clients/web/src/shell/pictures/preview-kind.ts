// Decides how a file can be shown in the page. The file name is considered too, because browsers and operating systems
// often give no media type.

import type { FileEntry } from '@rockpool/client-core';

export type PreviewKind = 'image' | 'video' | 'audio' | 'pdf' | 'text';

/** Images and PDFs are read into memory, so their size is limited. */
const IMAGE_BYTES_MAX = 50_000_000;
const PDF_BYTES_MAX = 200_000_000;

/** The types that can be shown. SVG and playlists are left out, because they can run scripts or load other URLs. */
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

/** Returns the media type under which the file is shown, or undefined if the file cannot be shown. */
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

/** Returns true for images and videos, which are shown as pictures rather than as file cards. */
export function isPicture(file: Described): boolean {
  const kind = previewKind(file);
  return kind === 'image' || kind === 'video';
}

/**
 * Returns true for the camera formats JPEG and HEIC, which may be shrunk to a JPEG. Other formats are used for
 * screenshots and stickers, whose edges, animation and transparency that would spoil.
 */
export function isPhoto(file: File): boolean {
  const type = shownType(described(file));
  return isPicture(described(file)) && (type === 'image/jpeg' || type === 'image/heic');
}

/** Converts a `File` to the description that the other functions in this module accept. */
export function described({ name, size, type }: File): Described {
  return { name, size, mediaType: type };
}

/** The files that were recorded as voice messages in this page. */
export const recordedVoices = new WeakSet<File>();

/** Matches the file name that the sender's page gives a voice message, in every language of `voice.json`. */
const VOICE_NAME =
  /^(Voice message|Sprachnachricht|Mensaje de voz|语音消息|رسالة صوتية) [\d .-]{19}\.\w+$/;

/**
 * The file name is checked too, because voice messages from earlier releases have no waveform, and the previews of old
 * entries are not in memory.
 */
export function isVoice({ name, mediaType, preview }: FileEntry): boolean {
  const isNamedSo = VOICE_NAME.test(name);
  return mediaType.startsWith('audio/') && (preview?.waveform !== undefined || isNamedSo);
}
