// Reads a backup, and decrypts it if necessary.

import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { readShortFile, UndecodableFileError } from '@rockpool/cli';
import { NodeError } from '@rockpool/cluster';
import { decodeText } from '@rockpool/protocol/decode-text';
import { OperatorFailure } from '../operator-errors.ts';
import { codeOf } from './backup-file.ts';

/** Every file that age has encrypted begins with this text. */
const FORMAT = 'age-encryption.org/v1';
const SECRET_KEY = /AGE-SECRET-KEY-1[0-9A-Z]+/gi;
const KEY_FILE_BYTES_MAX = 64_000;

export interface KeyOption {
  /** The value of --key. */
  readonly file: string | undefined;
  readonly input: AsyncIterable<Uint8Array>;
}

export interface OpenedBackup {
  /** Reads the backup from its beginning. */
  read(): AsyncIterable<Uint8Array>;
  /** The key for which the backup is encrypted; absent for an unencrypted backup. */
  readonly publicKey?: string;
}

/** Rejects with OperatorFailure if the key is missing or wrong. */
export async function openBackup(path: string, key: KeyOption): Promise<OpenedBackup> {
  if (!(await isEncrypted(path))) return { read: () => createReadStream(path) };
  const { Decrypter, identityToRecipient } = await import('age-encryption');
  for (const secretKey of await readSecretKeys(path, key)) {
    const decrypter = new Decrypter();
    decrypter.addIdentity(secretKey);
    const decrypt = () =>
      decrypter.decrypt(Readable.toWeb(createReadStream(path)) as ReadableStream<Uint8Array>);
    try {
      await (await decrypt()).cancel();
    } catch (error) {
      if (codeOf(error) !== undefined) throw error;
      continue;
    }
    return { read: () => decrypted(decrypt), publicKey: await identityToRecipient(secretKey) };
  }
  throw new OperatorFailure('CLI_BACKUP_KEY', `${path} is encrypted for another key.`);
}

async function* decrypted(decrypt: () => Promise<AsyncIterable<Uint8Array>>) {
  try {
    yield* await decrypt();
  } catch (error) {
    if (codeOf(error) !== undefined) throw error;
    throw new NodeError('BACKUP_DAMAGED', 'It cannot be decrypted to its end.');
  }
}

async function isEncrypted(path: string): Promise<boolean> {
  const file = await open(path);
  try {
    const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(FORMAT.length) });
    return buffer.subarray(0, bytesRead).toString('latin1') === FORMAT;
  } finally {
    await file.close();
  }
}

async function readSecretKeys(
  path: string,
  { file, input }: KeyOption,
): Promise<readonly string[]> {
  if (file === undefined) {
    const words = `${path} is encrypted. Name the file with the secret key: --key FILE`;
    throw new OperatorFailure('CLI_BACKUP_KEY', words);
  }
  return secretKeysIn(file, input);
}

/** Returns the secret keys in a file, or in the input if the file is `-`. Rejects with OperatorFailure if there is no key. */
export async function secretKeysIn(
  file: string,
  input: KeyOption['input'],
): Promise<readonly string[]> {
  let content: string;
  try {
    content = file === '-' ? await readInput(input) : readShortFile(file, KEY_FILE_BYTES_MAX);
  } catch (cause) {
    if (!(cause instanceof UndecodableFileError)) throw cause;
    const words = `${cause.message}, so no secret key was found in it.`;
    throw new OperatorFailure('CLI_BACKUP_KEY', words, { cause });
  }
  const keys = content.toUpperCase().match(SECRET_KEY);
  if (keys !== null) return keys;
  const words = `${file} has no secret key, a line that begins with AGE-SECRET-KEY-1.`;
  throw new OperatorFailure('CLI_BACKUP_KEY', words);
}

async function readInput(input: AsyncIterable<Uint8Array>): Promise<string> {
  let content = Buffer.alloc(0);
  for await (const piece of input) {
    content = Buffer.concat([content, piece]);
    if (content.length > KEY_FILE_BYTES_MAX) break;
  }
  const text = decodeText(content, { isCut: content.length > KEY_FILE_BYTES_MAX });
  if (text === undefined) throw new UndecodableFileError('The input');
  return text;
}
