// Tells the phone or password manager that passkeys sign nobody in any more, so that it stops offering them
// (https://www.w3.org/TR/webauthn-3/#sctn-signal-methods). It may delete them for good.

import type { Id, Me, PasskeyView } from '@rockpool/client-core';
import { fromHex, toBase64url } from '@rockpool/protocol';

export function forgetPasskeys(passkeys: readonly PasskeyView[]): void {
  if (typeof PublicKeyCredential === 'undefined') return;
  for (const { passkeyId, rpId } of passkeys) {
    const credentialId = toBase64url(fromHex(passkeyId) ?? new Uint8Array(0));
    // Without the signal, the passkey only stays in a list, as it does in browsers that lack the method.
    PublicKeyCredential.signalUnknownCredential?.({ rpId, credentialId }).catch(() => {});
  }
}

/** Whether another browser may be locked with a passkey, and so may need it to open. A page knows only its own lock. */
export function mayLockOtherBrowser({ devices }: Me, removedIds: readonly Id[] = []): boolean {
  return devices.some(({ deviceId, kind, isThis, isTemporary }) => {
    const isBrowser = kind === 'browser' || kind === 'phone';
    return isBrowser && !isThis && !isTemporary && !removedIds.includes(deviceId);
  });
}
