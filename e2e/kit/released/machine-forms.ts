// What the writer and the test of machine.json agree on. Kept data contains these values, so never change one.
import { createRequire } from 'node:module';
import { join } from 'node:path';

export interface MachineForms {
  readonly writtenMs: number;
  /** The token by which the node joined. */
  readonly token: string;
  /** Secrets in hex, by the arguments with which the keyring's library finds them. */
  readonly keyring: Record<string, string>;
  /** Their content in base64, by path. */
  readonly files: Record<string, string>;
}

export const MACHINE_FILE = 'machine.json';
/** The launcher looks the name up before it asks the authority. */
const CERTIFICATE_HOST = 'localhost';
export const CERTIFICATE_LIFE_MS = 90 * 86_400_000;
export const AGENT_DATA = '/srv/agent';

/** A library as the code of this checkout gets it. */
export const libraryOf = (checkout: string, workspace: string, name: string) =>
  createRequire(join(checkout, workspace, 'package.json'))(name);

/** Must be called before the checkout's adapter for the keyring is loaded. */
export function fakeSystemKeyring(checkout: string, secrets: Record<string, string>): void {
  libraryOf(checkout, 'clients/desktop', '@napi-rs/keyring').AsyncEntry = class {
    readonly #address: string;

    constructor(...address: unknown[]) {
      this.#address = JSON.stringify(address);
    }

    async getSecret() {
      const secret = secrets[this.#address];
      return secret === undefined ? null : Buffer.from(secret, 'hex');
    }

    async setSecret(secret: Uint8Array) {
      secrets[this.#address] = Buffer.from(secret).toString('hex');
    }
  };
}

/** Afterwards `issue` answers each order of a certificate, and no authority is asked. */
export function fakeAuthority(
  checkout: string,
  issue: (order: { csr: string; accountKey: string }) => Promise<string>,
): void {
  libraryOf(checkout, 'server', 'acme-client').Client = class {
    readonly #accountKey: string;

    constructor({ accountKey }: { accountKey: string }) {
      this.#accountKey = accountKey;
    }

    /** Releases up to 0.5.0 call only this. */
    auto({ csr }: { csr: Buffer }) {
      return issue({ csr: String(csr), accountKey: this.#accountKey });
    }

    createAccount = async () => ({});
    createOrder = async () => ({});
    getAuthorizations = async () => [];
    finalizeOrder = async (_order: object, csr: Buffer) => ({ csr });
    getCertificate = this.auto;
  };
}

export const certificateOptions = (dataDir: string) => ({
  host: CERTIFICATE_HOST,
  authority: 'https://authority.invalid/directory',
  dataDir,
  say() {},
});

export const relaySettings = (directory: string) => ({
  ROCKPOOL_HOST: 'pool.example',
  ROCKPOOL_RELAY: 'yes',
  ROCKPOOL_RELAY_DIR: join(directory, 'relay'),
});

/** The PATH has no programs, so that none of the real desktop runs. */
export const desktopSettings = (directory: string) => ({
  PATH: join(directory, 'bin'),
  XDG_DATA_HOME: join(directory, 'share'),
  XDG_CONFIG_HOME: join(directory, 'config'),
});
