// Defines the state machine's replies to the submitter of a command. Replies are not stored.

import {
  decodeCbor,
  type ErrorCode,
  encodeCbor,
  type Head,
  headSchema,
  isErrorCode,
  map,
  oneOf,
  type Result,
  refuse,
  type SchemaType,
  text,
  uint,
  union,
} from '@rockpool/protocol';
import type { Bytes } from './ports.ts';

const v = oneOf(1);
const REPLY_BYTES_MAX = 1024;
/** A longer `detail` is truncated. */
const DETAIL_BYTES_MAX = 200;

const replySchema = union('reply', {
  /** The reply for an appended chain entry has the entry's position in the chain and the time of the Raft entry. */
  ok: map({ v, reply: oneOf('ok') }, { head: headSchema, time: uint() }),
  /** `head` is the chain's current head, from which the client learns that it has to read newer entries. */
  error: map(
    { v, reply: oneOf('error'), code: text(64), detail: text(DETAIL_BYTES_MAX) },
    {
      head: headSchema,
    },
  ),
});
type WireReply = SchemaType<typeof replySchema>;

export type Reply =
  | { readonly ok: true; readonly head?: Head; readonly time?: number }
  | {
      readonly ok: false;
      readonly code: ErrorCode;
      readonly detail: string;
      readonly head?: Head;
    };

export function encodeReply(reply: Reply): Bytes {
  if (!reply.ok) {
    const { code, head } = reply;
    return encodeCbor({ v: 1, reply: 'error', code, detail: plainDetail(reply.detail), head });
  }
  return encodeCbor({ v: 1, reply: 'ok', head: reply.head, time: reply.time });
}

/** Returns a refusal for a malformed reply, and never throws. */
export function decodeReply(reply: Bytes): Result<Reply> {
  const decoded = decodeCbor(reply, replySchema, REPLY_BYTES_MAX);
  if (!decoded.ok) return decoded;
  const value: WireReply = decoded.value;
  const head = value.head === undefined ? {} : { head: value.head };
  if (value.reply === 'error') {
    if (!isErrorCode(value.code))
      return refuse('PROTOCOL_MALFORMED', 'the reply has an unknown error code');
    return {
      ok: true,
      value: { ok: false, code: value.code, detail: value.detail, ...head },
    };
  }
  const time = value.time === undefined ? {} : { time: value.time };
  return { ok: true, value: { ok: true, ...head, ...time } };
}

// Details may quote input, but the reply's text field accepts only printable ASCII.
function plainDetail(detail: string): string {
  return detail.replace(/[^\x20-\x7e]/g, '?').slice(0, DETAIL_BYTES_MAX);
}
