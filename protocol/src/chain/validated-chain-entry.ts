// A link is verified in two steps. The first is pure and synchronous: from the state, the envelope and the log time it
// computes a refusal, or the next state and the signatures still to be verified. The caller verifies those in the second
// step, with WebCrypto in browsers and with node:crypto elsewhere. The next state is valid only if all of them verify.

import type { Bytes } from '../encoding/bytes.ts';

/**
 * One signature that the caller must verify. If the platform cannot import the key, or fails in another way, the
 * signature counts as invalid; verifying never throws.
 */
export type SignatureCheck =
  | {
      /** ECDSA over P-256 with SHA-256: uncompressed point (65 bytes), signature r||s (64 bytes). */
      readonly kind: 'p256';
      readonly point: Bytes;
      readonly message: Bytes;
      readonly signature: Bytes;
    }
  | {
      /**
       * A passkey's signature: `key` holds COSE_Key bytes that parseCoseKey accepts. ES256 signatures
       * are already r||s (64 bytes), EdDSA 64 bytes, RS256 as long as the modulus.
       */
      readonly kind: 'cose';
      readonly key: Bytes;
      readonly message: Bytes;
      readonly signature: Bytes;
    };

/** A link that may be appended if the signatures in `checks` are valid. */
export interface ValidatedChainEntry<State, Statement> {
  readonly state: State;
  readonly statement: Statement;
  readonly seq: number;
  /** Link hash: the statement's id. */
  readonly hash: Bytes;
  readonly checks: readonly SignatureCheck[];
  /** Lowest level whose rules accept the link. Nodes append it only if the cluster has that level. */
  readonly clusterVersion: number;
}
