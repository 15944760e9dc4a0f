// Defines a whisper's content, and the key slot of each device. Whispers look alike whoever they are for: all slots are
// filled, and the content has one of four lengths.

import { fromBase64url, toBase64url } from '../encoding/base64url.ts';
import { type Bytes, concatBytes, utf8 } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { accept, type Result } from '../encoding/result.ts';
import {
  array,
  bytes,
  lines,
  map,
  oneOf,
  type Schema,
  type SchemaType,
  tuple,
  uint,
} from '../encoding/schema.ts';
import { MESSAGE_TEXT_BYTES_MAX, USER_DEVICES_MAX } from '../limits.ts';
import { bodySchemas } from './bodies.ts';
import { type Preview, previewSchema } from './kinds/previews.ts';

export const WHISPER_KEY_BYTES = 32;
/** A slot contains HPKE's encapsulated key, the wrapped content key, and the authentication tag. */
export const WHISPER_SLOT_BYTES = 65 + WHISPER_KEY_BYTES + 16;
/** Half of the slots are for the author's devices, and half for the recipient's. */
export const WHISPER_SLOTS = 2 * USER_DEVICES_MAX;

const LONGEST_BYTES = MESSAGE_TEXT_BYTES_MAX + 1024;
const PADDED_BYTES = [1024, 4096, 16_384];
const END_OF_CONTENT = 0x80;

/** A whisper has either `text` or `file`. */
const contentSchema = map(
  { v: oneOf(1), to: bytes(32) },
  { text: lines(MESSAGE_TEXT_BYTES_MAX), file: bodySchemas.file, replyTo: bytes(32) },
);
export type WhisperContent = SchemaType<typeof contentSchema> & { readonly preview?: Preview };

/** This many keys fill a whisper of the largest padded size. */
export const WRAPPED_KEYS_MAX = 512;
const TAG_BYTES = 16;

/**
 * Lists the keys of earlier whispers between the author and the user `to`, each with the whisper's tag. `seq` is the
 * newest entry of that user's chain that the author knew.
 */
const wrappedKeySchema = map({
  v: oneOf(1),
  to: bytes(32),
  seq: uint(),
  keys: array(tuple(bytes(TAG_BYTES), bytes(WHISPER_KEY_BYTES)), WRAPPED_KEYS_MAX, 1),
});
export type WrappedKeyContent = SchemaType<typeof wrappedKeySchema>;

/**
 * Returns a whisper's tag, which is random bytes from its first slot. Unlike the record's id, the tag stays the same
 * when the whisper is rewritten in another log.
 */
export function whisperTag(slots: Bytes): Bytes {
  return slots.slice(1, 1 + TAG_BYTES);
}

/** `place` is the device's index among all devices that its user's chain has ever listed. */
export function whisperSlotIndex(side: 'author' | 'recipient', place: number): number {
  return (side === 'author' ? 0 : USER_DEVICES_MAX) + (place % USER_DEVICES_MAX);
}

/** The context binds a whisper's keys and content to the author's device, so that nobody can replay a whisper as their own. */
export function whisperContext(pool: Bytes, device: Bytes): Bytes {
  return concatBytes(utf8('rockpool/whisper/v1'), pool, device);
}

/**
 * Pads the content as in ISO/IEC 7816-4: the byte 0x80, then zeros. A preview goes between the 0x80 and the zeros. The
 * preview is in base64url, because the last 0x80 must mark the end of the content.
 */
export function encodeWhisperContent(whole: WhisperContent | WrappedKeyContent): Bytes {
  const { preview, ...content }: { readonly v: 1; readonly preview?: Preview } = whole;
  const encoded = concatBytes(
    encodeCbor(content),
    Uint8Array.of(END_OF_CONTENT),
    utf8(preview === undefined ? '' : toBase64url(encodeCbor(preview))),
  );
  const padded = new Uint8Array(PADDED_BYTES.find((it) => it >= encoded.length) ?? LONGEST_BYTES);
  padded.set(encoded);
  return padded;
}

export function decodeWhisperContent(padded: Bytes): Result<WhisperContent> {
  const content = decodePadded(padded, contentSchema);
  const preview = content.ok && content.value.file ? previewIn(padded) : undefined;
  return content.ok && preview ? accept({ ...content.value, preview }) : content;
}

/** A damaged or newer preview is ignored, because the file is complete without its preview. */
function previewIn(padded: Bytes): Preview | undefined {
  const rest = padded.subarray(padded.lastIndexOf(END_OF_CONTENT) + 1);
  const letters = rest.subarray(0, rest.includes(0) ? rest.indexOf(0) : rest.length);
  const encoded = fromBase64url(Array.from(letters, (it) => String.fromCharCode(it)).join(''));
  const decoded = encoded?.length ? decodeCbor(encoded, previewSchema, LONGEST_BYTES) : undefined;
  return decoded?.ok ? decoded.value : undefined;
}

export function decodeWrappedKeyContent(padded: Bytes): Result<WrappedKeyContent> {
  return decodePadded(padded, wrappedKeySchema);
}

function decodePadded<T>(padded: Bytes, schema: Schema<T>): Result<T> {
  const end = Math.max(0, padded.lastIndexOf(END_OF_CONTENT));
  return decodeCbor(padded.subarray(0, end), schema, LONGEST_BYTES);
}
