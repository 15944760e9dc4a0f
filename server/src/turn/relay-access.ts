// Creates the credentials with which clients use the operator's TURN servers, by the usual convention
// (draft-uberti-behave-turn-rest-00): the username is an expiry time and a label, and the password is the username's
// HMAC with a secret that the nodes and TURN servers share. Clients never get the secret. The label is random, so that
// a TURN server cannot recognise users.

import { createHmac, randomBytes } from 'node:crypto';
import { FileTooLongError, readShortFile, UndecodableFileError } from '@rockpool/cli';
import { OperatorFailure } from '../operator-errors.ts';

export interface TurnConfig {
  /** Lists `turn:` and `turns:` URLs. The list is empty if there is no relay. */
  readonly urls: readonly string[];
  /** Clients authenticate either with credentials derived from a shared secret, or with one password for all. */
  readonly access:
    | { readonly kind: 'secret'; readonly file: string; readonly isOfCluster?: true }
    | { readonly kind: 'password'; readonly username: string; readonly file: string }
    | undefined;
}

export interface RelayAccess {
  readonly urls: readonly string[];
  readonly username: string;
  readonly credential: string;
  /** The expiry time is by this node's clock, and is missing if the credentials do not expire. */
  readonly expiry?: number;
}

/** Credentials are valid for this long. Clients renew them much earlier. */
const RELAY_ACCESS_LIFE_MS = 12 * 60 * 60 * 1000;
const LABEL_BYTES = 8;
const SECRET_CHARACTERS_MAX = 200;
export const SECRET_FORM = `one word of at most ${SECRET_CHARACTERS_MAX} characters`;
/** The file may be larger than the longest secret, because there may be blank lines around the secret. */
const SECRET_FILE_BYTES_MAX = 4_096;
const NO_RELAY: RelayAccess = { urls: [], username: '', credential: '' };

/** Reads the secret once. Throws an OperatorFailure if the file cannot be used. */
export function openRelayAccess(turn: TurnConfig, nowMs: () => number): () => RelayAccess {
  const { urls, access } = turn;
  if (access === undefined) return () => NO_RELAY;
  const isDerived = access.kind === 'secret' && access.isOfCluster;
  const secret = isDerived ? relaySecretOf(readText(access.file)) : readSecret(access.file);
  if (access.kind === 'password') {
    const { username } = access;
    return () => ({ urls, username, credential: secret });
  }
  return () => {
    const expirySeconds = Math.floor((nowMs() + RELAY_ACCESS_LIFE_MS) / 1000);
    const username = `${expirySeconds}:${randomBytes(LABEL_BYTES).toString('hex')}`;
    const credential = createHmac('sha1', secret).update(username).digest('base64');
    return { urls, username, credential, expiry: expirySeconds * 1000 };
  };
}

/** The relay faces the internet, so it gets a derived secret. The cluster secret would let an intruder add a node. */
export function relaySecretOf(clusterSecret: string): string {
  return createHmac('sha256', clusterSecret).update('rockpool relay').digest('hex');
}

/**
 * Returns a short digest for checking whether two secrets are equal. It is safe to show, because it reveals less than
 * the TURN credentials that every member gets.
 */
export function secretDigest(path: string, isOfCluster = false): string {
  const secret = isOfCluster ? relaySecretOf(readText(path)) : readSecret(path);
  return createHmac('sha256', secret).update('digest').digest('hex').slice(0, 8);
}

function readText(path: string): string {
  try {
    return readShortFile(path, SECRET_FILE_BYTES_MAX).trim();
  } catch (cause) {
    if (cause instanceof UndecodableFileError)
      throw new OperatorFailure('TURN_SECRET_FILE', `${cause.message}.`, { cause });
    const why = cause instanceof FileTooLongError ? 'is too long for a secret' : 'cannot be read';
    throw new OperatorFailure('TURN_SECRET_FILE', `${path} ${why}.`, { cause });
  }
}

function readSecret(path: string): string {
  const text = readText(path);
  if (text === '') throw new OperatorFailure('TURN_SECRET_FILE', `${path} is empty.`);
  if (!isSecret(text)) {
    throw new OperatorFailure('TURN_SECRET_FILE', `${path} must hold ${SECRET_FORM}.`);
  }
  return text;
}

export function isSecret(text: string): boolean {
  return text.length <= SECRET_CHARACTERS_MAX && /^[^\s\p{Cc}]+$/u.test(text);
}
