// Encodes and decodes the chain entry with which one device adds another. Both devices sign the entry.

import {
  type Bytes,
  DEVICE_LIFE_MAX_MS,
  type DeviceAdd,
  type DeviceKeys,
  decodeCbor,
  deviceAddSchema,
  EXPIRY_MARGIN_MS,
  encodeCbor,
  type Result,
  STATEMENT_BYTES_MAX,
  type UserState,
} from '@rockpool/protocol';

/** Encodes the statement as the chain entry that follows `state`. */
export function encodeDeviceAdd(state: UserState, device: DeviceKeys, nowMs: number): Bytes {
  return encodeCbor({
    v: 1,
    kind: 'device.add',
    user: state.ref,
    seq: state.seq + 1,
    prev: state.head,
    time: nowMs,
    device,
    capability: 'full',
    expiry: nowMs + DEVICE_LIFE_MAX_MS - EXPIRY_MARGIN_MS,
  });
}

export function decodeDeviceAdd(link: Bytes): Result<DeviceAdd> {
  return decodeCbor(link, deviceAddSchema, STATEMENT_BYTES_MAX);
}
