// [CIR-2] Implements the handshake of a circuit (a tunnel through a third device). Each end signs an ephemeral key.
// From the two keys, both ends derive the secrets for the circuit's control and bulk lanes.

import { type Bytes, CLOCK_SKEW_MAX_MS, type Head } from '@rockpool/protocol';
import {
  answerSignInput,
  type CircuitAnswer,
  type CircuitOffer,
  type CircuitRole,
  type Lane,
  laneSecret,
  offerSignInput,
} from '@rockpool/protocol/circuit';
import type { Platform } from '../../../base/ports.ts';
import type { MeshDevice, MeshSelf } from '../mesh-deps.ts';
import { createEphemeralKey, LaneCipher } from './cipher.ts';

export interface Ends {
  readonly platform: Platform;
  readonly pool: Bytes;
  readonly poolHead: Head;
  readonly self: MeshSelf;
  readonly remote: MeshDevice;
}

export interface Agreement {
  /** This is the newest entry of the pool's chain that the other end knows. */
  readonly poolHead: Head;
  cipher(direction: 'sent' | 'received', lane: Lane): LaneCipher;
}

/** Returns a signed offer and `finish`, which verifies the answer and resolves with undefined if it is invalid. */
export async function makeOffer(ends: Ends, circuit: Bytes, via: Bytes) {
  const { platform, pool, poolHead, self, remote } = ends;
  const key = await createEphemeralKey(platform.crypto);
  const time = platform.clock.nowMs();
  const fields = {
    circuit,
    from: self.device,
    to: remote.device,
    via,
    key: key.point,
    time,
    poolHead,
  };
  const sig = await self.sign(offerSignInput(pool, fields));
  const offer: CircuitOffer = { type: 'circuitOffer', ...fields, sig };
  const finish = async (answer: CircuitAnswer): Promise<Agreement | undefined> => {
    const transcript = answerSignInput(pool, offer, answer);
    if (!(await platform.crypto.verifyP256(remote.sign, transcript, answer.sig))) return undefined;
    const cipher = ciphers(platform, await key.agree(answer.key), transcript, 'offer');
    return { poolHead: answer.poolHead, cipher };
  };
  return { offer, finish };
}

/** Returns undefined unless the other end has signed the offer recently. The caller must check which devices the offer names. */
export async function answerOffer(
  { platform, pool, poolHead, self, remote }: Ends,
  offer: CircuitOffer,
): Promise<{ answer: CircuitAnswer; agreement: Agreement } | undefined> {
  if (Math.abs(offer.time - platform.clock.nowMs()) > CLOCK_SKEW_MAX_MS) return undefined;
  const signed = offerSignInput(pool, offer);
  if (!(await platform.crypto.verifyP256(remote.sign, signed, offer.sig))) return undefined;
  const key = await createEphemeralKey(platform.crypto);
  const fields = { circuit: offer.circuit, key: key.point, poolHead };
  const transcript = answerSignInput(pool, offer, fields);
  const [sig, shared] = await Promise.all([self.sign(transcript), key.agree(offer.key)]);
  const cipher = ciphers(platform, shared, transcript, 'answer');
  return {
    answer: { type: 'circuitAnswer', ...fields, sig },
    agreement: { poolHead: offer.poolHead, cipher },
  };
}

function ciphers(
  { crypto }: Platform,
  shared: Bytes,
  transcript: Bytes,
  own: CircuitRole,
): Agreement['cipher'] {
  const other = own === 'offer' ? 'answer' : 'offer';
  return (direction, lane) =>
    new LaneCipher(
      crypto,
      laneSecret(shared, transcript, direction === 'sent' ? own : other, lane),
    );
}
