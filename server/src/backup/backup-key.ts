// Encrypts backups for an operator's key, in the format of age (https://age-encryption.org/v1). A node knows the public key only.

import { bech32 } from '@scure/base';

/** Setting ROCKPOOL_BACKUP_KEY to this value turns encryption off, even if other nodes have a key. */
export const NO_BACKUP_KEY = 'none';

/** Also rejects a key with a mistyped character, because decoding verifies the Bech32 checksum. */
export function isPublicKey(text: string): boolean {
  return bech32.decodeUnsafe(text)?.prefix === 'age';
}

export interface NewKey {
  readonly publicKey: string;
  /** The content of a key file, as age-keygen writes it. */
  readonly file: string;
}

// The age-encryption package is imported on demand, because loading it takes longer than most commands run.
export async function makeKey(): Promise<NewKey> {
  const { generateX25519Identity, identityToRecipient } = await import('age-encryption');
  const secretKey = await generateX25519Identity();
  const publicKey = await identityToRecipient(secretKey);
  return { publicKey, file: `# public key: ${publicKey}\n${secretKey}` };
}

export interface Target {
  write(bytes: Uint8Array): Promise<void>;
  end?(): Promise<void>;
  /** Calling `abort` after `end` has no effect. */
  abort?(): Promise<void>;
}

/** Returns a target that encrypts its input for the key and passes the ciphertext to `write`. */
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
  // If `write` fails, the streams that feed it fail too. The methods below then report the original error from
  // `written`, so the rejection is ignored here.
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
