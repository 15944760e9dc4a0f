// Collects and decodes the bodies of the records in second logs. Each feature declares its kinds in a file of ./kinds.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeCbor, decodeKnownFields } from '../encoding/cbor.ts';
import { accept, type Result } from '../encoding/result.ts';
import { map, type Schema, type SchemaType, uint } from '../encoding/schema.ts';
import { RECORD_BODY_BYTES_MAX } from '../limits.ts';
import { BOARD_KINDS } from './kinds/board.ts';
import { EVENTS_KINDS } from './kinds/events.ts';
import { FOLDERS_KINDS } from './kinds/folders.ts';
import type { SecondKindRules } from './kinds/kind.ts';
import { MESSAGES_KINDS } from './kinds/messages.ts';
import { NOTIFICATIONS_KINDS } from './kinds/notifications.ts';
import { OWN_DEVICES_KINDS } from './kinds/own-devices.ts';
import { PINS_KINDS } from './kinds/pins.ts';
import { POLLS_KINDS } from './kinds/polls.ts';
import { POOL_KINDS } from './kinds/pool.ts';
import { PREVIEWS_KINDS } from './kinds/previews.ts';
import { PROFILES_KINDS } from './kinds/profiles.ts';
import { REACTIONS_KINDS } from './kinds/reactions.ts';
import { RECEIPTS_KINDS } from './kinds/receipts.ts';
import { RINGING_KINDS } from './kinds/ringing.ts';
import { WHISPERS_KINDS } from './kinds/whispers.ts';

const KINDS = {
  ...MESSAGES_KINDS,
  ...REACTIONS_KINDS,
  ...PINS_KINDS,
  ...POLLS_KINDS,
  ...EVENTS_KINDS,
  ...RINGING_KINDS,
  ...PREVIEWS_KINDS,
  ...RECEIPTS_KINDS,
  ...WHISPERS_KINDS,
  ...PROFILES_KINDS,
  ...NOTIFICATIONS_KINDS,
  ...OWN_DEVICES_KINDS,
  ...BOARD_KINDS,
  ...FOLDERS_KINDS,
  ...POOL_KINDS,
} satisfies Record<string, SecondKindRules>;

export const SECOND_KINDS: ReadonlyMap<string, SecondKindRules> = new Map(Object.entries(KINDS));

export const secondBodySchemas = Object.fromEntries(
  [...SECOND_KINDS].map(([kind, { body }]) => [kind, body]),
) as { readonly [K in keyof typeof KINDS]: (typeof KINDS)[K]['body'] };

export type SecondKind = keyof typeof secondBodySchemas;
export type SecondBodies = {
  readonly [K in SecondKind]: SchemaType<(typeof secondBodySchemas)[K]>;
};
/** The body of a known kind, or `unknown` for a kind or body version that a newer version wrote. */
export type SecondBody =
  | { readonly [K in SecondKind]: { readonly kind: K } & SecondBodies[K] }[SecondKind]
  | { readonly kind: 'unknown' };

const withVersion = map({ v: uint() });

export function decodeSecondBody(kind: string, body: Bytes): Result<SecondBody> {
  const schema: Schema<object> | undefined = isSecondKind(kind)
    ? secondBodySchemas[kind]
    : undefined;
  const decoded = schema && decodeCbor(body, schema, RECORD_BODY_BYTES_MAX);
  if (decoded?.ok) return accept({ kind, ...decoded.value } as SecondBody);
  const version = decodeKnownFields(body, withVersion, RECORD_BODY_BYTES_MAX);
  if (!version.ok) return version;
  return decoded === undefined || version.value.v !== 1 ? accept({ kind: 'unknown' }) : decoded;
}

function isSecondKind(kind: string): kind is SecondKind {
  return Object.hasOwn(secondBodySchemas, kind);
}
