// Encrypts backups for an operator's key, in the format of age (https://age-encryption.org/v1). A node knows the public key only.

import { bech32 } from '@scure/base';

/** As ROCKPOOL_BACKUP_KEY: no encryption, whatever other nodes have. */
export const NO_BACKUP_KEY = 'none';

/** False if a character is wrong, too. */
export function isPublicKey(text: string): boolean {
  return bech32.decodeUnsafe(text)?.prefix === 'age';
}

export interface NewKey {
  readonly publicKey: string;
  /** The content of a key file, as age-keygen writes it. */
  readonly file: string;
}

// age-encryption is loaded on demand, because that takes longer than most commands.
export async function makeKey(): Promise<NewKey> {
  const { generateX25519Identity, identityToRecipient } = await import('age-encryption');
  const secretKey = await generateX25519Identity();
  const publicKey = await identityToRecipient(secretKey);
  return { publicKey, file: `# public key: ${publicKey}\n${secretKey}` };
}

export interface Target {
  write(bytes: Uint8Array): Promise<void>;
  end?(): Promise<void>;
  /** Has no effect after `end`. */
  abort?(): Promise<void>;
}

/** Encrypts what is written and passes it to `write`. */
export async function encryptFor(
  publicKey: string,
  write: (bytes: Uint8Array) => Promise<void>,
): Promise<Target> {
  const { Encrypter } = await import('age-encryption');
  const encrypter = new Encrypter();
  encrypter.addRecipient(publicKey);
  const plain = new TransformStream<Uint8Array, Uint8Array>();
  const encrypted = await encrypter.encrypt(plain.readable);
  const written = (async () => {
    for await (const piece of encrypted) await write(piece);
  })();
  // If `write` fails, so do the streams before it. Then the first error is the one to report.
  written.catch(() => {});
  const writer = plain.writable.getWriter();
  return {
    write: (bytes) => writer.write(bytes).catch(() => written),
    async end() {
      await writer.close().catch(() => written);
      await written;
    },
    async abort() {
      await writer.abort().catch(() => {});
      await written.catch(() => {});
    },
  };
}
