// Chromium's virtual authenticator, controlled by the DevTools protocol. It confirms every passkey prompt automatically.
import type { CDPSession, Page } from 'playwright-core';

const OPTIONS = {
  protocol: 'ctap2',
  ctap2Version: 'ctap2_1',
  hasResidentKey: true,
  hasUserVerification: true,
  isUserVerified: true,
  automaticPresenceSimulation: true,
  hasPrf: true,
} as const;

/** Holds the passkeys of one person until the page closes. */
export class VirtualAuthenticator {
  readonly #cdp: CDPSession;
  readonly #authenticatorId: string;
  /** The number of prompts so far, for creating a passkey or signing in. */
  prompts = 0;

  private constructor(cdp: CDPSession, authenticatorId: string) {
    this.#cdp = cdp;
    this.#authenticatorId = authenticatorId;
    const prompted = (): void => {
      this.prompts += 1;
    };
    cdp.on('WebAuthn.credentialAdded', prompted);
    cdp.on('WebAuthn.credentialAsserted', prompted);
  }

  /** Adds a platform authenticator with resident keys and user verification to the page. */
  static async attach(page: Page): Promise<VirtualAuthenticator> {
    const cdp = await page.context().newCDPSession(page);
    await cdp.send('WebAuthn.enable', { enableUI: false });
    const { authenticatorId } = await cdp.send('WebAuthn.addVirtualAuthenticator', {
      options: { ...OPTIONS, transport: 'internal' },
    });
    return new VirtualAuthenticator(cdp, authenticatorId);
  }

  /** The person uses a new security key instead of this authenticator. The returned function unplugs it. */
  async plugInSecurityKey(): Promise<() => Promise<void>> {
    await this.#confirm(false);
    const { authenticatorId } = await this.#cdp.send('WebAuthn.addVirtualAuthenticator', {
      options: { ...OPTIONS, transport: 'usb' },
    });
    return async () => {
      await this.#cdp.send('WebAuthn.removeVirtualAuthenticator', { authenticatorId });
      await this.#confirm(true);
    };
  }

  /** The person uses a new security key, which keeps its passkeys. The returned function says whether they use this authenticator instead. */
  async keepSecurityKey(): Promise<(usesThis: boolean) => Promise<void>> {
    await this.#confirm(false);
    const { authenticatorId } = await this.#cdp.send('WebAuthn.addVirtualAuthenticator', {
      options: { ...OPTIONS, transport: 'usb' },
    });
    return async (usesThis) => {
      await this.#confirm(usesThis);
      await this.#confirm(!usesThis, authenticatorId);
    };
  }

  async lose(): Promise<void> {
    await this.#cdp.send('WebAuthn.clearCredentials', { authenticatorId: this.#authenticatorId });
  }

  async #confirm(enabled: boolean, authenticatorId = this.#authenticatorId): Promise<void> {
    await this.#cdp.send('WebAuthn.setAutomaticPresenceSimulation', { authenticatorId, enabled });
  }

  /** Copies the passkeys to the authenticator of another page, as a password manager with sync does. */
  async copyTo(other: VirtualAuthenticator): Promise<void> {
    await other.add(await this.credentials());
  }

  async add(credentials: Awaited<ReturnType<VirtualAuthenticator['credentials']>>): Promise<void> {
    for (const credential of credentials) {
      await this.#cdp.send('WebAuthn.addCredential', {
        authenticatorId: this.#authenticatorId,
        credential,
      });
    }
  }

  /** The passkeys with their private keys, which are only used in tests. */
  async credentials() {
    const answer = await this.#cdp.send('WebAuthn.getCredentials', {
      authenticatorId: this.#authenticatorId,
    });
    return answer.credentials;
  }
}
