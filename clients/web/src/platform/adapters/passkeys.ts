// Runs WebAuthn ceremonies. No option comes from a server. A server that chose the challenge could use the hash of a
// forged statement, and so get the passkey to sign that statement.

import type { Capabilities, PasskeyFailure, PasskeyPort } from '@rockpool/client-core';
import { findMissingFeature } from './browser-support.ts';
import { readAssertion, readRegistration, readSecret } from './passkey-answers.ts';

const CEREMONY_TIMEOUT_MS = 120_000;
/** A refusal within this time comes from the browser, because no person closes a prompt so quickly. */
const INSTANT_REFUSAL_MS = 1_000;
/** ES256, EdDSA and RS256, the algorithms that every client can verify. */
const ALGORITHMS = [-7, -8, -257] as const;
/** In Firefox, Windows Hello refuses the `prf` extension unless it has an input (https://github.com/mozilla/fxa/pull/20786). */
const UNUSED_PRF_INPUT = new Uint8Array(32);

export const browserPasskeys: PasskeyPort = {
  capabilities,

  async register({ rpId, challenge, userHandle, userName, exclude = [], prf }) {
    // Some passkeys can derive a secret later only if `prf` was requested when they were created.
    const create = askingForSecret(prf ?? UNUSED_PRF_INPUT, (extensions) =>
      navigator.credentials.create({
        publicKey: {
          rp: { id: rpId, name: 'Rockpool' },
          user: { id: withArrayBuffer(userHandle), name: userName, displayName: userName },
          challenge: withArrayBuffer(challenge),
          pubKeyCredParams: ALGORITHMS.map((alg) => ({ type: 'public-key', alg })),
          authenticatorSelection: { residentKey: 'required', userVerification: 'required' },
          excludeCredentials: exclude.map(descriptor),
          attestation: 'none',
          timeout: CEREMONY_TIMEOUT_MS,
          ...extensions,
        },
      }),
    );
    return ceremony(rpId, readRegistration, create);
  },

  async authenticate({ rpId, challenge, allow = [], prf }) {
    const get = askingForSecret(prf, (extensions) =>
      navigator.credentials.get({
        publicKey: {
          rpId,
          challenge: withArrayBuffer(challenge),
          allowCredentials: allow.map(descriptor),
          userVerification: 'required',
          timeout: CEREMONY_TIMEOUT_MS,
          ...extensions,
        },
      }),
    );
    return ceremony(rpId, (answer) => readAssertion(answer, allow.length > 0), get);
  },
};

/**
 * Requests a `prf` secret, and retries without the extension if that fails, because Windows Hello without PRF refuses
 * the whole request (https://github.com/mozilla/fxa/pull/20767).
 */
function askingForSecret(
  input: Uint8Array | undefined,
  ask: (fields: {
    extensions?: AuthenticationExtensionsClientInputs;
  }) => Promise<Credential | null>,
) {
  return async () => {
    if (input === undefined) return ask({});
    try {
      return await ask({ extensions: { prf: { eval: { first: withArrayBuffer(input) } } } });
    } catch (cause) {
      if (cause instanceof Error && cause.name === 'UnknownError') return ask({});
      throw cause;
    }
  };
}

function descriptor(id: Uint8Array): PublicKeyCredentialDescriptor {
  return { type: 'public-key', id: withArrayBuffer(id) };
}

async function ceremony<T>(
  rpId: string,
  read: (answer: unknown) => T | undefined,
  start: () => Promise<Credential | null>,
): Promise<T | PasskeyFailure> {
  if (typeof PublicKeyCredential === 'undefined') return 'unavailable';
  const startMs = performance.now();
  try {
    const answer = (await start()) as PublicKeyCredential | null;
    const fields = read(answer);
    const results = await optionalResult(async () => answer?.getClientExtensionResults());
    const secret = readSecret(results?.prf?.results?.first);
    return fields === undefined ? 'unavailable' : { ...fields, ...(secret && { secret }) };
  } catch (cause) {
    // Browsers report NotAllowedError for both a cancelled and a timed-out prompt.
    const name = cause instanceof Error ? cause.name : '';
    if (name === 'InvalidStateError') return 'exists';
    if (name === 'SecurityError' && rpId !== location.hostname) return 'otherHost';
    // A web view inside another app refuses without a prompt (WebKit bug 250912).
    const isAtOnce = name === 'NotAllowedError' && performance.now() - startMs < INSTANT_REFUSAL_MS;
    if (isAtOnce && !(await capabilities()).thisDevice) return 'unavailable';
    return name === 'NotAllowedError' || name === 'AbortError' ? 'cancelled' : 'unavailable';
  }
}

async function capabilities(): Promise<Capabilities> {
  const blockedBy = await findMissingFeature();
  if (blockedBy !== undefined) {
    return { usable: false, thisDevice: false, phone: false, securityKey: false, blockedBy };
  }
  if (typeof PublicKeyCredential === 'undefined')
    return { usable: true, thisDevice: false, phone: false, securityKey: false };
  // Browser extensions that replace the built-in passkey support may lack either of the two functions below.
  const clientCapabilities = await optionalResult(() =>
    PublicKeyCredential.getClientCapabilities(),
  );
  const thisDevice = await optionalResult(() =>
    PublicKeyCredential.isUserVerifyingPlatformAuthenticatorAvailable(),
  );
  return {
    usable: true,
    thisDevice: thisDevice ?? false,
    // Older browsers do not report `hybridTransport`. If such a browser supports passkeys, the system offers phones and
    // security keys.
    phone: clientCapabilities?.['hybridTransport'] ?? true,
    securityKey: true,
  };
}

async function optionalResult<T>(question: () => Promise<T>): Promise<T | undefined> {
  try {
    return await question();
  } catch {
    return undefined;
  }
}

/**
 * Casts the bytes for the DOM types, which require a view over an unshared ArrayBuffer. The project's byte arrays
 * always are such views.
 */
function withArrayBuffer(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  return bytes as Uint8Array<ArrayBuffer>;
}
