// Tells the phone or password manager that passkeys are no longer valid, so that it stops offering them
// (https://www.w3.org/TR/webauthn-3/#sctn-signal-methods). The manager may delete the passkeys permanently.

import type { Id, Me, PasskeyView } from '@rockpool/client-core';
import { fromHex, toBase64url } from '@rockpool/protocol';

export function forgetPasskeys(passkeys: readonly PasskeyView[]): void {
  if (typeof PublicKeyCredential === 'undefined') return;
  for (const { passkeyId, rpId } of passkeys) {
    const credentialId = toBase64url(fromHex(passkeyId) ?? new Uint8Array(0));
    // A failure is harmless: the password manager keeps listing the passkey, as it does in browsers that lack this
    // method.
    PublicKeyCredential.signalUnknownCredential?.({ rpId, credentialId }).catch(() => {});
  }
}

/**
 * Returns whether the account has another browser, whose stored data might be locked with a passkey. Forgetting that
 * passkey would make the data unreadable, and a page cannot see whether another browser is locked.
 */
export function mayHaveOtherLockedBrowser(
  { devices }: Me,
  removedIds: readonly Id[] = [],
): boolean {
  return devices.some(({ deviceId, kind, isThis, isTemporary }) => {
    const isBrowser = kind === 'browser' || kind === 'phone';
    return isBrowser && !isThis && !isTemporary && !removedIds.includes(deviceId);
  });
}
