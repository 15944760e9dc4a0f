// How two programs nearby learn whom they talk to: by six digits that people compare, or by the keys of one person's devices.

import { createHash, randomBytes } from 'node:crypto';
import { type Bytes, toHex } from '@rockpool/protocol';
import { AgentError } from '../../platform/agent-errors.ts';
import type { Pace } from './wire.ts';
import { textField, type Wire } from './wire.ts';

export const NAME_CHARACTERS_MAX = 200;
const PROOF_CHARACTERS_MAX = 2 * (65 + 64);

/** This machine's account. All values are hex. */
export interface OwnDevice {
  /** This device's public key, and its signature of the challenge. */
  prove(challenge: string): Promise<string>;
  /** The name of the person's device that has made the proof; null if none has. */
  check(challenge: string, proof: string): Promise<string | null>;
}

export interface Self {
  readonly name: string;
  /** Omitted if no agent runs here. */
  readonly device?: OwnDevice | undefined;
  /** Applies the agent's transfer limits. Omitted if no agent runs here. */
  readonly pace?: Pace;
}

export interface Other {
  /** The name is unverified, unless `isOwn` is set. */
  readonly name: string;
  readonly isOwn: boolean;
  readonly digits: string;
}

const hashOf = (...parts: readonly (Bytes | string)[]) =>
  parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest();

/**
 * [NEAR-1] The sender commits to its random number before it sees the receiver's, so somebody in between cannot try values until
 * both sides show the same digits.
 */
export async function greet(wire: Wire, role: 'sender' | 'receiver', self: Self): Promise<Other> {
  const nonce = toHex(randomBytes(32));
  // [NEAR-2] A proof is valid for one role on one connection.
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
