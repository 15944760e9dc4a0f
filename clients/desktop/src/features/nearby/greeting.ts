// Authenticates two nearby programs to each other, either by six digits that the two people compare, or by the keys of
// one person's devices.

import { createHash, randomBytes } from 'node:crypto';
import { type Bytes, toHex } from '@rockpool/protocol';
import { AgentError } from '../../platform/agent-errors.ts';
import type { Pace } from './wire.ts';
import { type NearbyConnection, textField } from './wire.ts';

export const NAME_CHARACTERS_MAX = 200;
const PROOF_CHARACTERS_MAX = 2 * (65 + 64);

/** Proves and checks that a device belongs to this machine's account. Challenges and proofs are in hex. */
export interface OwnDevice {
  /** Returns this device's public key, followed by its signature of the challenge. */
  prove(challenge: string): Promise<string>;
  /** Returns the name of the person's device that made the proof, or null if none of the person's devices made the proof. */
  check(challenge: string, proof: string): Promise<string | null>;
}

export interface Self {
  readonly name: string;
  /** The device is omitted if no agent runs on this machine. */
  readonly device?: OwnDevice | undefined;
  /** Applies the agent's transfer limits. The function is omitted if no agent runs on this machine. */
  readonly pace?: Pace;
}

export interface NearbyPeer {
  /** The name is unverified, unless `isOwn` is set. */
  readonly name: string;
  readonly isOwn: boolean;
  readonly digits: string;
}

const hashOf = (...parts: readonly (Bytes | string)[]) =>
  parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest();

/**
 * [NEAR-1] The sender commits to its nonce before it sees the receiver's nonce, so a man in the middle cannot try
 * values until both sides show the same digits.
 */
export async function handshake(
  wire: NearbyConnection,
  role: 'sender' | 'receiver',
  self: Self,
): Promise<NearbyPeer> {
  const nonce = toHex(randomBytes(32));
  // [NEAR-2] The challenge binds a proof to one role on one connection.
  const challengeOf = (prover: string) => toHex(hashOf(wire.exporter, prover));
  const hello = async () => {
    const proof = (await self.device?.prove(challengeOf(role))) ?? '';
    await wire.send('hello', { nonce, name: self.name.slice(0, NAME_CHARACTERS_MAX), proof });
  };
  let commit: unknown;
  if (role === 'sender') await wire.send('commit', { commit: toHex(hashOf(nonce)) });
  else {
    ({ commit } = await wire.receive('commit'));
    await hello();
  }
  const theirs = await wire.receive('hello');
  const theirNonce = textField(theirs, 'nonce', nonce.length);
  if (role === 'sender') await hello();
  else if (commit !== toHex(hashOf(theirNonce))) throw new AgentError('NEARBY_BROKEN');
  const nonces = role === 'sender' ? [nonce, theirNonce] : [theirNonce, nonce];
  const number = hashOf(wire.exporter, ...nonces).readUIntBE(0, 6) % 1_000_000;
  const proof = textField(theirs, 'proof', PROOF_CHARACTERS_MAX);
  const ownName = await self.device?.check(
    challengeOf(role === 'sender' ? 'receiver' : 'sender'),
    proof,
  );
  return {
    name: ownName ?? textField(theirs, 'name', NAME_CHARACTERS_MAX),
    isOwn: typeof ownName === 'string',
    digits: `${number}`.padStart(6, '0'),
  };
}
