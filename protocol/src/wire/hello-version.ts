// Reads the wire version from a node's `hello` frame.

import type { Bytes } from '../encoding/bytes.ts';
import { decodeKnownFields } from '../encoding/cbor.ts';
import { map, text, uint } from '../encoding/schema.ts';
import { FRAME_BYTES_MAX } from '../limits.ts';

const versionSchema = map({ type: text(FRAME_BYTES_MAX), version: uint() });

/**
 * Returns the version in a node's `hello` frame. The version is decoded on its own, because all other fields may differ
 * between versions.
 */
export function readHelloVersion(frame: Bytes): number | undefined {
  const read = decodeKnownFields(frame, versionSchema, FRAME_BYTES_MAX * 2);
  return read.ok && read.value.type === 'hello' ? read.value.version : undefined;
}
