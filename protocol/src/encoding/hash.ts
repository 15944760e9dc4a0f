// Builds domain-separated inputs for hashes and signatures: an ASCII tag, one zero byte, then the parts in order. All
// parts but the last have a fixed length. A hash or signature made for one purpose is therefore invalid for every
// other.
//
// The file uses @noble/hashes because it is synchronous: the same code runs in browsers, where only WebCrypto's
// asynchronous digest is built in, and in the state machine, which may not wait. File blocks are hashed by the
// platform's faster digest.

import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { type Bytes, concatBytes, utf8 } from './bytes.ts';

export type SignTag =
  | 'stmt'
  | 'enrol'
  | 'sdp'
  | 'ws'
  | 'head'
  | 'record'
  | 'circuit'
  | 'direct'
  | 'announcement'
  | 'packet'
  | 'ticket'
  | 'folder'
  | 'admit'
  | 'nearby'
  | 'personkey'
  | 'personvalues'
  | 'notify'
  | 'mailboxticket'
  | 'mailboxkey'
  | 'mailboxstatus'
  | 'apppass'
  | 'apppeer'
  | 'appsocket';
export type HashTag =
  | 'link'
  | 'register'
  | 'device'
  | 'handle'
  | 'recovery'
  | 'person'
  | 'opener'
  | 'state'
  | 'recordlink'
  | 'body'
  | 'folder'
  | 'handed'
  | 'handcommit'
  | 'handcheck'
  | 'meetcommit'
  | 'meetdigits'
  | 'mailboxkey'
  | 'mailboxlist'
  | 'mailboxsecret'
  | 'apppass'
  | 'appname'
  | 'approom'
  | 'apppeer'
  | 'appsignal';
export type MacTag = 'person' | 'meetmac' | 'mailbox';

/**
 * Returns the bytes that a signature covers. With the tag `enrol`, the hash of these bytes is the WebAuthn challenge
 * that a passkey signs.
 */
export function signInput(tag: SignTag, ...parts: readonly Bytes[]): Bytes {
  return concatBytes(prefixOf(tag), ...parts);
}

export function taggedHash(tag: HashTag | 'enrol', ...parts: readonly Bytes[]): Bytes {
  return sha256(concatBytes(prefixOf(tag), ...parts));
}

/** Computes HMAC-SHA-256 (RFC 2104) under a shared secret. */
export function taggedMac(tag: MacTag, secret: Bytes, ...parts: readonly Bytes[]): Bytes {
  return hmac(sha256, secret, concatBytes(prefixOf(tag), ...parts));
}

/** Computes SHA-256 without a tag, for standards that require a plain hash (certificate fingerprints, clientDataJSON). */
export function sha256Bytes(bytes: Bytes): Bytes {
  return sha256(bytes);
}

const prefixes = new Map<string, Bytes>();

/** Prefixes are cached, because encoding a prefix allocates a buffer outside the heap, which is slow. */
function prefixOf(tag: SignTag | HashTag | MacTag): Bytes {
  const prefix = prefixes.get(tag) ?? utf8(`rockpool/${tag}/v1\0`);
  prefixes.set(tag, prefix);
  return prefix;
}
