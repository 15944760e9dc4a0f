// A request to delay new commands, [PEER-14]: version u8 (1) | milliseconds u16, where 0 ends the delay.

import { ByteReader, ByteWriter } from './bytes.ts';

const DELAY_VERSION = 1;
/** Well below the 5 s after which a submission fails. */
export const DELAY_MS_MAX = 2_000;

export function encodeCommandDelay(forMs: number): Uint8Array {
  return new ByteWriter(3).u8(DELAY_VERSION).u16(forMs).finish();
}

export function decodeCommandDelay(bytes: Uint8Array): number | 'newer' | 'damaged' {
  const reader = new ByteReader(bytes);
  const [version, forMs] = [reader.u8(), reader.u16()];
  if (version > DELAY_VERSION) return 'newer';
  return reader.complete && version === DELAY_VERSION && forMs <= DELAY_MS_MAX ? forMs : 'damaged';
}
