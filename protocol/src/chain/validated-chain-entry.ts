// A chain entry is verified in two steps. The first step is pure and synchronous: from the state, the envelope and the
// log time it computes a refusal, or the next state and the signatures still to be verified. In the second step the
// caller verifies those signatures, with WebCrypto in browsers and with node:crypto elsewhere. The next state is valid
// only if all signatures verify.

import type { Bytes } from '../encoding/bytes.ts';

/**
 * One signature that the caller must verify. If the platform cannot import the key, or fails in another way, the
 * signature counts as invalid; verifying never throws.
 */
export type SignatureCheck =
  | {
      /** The signature is ECDSA over P-256 with SHA-256, as r||s (64 bytes). The point is uncompressed (65 bytes). */
      readonly kind: 'p256';
      readonly point: Bytes;
      readonly message: Bytes;
      readonly signature: Bytes;
    }
  | {
      /**
       * A passkey made the signature, and `key` contains COSE_Key bytes that parseCoseKey accepts. An ES256 signature
       * is already r||s (64 bytes), an EdDSA signature has 64 bytes, and an RS256 signature is as long as the modulus.
       */
      readonly kind: 'cose';
      readonly key: Bytes;
      readonly message: Bytes;
      readonly signature: Bytes;
    };

/** A chain entry that may be appended if the signatures in `checks` are valid. */
export interface ValidatedChainEntry<State, Statement> {
  readonly state: State;
  readonly statement: Statement;
  readonly seq: number;
  /** The chain entry's hash, which is the statement's id. */
  readonly hash: Bytes;
  readonly checks: readonly SignatureCheck[];
  /**
   * The lowest cluster version whose rules accept the chain entry. Nodes append the entry only if the cluster has
   * reached that version.
   */
  readonly clusterVersion: number;
}
