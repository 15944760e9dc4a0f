// Verifies keys and saved data from the backup against the account's chain. Being able to decrypt them says nothing
// about their origin, because anybody can encrypt to a public key, so signatures are checked.

import {
  type Bytes,
  equalBytes,
  findDevice,
  peekUserStatement,
  signInput,
  toHex,
  validateChainAssertion,
} from '@rockpool/protocol';
import type { CryptoPort, KeyPair } from '../../base/ports.ts';
import { deviceRevocations, outlastsRevocations } from '../../identity/chains/ended-devices.ts';
import { passkeysOf } from '../../identity/chains/placeholder.ts';
import { newestState, type UserChain } from '../../identity/chains/stored-chain.ts';
import { type Opener, openerChallenge, openerSalt } from '../../identity/person/opener.ts';
import { isPersonKeyValid } from '../../identity/person/person-keys.ts';
import { decoded } from '../../mailbox/forms.ts';
import { type Saved, type Statement, savedSchema, signedSchema, statementSchema } from './forms.ts';

const SCHEMAS = { personkey: statementSchema, personvalues: savedSchema };
type Signed = { personkey: Statement; personvalues: Saved };

/**
 * Resolves to the decoded data if a device of the account with the capability `full` has signed it, even one that has
 * been revoked since. Otherwise resolves to undefined.
 */
export async function decodeIfSigned<Tag extends keyof Signed>(
  crypto: CryptoPort,
  chain: UserChain,
  tag: Tag,
  data: Bytes | undefined,
): Promise<Signed[Tag] | undefined> {
  const [encoded, sig] = decoded(data, signedSchema) ?? [];
  const content = decoded<Statement | Saved>(encoded, SCHEMAS[tag]);
  const signer = content && findDevice(newestState(chain), content.device);
  if (!encoded || !sig || signer?.capability !== 'full') return undefined;
  const isSigned = await crypto.verifyP256(signer.keys.sign, signInput(tag, encoded), sig);
  return isSigned ? (content as Signed[Tag]) : undefined;
}

/** Returns whether this device's copy of the chain has all entries that the signer knew. */
export function knowsHead({ user, head: [seq, hash] }: Statement, chain: UserChain): boolean {
  const cited = chain.states[seq];
  return equalBytes(user, chain.ref[1]) && cited !== undefined && equalBytes(cited.head, hash);
}

/** [PER-2] Returns whether the key may be encrypted to: its signer is still trusted, and nothing was revoked since. */
export function isValidKeyStatement(statement: Statement, chain: UserChain): boolean {
  const { expiry = 0 } = findDevice(newestState(chain), statement.device) ?? {};
  const hasEnded =
    deviceRevocations(chain).ended.has(toHex(statement.device)) ||
    !outlastsRevocations(chain, expiry);
  return (
    knowsHead(statement, chain) && isPersonKeyValid({ seq: statement.head[0] }, chain) && !hasEnded
  );
}

/**
 * Resolves to whether the private key matches the public key. Without this check, a thief could pair the newest public
 * key with a private key that they know.
 */
export async function isMatchingPair(crypto: CryptoPort, pair: KeyPair): Promise<boolean> {
  // Encryption fails if the public key is not a point on the curve.
  const encrypted = await crypto.encrypt(pair.pub, pair.pub, pair.pub).catch(() => undefined);
  return encrypted !== undefined && (await crypto.open?.(pair, encrypted, pair.pub)) !== undefined;
}

/** Sorts the oldest key first, in the same way on all devices. */
export function byAge(a: Pick<Statement, 'since' | 'point'>, b: typeof a): number {
  return a.since - b.since || (toHex(a.point) < toHex(b.point) ? -1 : 1);
}

/**
 * [PER-6] Returns the passkey of an `Opener`, the key pair with which that passkey decrypts keyrings. Returns undefined
 * if the account has removed the passkey, or if the account's policy does not let passkeys decrypt.
 */
export function passkeyOf({ credential }: Opener, chain: UserChain) {
  if (newestState(chain).policy !== 0) return undefined;
  return passkeysOf(chain).find(({ id }) => equalBytes(id, credential));
}

/**
 * [PER-6] Returns whether the passkey has signed this key pair's public key, or the account's genesis commits to it.
 */
export async function isVouchedFor(
  crypto: CryptoPort,
  opener: Opener,
  chain: UserChain,
): Promise<boolean> {
  const passkey = passkeyOf(opener, chain);
  if (passkey === undefined) return false;
  if (opener.assertion === undefined) {
    const genesis = chainEntryAt(chain, 0)?.statement;
    return (
      genesis?.kind === 'user.genesis' &&
      equalBytes(genesis.credential.id, passkey.id) &&
      equalBytes(genesis.salt, openerSalt(opener.point))
    );
  }
  const check = validateChainAssertion(passkey, openerChallenge(opener.point), opener.assertion);
  return check.ok && crypto.verifyCose(passkey.key, check.value.message, check.value.signature);
}

/** [USR-22] Returns the paper key's public key, which is in the last signature of the chain entry that names the paper key. */
export function paperPoint(chain: UserChain): Bytes | undefined {
  const { recovery, recoverySeq = -1 } = newestState(chain);
  const signature = recovery && chainEntryAt(chain, recoverySeq)?.envelope.sigs.at(-1);
  return signature?.by === 'recovery' ? signature.key : undefined;
}

function chainEntryAt({ entries: chainEntries }: UserChain, seq: number) {
  const peeked = chainEntries[seq] && peekUserStatement(chainEntries[seq].envelope);
  return peeked?.ok ? peeked.value : undefined;
}
