// Encodes and decodes the contents of an invite link. The contents are in the URL fragment, which browsers never send
// to a server.

import { fromBase64url, toBase64url } from '../encoding/base64url.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { type Result, refuse } from '../encoding/result.ts';
import { INVITE_LINK_CHARS_MAX } from '../limits.ts';
import { type InviteLink, inviteLinkSchema } from './statements.ts';

export function encodeInviteLink(link: InviteLink): string {
  return toBase64url(encodeCbor(link));
}

/** Decodes a URL fragment, given without its '#'. Never throws. */
export function decodeInviteLink(fragment: string): Result<InviteLink> {
  if (fragment.length > INVITE_LINK_CHARS_MAX) {
    return refuse('PROTOCOL_TOO_LARGE', `${fragment.length} characters`);
  }
  const bytes = fromBase64url(fragment);
  if (bytes === undefined) return refuse('PROTOCOL_MALFORMED', 'not base64url');
  const decoded = decodeCbor(bytes, inviteLinkSchema, bytes.length);
  if (!decoded.ok || decoded.value.v === 2) return decoded;
  const { name, by } = decoded.value;
  return (name ?? by) === undefined
    ? decoded
    : refuse('PROTOCOL_MALFORMED', 'a link of version 1 has no names');
}
