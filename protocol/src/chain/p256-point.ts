// Checks a P-256 point (SEC 1 section 2.3.4, uncompressed form). Platforms refuse invalid points at different times,
// and every reader must accept the same chains, so the check is done here.

import type { Bytes } from '../encoding/bytes.ts';

const P = 0xffffffff00000001000000000000000000000000ffffffffffffffffffffffffn;
const B = 0x5ac635d8aa3a93e7b3ebbd55769886bc651d06b0cc53b0f63bce3c3e27d2604bn;

/**
 * A valid point has 65 bytes, begins with 0x04, has both coordinates below the prime, and lies on the curve y^2 = x^3 -
 * 3x + b.
 */
export function isP256Point(point: Bytes): boolean {
  if (point.length !== 65 || point[0] !== 4) return false;
  const x = coordinateAt(point, 1);
  const y = coordinateAt(point, 33);
  if (x >= P || y >= P) return false;
  return (y * y - (x * x * x - 3n * x + B)) % P === 0n;
}

/** Reads six bytes at a time, which fit into a number. Parsing a hex string instead takes several times as long. */
function coordinateAt(point: Bytes, from: number): bigint {
  let value = 0n;
  let part = 0;
  for (let remaining = 31; remaining >= 0; remaining--) {
    part = part * 256 + (point[from + 31 - remaining] ?? 0);
    if (remaining % 6 !== 0) continue;
    value = (value << 48n) | BigInt(part);
    part = 0;
  }
  return value;
}
