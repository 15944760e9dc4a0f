// Reads and writes the file `master-key`. The file contains either the name of the master key's entry in the keyring,
// or the master key itself, encrypted with a passphrase. The file has one line of JSON and one line with that JSON's
// SHA-256, which distinguishes a damaged file from a wrong passphrase.

import { createHash } from 'node:crypto';
import { open } from 'node:fs/promises';
import { writeWholeFile } from '@rockpool/storage';
import { AgentError } from '../agent-errors.ts';
import { type EncryptedSecret, isWithinLimits } from './passphrase-encryption.ts';

export type MasterKeyLocation =
  | { readonly kind: 'keyring'; readonly entry: string }
  | { readonly kind: 'passphrase'; readonly secret: EncryptedSecret };

const VERSION = 1;
const FILE_BYTES_MAX = 4096;
const ENTRY = /^[0-9a-f]{32}$/;

/** Resolves to undefined if the file does not exist. Rejects with AGENT_KEY_FILE_DAMAGED or AGENT_STORE_VERSION. */
export async function readMasterKeyFile(path: string): Promise<MasterKeyLocation | undefined> {
  const text = await readShortFile(path);
  return text === undefined ? undefined : decodeMasterKeyFile(text);
}

export async function writeMasterKeyFile(path: string, location: MasterKeyLocation): Promise<void> {
  await writeWholeFile(path, Buffer.from(encodeMasterKeyFile(location)));
}

export function encodeMasterKeyFile(location: MasterKeyLocation): string {
  const line = JSON.stringify({ version: VERSION, ...fieldsOf(location) });
  return `${line}\n${digestOf(line)}\n`;
}

/** Throws AGENT_KEY_FILE_DAMAGED, or AGENT_STORE_VERSION for an intact file of another version. */
export function decodeMasterKeyFile(text: string): MasterKeyLocation {
  const [line = '', digest, rest] = text.split('\n');
  if (digest !== digestOf(line) || rest !== '') throw new AgentError('AGENT_KEY_FILE_DAMAGED');
  const fields = parseFields(line);
  if (fields['version'] !== VERSION)
    throw new AgentError('AGENT_STORE_VERSION', 'the file master-key');
  const location = locationFrom(fields);
  if (location === undefined) throw new AgentError('AGENT_KEY_FILE_DAMAGED');
  return location;
}

type Fields = Readonly<Record<string, unknown>>;

function fieldsOf(location: MasterKeyLocation): Fields {
  if (location.kind === 'keyring') return { ...location };
  const { salt, nonce, sealed: encrypted, ...cost } = location.secret;
  const hex = { salt: toHex(salt), nonce: toHex(nonce), sealed: toHex(encrypted) };
  return { kind: location.kind, ...cost, ...hex };
}

function locationFrom(fields: Fields): MasterKeyLocation | undefined {
  const { kind, entry } = fields;
  if (kind === 'keyring') {
    return typeof entry === 'string' && ENTRY.test(entry) ? { kind, entry } : undefined;
  }
  if (kind !== 'passphrase') return undefined;
  const secret: EncryptedSecret = {
    costLog2: Number(fields['costLog2']),
    blockSize: Number(fields['blockSize']),
    parallelization: Number(fields['parallelization']),
    salt: fromHex(fields['salt']),
    nonce: fromHex(fields['nonce']),
    sealed: fromHex(fields['sealed']),
  };
  return isWithinLimits(secret) ? { kind, secret } : undefined;
}

function parseFields(line: string): Fields {
  try {
    const value: unknown = JSON.parse(line);
    return typeof value === 'object' && value !== null ? (value as Fields) : {};
  } catch {
    throw new AgentError('AGENT_KEY_FILE_DAMAGED');
  }
}

async function readShortFile(path: string): Promise<string | undefined> {
  try {
    const file = await open(path, 'r');
    try {
      const bytes = Buffer.alloc(FILE_BYTES_MAX);
      const { bytesRead } = await file.read(bytes, 0, FILE_BYTES_MAX, 0);
      return bytes.toString('utf8', 0, bytesRead);
    } finally {
      await file.close();
    }
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw new AgentError('AGENT_KEY_FILE_DAMAGED', path, { cause: error });
  }
}

function digestOf(line: string): string {
  return createHash('sha256').update(line).digest('hex');
}

function toHex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}

function fromHex(value: unknown): Uint8Array {
  return new Uint8Array(typeof value === 'string' ? Buffer.from(value, 'hex') : []);
}
