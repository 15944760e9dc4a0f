// [REC-13] Checks proofs that a device has signed two records for one position, or a record in another device's name. A
// proof consists of signed headers, so everybody can check it, nobody can forge it, and it reveals no message.

import {
  type AnyHeader,
  type Bytes,
  decodeAnyRecord,
  equalBytes,
  recordHash,
  recordSignInput,
  type SecondBodies,
  type SignedRecord,
  toHex,
} from '@rockpool/protocol';
import type { CryptoPort } from '../../base/ports.ts';
import { logKeyOf } from './device-log.ts';

export type Proof = Omit<SecondBodies['report'], 'v'>;

/** What a proof shows if its signatures are valid. */
export interface Claim {
  /** The id is equal for all proofs of the same fault. */
  readonly id: string;
  /**
   * `twoRecords` means that the signer signed two records for one position of a log. `forged` means that it signed a
   * record in the name of another device.
   */
  readonly kind: 'twoRecords' | 'forged';
  /** The signing device's id, in hex. */
  readonly signer: string;
  readonly logKey: string;
  readonly recordIds: readonly Bytes[];
  /** Resolves with true if all records of the proof are signed with this key. */
  isSignedBy(crypto: CryptoPort, point: Bytes): Promise<boolean>;
}

const ID_DIGITS = 16;

/** Returns undefined if the records show no fault in this pool. */
export function faultClaimedBy(pool: Bytes, { signer, records }: Proof): Claim | undefined {
  const signed = records.flatMap((record) => {
    const decoded = decodeAnyRecord(record);
    return decoded.ok && equalBytes(decoded.value.header.pool, pool) ? [decoded.value] : [];
  });
  const [first, second] = signed;
  if (first === undefined || signed.length < records.length) return undefined;
  const { device, incarnation } = first.header;
  const isOwnLog = equalBytes(device, signer);
  if (second === undefined ? isOwnLog : !isOwnLog || !contradicts(first, second)) return undefined;
  const parts = second === undefined ? [signer] : [signer, incarnation];
  return {
    id: parts.map((part) => toHex(part).slice(0, ID_DIGITS)).join('.'),
    kind: second === undefined ? 'forged' : 'twoRecords',
    signer: toHex(signer),
    logKey: logKeyOf(device, incarnation),
    recordIds: signed.map(({ headerBytes }) => recordHash(headerBytes)),
    isSignedBy: async (crypto, point) => {
      const checks = signed.map(({ headerBytes, signature }) =>
        crypto.verifyP256(point, recordSignInput(headerBytes), signature),
      );
      return (await Promise.all(checks)).every(Boolean);
    },
  };
}

/**
 * Returns true if the second record differs from the first at the same seq, or has the next seq but names a different
 * predecessor.
 */
function contradicts(first: SignedRecord<AnyHeader>, second: SignedRecord<AnyHeader>): boolean {
  const [a, b] = [first.header, second.header];
  if (logKeyOf(a.device, a.incarnation) !== logKeyOf(b.device, b.incarnation)) return false;
  // Only the headers are compared, because anybody can derive a second valid ECDSA signature from an existing
  // signature.
  if (a.seq === b.seq) return !equalBytes(first.headerBytes, second.headerBytes);
  return b.seq === a.seq + 1 && !equalBytes(b.previous, recordHash(first.headerBytes));
}
