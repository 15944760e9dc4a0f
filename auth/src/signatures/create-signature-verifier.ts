// Verifies signatures with node:crypto (0.2 ms each). A passkey's assertion comes with the sign-in and again in its
// chain entry; a cache avoids the second check. Only valid signatures are cached, so forged ones cannot fill the cache.

import { hash, verify } from 'node:crypto';
import { type Bytes, parseCoseKey, type SignatureCheck, toBase64url } from '@rockpool/protocol';
import type { VerifyChecks } from '../relying-party.ts';

export interface SignatureVerifierOptions {
  /** Size of the cache. 0 turns it off, for signatures that are checked once. */
  readonly cacheEntriesMax?: number;
}

/** About 2 MB: enough for a few seconds of the highest load. */
const CACHE_ENTRIES_MAX = 16_384;

/** The verifier is synchronous and deterministic and never throws, as the state machine requires. */
export function createSignatureVerifier(options: SignatureVerifierOptions = {}): VerifyChecks {
  const entriesMax = options.cacheEntriesMax ?? CACHE_ENTRIES_MAX;
  const verified = new Set<string>();
  const holds = (check: SignatureCheck): boolean => {
    if (entriesMax === 0) return verifyCheck(check);
    const key = cacheKey(check);
    const known = verified.delete(key);
    if (!known && !verifyCheck(check)) return false;
    verified.add(key);
    if (verified.size > entriesMax) {
      for (const oldest of verified) {
        verified.delete(oldest);
        break;
      }
    }
    return true;
  };
  return (checks) => checks.every(holds);
}

function cacheKey(check: SignatureCheck): string {
  const key = check.kind === 'p256' ? check.point : check.key;
  const lengths = `${check.kind} ${key.length} ${check.message.length} ${check.signature.length}\n`;
  const parts = [Buffer.from(lengths), key, check.message, check.signature];
  return hash('sha256', Buffer.concat(parts), 'base64');
}

function verifyCheck(check: SignatureCheck): boolean {
  // Node finds out the type of a key by catching errors. Their stack traces would take a third of the time.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    if (check.kind === 'p256') return verifyP256(check.point, check.message, check.signature);
    return verifyCose(check.key, check.message, check.signature);
  } catch {
    return false; // OpenSSL cannot import the key
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function verifyP256(point: Bytes, message: Bytes, signature: Bytes): boolean {
  if (point.length !== 65 || point[0] !== 4 || signature.length !== 64) return false;
  const key = {
    kty: 'EC',
    crv: 'P-256',
    x: toBase64url(point.subarray(1, 33)),
    y: toBase64url(point.subarray(33)),
  };
  return verify('sha256', message, { key, format: 'jwk', dsaEncoding: 'ieee-p1363' }, signature);
}

function verifyCose(coseKey: Bytes, message: Bytes, signature: Bytes): boolean {
  const parsed = parseCoseKey(coseKey);
  if (!parsed.ok) return false;
  const key = parsed.value;
  switch (key.alg) {
    case -7:
      return verifyP256(key.point, message, signature);
    case -8: {
      const jwk = { kty: 'OKP', crv: 'Ed25519', x: toBase64url(key.x) };
      return verify(null, message, { key: jwk, format: 'jwk' }, signature);
    }
    case -257: {
      const jwk = { kty: 'RSA', n: toBase64url(key.n), e: toBase64url(key.e) };
      return verify('sha256', message, { key: jwk, format: 'jwk' }, signature);
    }
  }
}
