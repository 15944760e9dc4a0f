// Readers of a chain accept a passkey's signature from any related origin, because they cannot know which names the cluster
// has had. A node knows them, and lets no other one into a chain.

import {
  assertionOrigin,
  type Bytes,
  isRelatedOrigin,
  peekUserStatement,
  type Refusal,
  refuse,
} from '@rockpool/protocol';
import type { RelyingParty } from '../relying-party.ts';

/** Refuses chain entries of users that a passkey signed on a page of another site. Other faults are left to the chain's rules. */
export function refuseForeignOrigin(
  party: RelyingParty,
  chainEntries: readonly { readonly envelope: Bytes }[],
): Refusal | undefined {
  const isForeign = chainEntries
    .flatMap(({ envelope }) => passkeyOrigins(envelope))
    .some((origin) => !party.origins.includes(origin) && isRelatedOrigin(origin, party.rpId));
  return isForeign
    ? refuse('AUTH_PASSKEY', 'the passkey signed on a page of another site')
    : undefined;
}

function passkeyOrigins(envelope: Bytes): readonly string[] {
  const opened = peekUserStatement(envelope);
  const sigs = opened.ok ? opened.value.envelope.sigs : [];
  return sigs.filter((signature) => signature.by === 'passkey').map(assertionOrigin);
}
