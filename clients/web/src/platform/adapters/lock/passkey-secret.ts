// Asks a passkey for a secret that only it can make (WebAuthn's extension `prf`,
// https://www.w3.org/TR/webauthn-3/#prf-extension). The same salt gives the same secret each time.

import { type Bytes, fromBase64url } from '@rockpool/protocol';
import { readSecret } from '../passkey-answers.ts';
import { own } from './cipher.ts';

const TIMEOUT_MS = 120_000;
const CHALLENGE_BYTES = 32;

export interface PasskeySecret {
  readonly credential: Bytes;
  readonly secret: Bytes;
}

/**
 * Returns false if this browser is known to lack the `prf` extension. In a browser that cannot tell, only the first
 * attempt shows whether the extension works.
 */
export async function mayHaveSecrets(): Promise<boolean> {
  if (typeof PublicKeyCredential === 'undefined') return false;
  try {
    const capabilities = await PublicKeyCredential.getClientCapabilities();
    return (capabilities as Record<string, boolean | undefined>)['extension:prf'] !== false;
  } catch {
    return true;
  }
}

/** Resolves to 'unsupported' if the passkey, its provider or the browser cannot derive secrets. */
export async function askPasskeySecret(
  rpId: string,
  passkeys: readonly Bytes[],
  salt: Bytes,
): Promise<PasskeySecret | 'cancelled' | 'unsupported'> {
  const extensions = { prf: { eval: { first: own(salt) } } };
  let answer: PublicKeyCredential | null;
  try {
    answer = (await navigator.credentials.get({
      publicKey: {
        rpId,
        // The challenge is arbitrary, because nobody verifies the signature. Only the secret is used.
        challenge: crypto.getRandomValues(new Uint8Array(CHALLENGE_BYTES)),
        allowCredentials: passkeys.map((id) => ({ type: 'public-key', id: own(id) })),
        // Verification is always required, because authenticators derive different secrets with and without user
        // verification.
        userVerification: 'required',
        timeout: TIMEOUT_MS,
        extensions,
      },
    })) as PublicKeyCredential | null;
  } catch (cause) {
    const name = cause instanceof Error ? cause.name : '';
    return name === 'NotAllowedError' || name === 'AbortError' ? 'cancelled' : 'unsupported';
  }
  const secret = readSecret(answer?.getClientExtensionResults?.().prf?.results?.first);
  const credential = answer === null ? undefined : fromBase64url(answer.id);
  if (secret === undefined || credential === undefined) return 'unsupported';
  return { credential, secret };
}
