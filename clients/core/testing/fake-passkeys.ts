// An authenticator that a person uses on several devices.

import { concatBytes, equalBytes, sha256Bytes } from '@rockpool/protocol';
import type { TestPasskey } from '@rockpool/protocol/testing';
import type { PasskeyFailure, PasskeyPort } from '../src/base/ports.ts';
import { type FakeCrypto, fakeCrypto } from './fake-crypto.ts';

export class FakeAuthenticator {
  readonly passkeys: { readonly passkey: TestPasskey; readonly handle: Uint8Array }[] = [];
  /** Every challenge that was signed on any device. */
  readonly challenges: Uint8Array[] = [];
  prompts = 0;
  /** Some authenticators have no PRF, and some give no result while they make a passkey. */
  givesSecrets: 'always' | 'whenSigning' | 'never' = 'always';
  /** Every result of the PRF. */
  readonly secrets: Uint8Array[] = [];
  failure: PasskeyFailure | undefined;
  /** The person makes new passkeys in another place, for example on a security key. */
  choosesAnotherPlace = false;
  /** Resolves when the person has confirmed the prompt. */
  confirm: () => Promise<void> = async () => {};
  readonly #crypto: FakeCrypto;

  constructor(crypto = fakeCrypto()) {
    this.#crypto = crypto;
  }

  port(origin: string): PasskeyPort {
    return {
      capabilities: async () => ({
        usable: true,
        thisDevice: true,
        phone: true,
        securityKey: true,
      }),
      register: async ({ rpId, challenge, userHandle, exclude = [], prf }) => {
        this.prompts++;
        await this.confirm();
        if (this.failure !== undefined) return this.failure;
        const isHeld = exclude.some((id) => this.#find(id) !== undefined);
        if (isHeld && !this.choosesAnotherPlace) return 'exists';
        const passkey = this.#crypto.createPasskey({ origin, rpId });
        const replaced = this.passkeys.findIndex(({ handle }) => equalBytes(handle, userHandle));
        if (replaced !== -1 && !this.choosesAnotherPlace) this.passkeys.splice(replaced, 1);
        this.passkeys.push({ passkey, handle: userHandle });
        const { attestationObject, clientDataJSON } = passkey.register(challenge);
        const { id, key } = passkey.credential;
        return {
          credential: id,
          coseKey: key,
          attestation: attestationObject,
          clientData: clientDataJSON,
          ...(this.givesSecrets === 'always' && this.#secretOf(id, prf)),
        };
      },
      authenticate: async ({ challenge, allow, prf }) => {
        this.prompts++;
        await this.confirm();
        this.challenges.push(challenge);
        const held = allow
          ? allow.map((id) => this.#find(id)).find((found) => found !== undefined)
          : this.passkeys[this.passkeys.length - 1];
        if (this.failure !== undefined || held === undefined) return this.failure ?? 'unavailable';
        const credential = held.passkey.credential.id;
        const secret = this.givesSecrets !== 'never' && this.#secretOf(credential, prf);
        return {
          credential,
          ...held.passkey.assert(challenge),
          userHandle: held.handle,
          ...secret,
        };
      },
    };
  }

  #secretOf(credential: Uint8Array, input: Uint8Array | undefined) {
    if (input === undefined) return {};
    const secret = sha256Bytes(concatBytes(credential, input));
    this.secrets.push(secret);
    return { secret };
  }

  #find(id: Uint8Array) {
    return this.passkeys.find(({ passkey }) => equalBytes(passkey.credential.id, id));
  }
}
