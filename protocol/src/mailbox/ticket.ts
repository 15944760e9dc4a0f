// [BOX-1] Encodes mailbox tickets. With a ticket, a node certifies that a device belongs to a pool, because the mailbox
// has no directory of its own.

import { type Bytes, concatBytes } from '../encoding/bytes.ts';
import { decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { signInput, taggedHash } from '../encoding/hash.ts';
import { bytes, map, oneOf, type SchemaType, uint } from '../encoding/schema.ts';
import { MAILBOX_TICKET_BYTES_MAX } from '../limits.ts';

/** At this path a node serves the public key that verifies its tickets. */
export const MAILBOX_KEY_PATH = '/mailbox-key';
export const mailboxKeySchema = map({ v: oneOf(1), key: bytes(65) });

const SIGNATURE_BYTES = 64;
const id = bytes(32);
const ticketSchema = map(
  {
    v: oneOf(1),
    pool: id,
    user: id,
    device: id,
    owner: oneOf(0, 1),
    expiry: uint(),
  },
  /** With `list`, the ticket is valid only for `wait` requests, and `pool` is the hash of a list of pools. */
  { list: oneOf(1) },
);
export type MailboxTicket = SchemaType<typeof ticketSchema>;

export function hashOfPools(ids: readonly Bytes[]): Bytes {
  return taggedHash('mailboxlist', ...ids);
}

/** `sign` must return an ES256 signature of 64 bytes. */
export function encodeMailboxTicket(ticket: MailboxTicket, sign: (message: Bytes) => Bytes): Bytes {
  const encoded = encodeCbor(ticket);
  return concatBytes(encoded, sign(signInput('mailboxticket', encoded)));
}

/** The caller must verify the signature over `message`, and the expiry. */
export function decodeMailboxTicket(
  signed: Bytes,
):
  | { readonly ticket: MailboxTicket; readonly message: Bytes; readonly signature: Bytes }
  | undefined {
  const encoded = signed.slice(0, -SIGNATURE_BYTES);
  const ticket = decodeCbor(encoded, ticketSchema, MAILBOX_TICKET_BYTES_MAX);
  if (!ticket.ok) return undefined;
  const message = signInput('mailboxticket', encoded);
  return { ticket: ticket.value, message, signature: signed.slice(-SIGNATURE_BYTES) };
}
