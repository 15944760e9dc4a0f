// Defines the signals that open extra connections, as the entry point `@rockpool/protocol/extra`. Extra connections are
// the TLS sockets to which two programs move their connection, or further WebRTC connections for files. The signals
// travel in `extra` frames on the control channel.

import { type Bytes, concatBytes } from '../encoding/bytes.ts';
import { signInput } from '../encoding/hash.ts';
import { readFrame } from '../encoding/read-frame.ts';
import type { Result } from '../encoding/result.ts';
import {
  bytes,
  bytesUpTo,
  map,
  oneOf,
  type SchemaType,
  text,
  uint,
  union,
} from '../encoding/schema.ts';
import { SDP_BYTES_MAX, SIGNAL_BODY_BYTES_MAX } from '../limits.ts';

export const DIRECT_KEY_BYTES = 32;
const number = uint(2 ** 32 - 1);

const extraSignalSchema = union('type', {
  /**
   * The sender wants a direct connection. If `port` and `key` are present, the sender listens on that port for TLS with
   * that pre-shared key.
   */
  direct: map({ type: oneOf('direct') }, { port: uint(65_535), key: bytes(DIRECT_KEY_BYTES) }),
  /** Works like `direct`, but asks for further sockets after the connection has moved to TLS. */
  sockets: map({ type: oneOf('sockets') }, { port: uint(65_535), key: bytes(DIRECT_KEY_BYTES) }),
  /** Asks the device that began the first connection to offer further connections. */
  more: map({ type: oneOf('more') }),
  description: map(
    {
      type: oneOf('description'),
      number,
      role: oneOf('offer', 'answer'),
      sdp: bytesUpTo(SDP_BYTES_MAX, 1),
    },
    { offer: bytes(32) },
  ),
  candidate: map({ type: oneOf('candidate'), number, candidate: text(1024), mid: text(64) }),
});
export type ExtraSignal = SchemaType<typeof extraSignalSchema>;

export function readExtraSignal(body: Bytes): Result<ExtraSignal> {
  return readFrame(body, extraSignalSchema, SIGNAL_BODY_BYTES_MAX);
}

/** The device `from` signs these fields on a direct connection. All byte strings have 32 bytes. */
export interface DirectBinding {
  /** The TLS exporter value, which only the two ends of one TLS connection share. */
  readonly exporter: Bytes;
  readonly from: Bytes;
  readonly to: Bytes;
  readonly pool: Bytes;
  readonly role: 'client' | 'server';
}

export function directSignInput({ exporter, from, to, pool, role }: DirectBinding): Bytes {
  const roleByte = Uint8Array.of(role === 'client' ? 0 : 1);
  return signInput('direct', concatBytes(exporter, from, to, pool, roleByte));
}
