// Verifies the hello, the first frame that each side sends. The hello proves which device owns the connection, and
// names the device's protocol version.

import {
  type Binding,
  type Bytes,
  bindingSignInput,
  CHANNEL_VERSION,
  type ChannelFrame,
  equalBytes,
  type Head,
} from '@rockpool/protocol';
import type { CryptoPort, PeerConnection } from '../../base/ports.ts';
import type { Negotiation } from './negotiation.ts';

type Hello = Extract<ChannelFrame, { type: 'hello' }>;

export interface ConnectionParties {
  readonly pool: Bytes;
  readonly self: Bytes;
  readonly remote: Bytes;
  readonly remoteUser: Bytes;
  readonly remotePoint: Bytes;
  readonly connection: Bytes;
  readonly initiator: boolean;
}

/** Returns the data that the device `from` signs, or undefined until both descriptions are known. */
export function bindingOf(
  { pool, self, remote, connection }: ConnectionParties,
  { offerHash: offer, answerHash: answer }: Negotiation,
  from: 'self' | 'remote',
  poolHead: Head,
): Binding | undefined {
  if (offer === undefined || answer === undefined) return undefined;
  const [sender, receiver] = from === 'self' ? [self, remote] : [remote, self];
  return { pool, from: sender, to: receiver, connection, offer, answer, poolHead };
}

/**
 * [CLI-2] [CHN-4] Checks that the other device has the same channel version and has signed both descriptions of this
 * connection.
 */
export async function isHelloValid(
  hello: Hello,
  parties: ConnectionParties,
  negotiation: Negotiation,
  connection: Pick<PeerConnection, 'remoteFingerprint'>,
  crypto: CryptoPort,
): Promise<boolean> {
  const binding = bindingOf(parties, negotiation, 'remote', hello.poolHead);
  if (binding === undefined || hello.version !== CHANNEL_VERSION) return false;
  if (!equalBytes(hello.device, parties.remote)) return false;
  const live = connection.remoteFingerprint();
  if (live !== 'unavailable' && !isAnnounced(live, negotiation.remoteFingerprint)) return false;
  return crypto.verifyP256(parties.remotePoint, bindingSignInput(binding), hello.sig);
}

function isAnnounced(live: Bytes, announced: Bytes | undefined): boolean {
  return announced !== undefined && equalBytes(live, announced);
}
