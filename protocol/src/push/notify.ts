// Defines the requests to /notify and their answers (docs/internals/protocol/push.md).

import type { Bytes } from '../encoding/bytes.ts';
import { encodeCbor } from '../encoding/cbor.ts';
import { signInput } from '../encoding/hash.ts';
import {
  array,
  bytes,
  bytesUpTo,
  map,
  oneOf,
  refSchema,
  type SchemaType,
  text,
  uint,
} from '../encoding/schema.ts';
import {
  JOIN_HOLD_MAX_MS,
  PUSH_ENCRYPTED_BYTES_MAX,
  PUSH_ENDPOINT_BYTES_MAX,
  PUSH_PAYLOAD_BYTES,
  PUSHES_PER_REQUEST_MAX,
} from '../limits.ts';

export const NOTIFY_PATH = '/notify';

const v = oneOf(1);
const point = bytes(65);
const ciphertext = bytesUpTo(PUSH_ENCRYPTED_BYTES_MAX, 1);
/** RFC 8291 adds a header of 86 bytes and a tag of 16. */
const encrypted = bytes(86 + PUSH_PAYLOAD_BYTES + 16);

/**
 * A node answers GET /notify with these keys. Browsers subscribe with `vapid`, devices encrypt to `seal`, and `holder`
 * is the name of the answering node. A cluster that sends no pushes omits all three fields.
 */
export const notifyKeysSchema = map({ v }, { vapid: point, seal: point, holder: text(16) });

const pushSchema = map(
  {
    user: refSchema,
    device: bytes(32),
    address: ciphertext,
    rules: ciphertext,
    body: encrypted,
  },
  { holdMs: uint(JOIN_HOLD_MAX_MS), until: oneOf('join') },
);
export type Push = SchemaType<typeof pushSchema>;

/** A device asks a node to send pushes to other devices of one pool. */
export const notifyRequestSchema = map(
  {
    v,
    pool: refSchema,
    user: refSchema,
    device: bytes(32),
    time: uint(),
    pushes: array(pushSchema, PUSHES_PER_REQUEST_MAX),
    sig: bytes(64),
  },
  {
    /** The node drops this sender's delayed pushes to these devices. */
    cancels: array(bytes(32), PUSHES_PER_REQUEST_MAX, 1),
    /** The sender asks whether this endpoint, its own subscription, still works. */
    endpoint: text(PUSH_ENDPOINT_BYTES_MAX, 'required'),
  },
);
export type NotifyRequest = SchemaType<typeof notifyRequestSchema>;

export function notifySignInput(realm: Bytes, request: Omit<NotifyRequest, 'sig'>): Bytes {
  return signInput('notify', realm, encodeCbor({ ...request, sig: undefined }));
}

/**
 * `gone` has the indexes in `pushes` of addresses that will never work again. `hasEnded` says the same of the request's
 * `endpoint`.
 */
export const notifyAnswerSchema = map(
  { v, gone: array(uint(), PUSHES_PER_REQUEST_MAX) },
  { hasEnded: oneOf(1) },
);

/** A node asks `rockpool notify` to sign a push and forward it to the push service. */
export const forwardRequestSchema = map({
  v,
  endpoint: text(PUSH_ENDPOINT_BYTES_MAX, 'required'),
  topic: bytes(16),
  body: encrypted,
});
export type ForwardRequest = SchemaType<typeof forwardRequestSchema>;
