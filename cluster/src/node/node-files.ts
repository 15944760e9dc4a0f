// The files that init creates in a data directory: node.json (the node's identity, no secrets), node.key
// (mode 0600), node.crt and store/. The first start adds last-batch, the number of the newest batch in the
// store. node.json is written last and marks the directory as complete.

import { createPrivateKey, sign, verify, X509Certificate } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { access, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { syncDirectory, writeWholeFile } from '@rockpool/storage';
import { keepOthersOut } from '@rockpool/system/directories';
import { rename } from '@rockpool/system/files';
import { NodeError } from '../node-error.ts';
import { certificatesIn, type NodeKey } from '../peer/node-key.ts';

export const NODE_FILE = 'node.json';
const NODE_FILE_VERSION = 1;
const FILE_BYTES_MAX = 65_536;
const PROOF = Buffer.from('rockpool: this key is whole');
const HEX_16 = /^[0-9a-f]{32}$/;

export interface NodeFile {
  readonly version: number;
  readonly clusterId: string;
  readonly nodeId: string;
  readonly name: string;
}

export function storeLocation(dataDir: string): string {
  return join(dataDir, 'store');
}

export function lastBatchLocation(dataDir: string): string {
  return join(dataDir, 'last-batch');
}

export async function hasNodeFile(dataDir: string): Promise<boolean> {
  try {
    await access(nodeFileLocation(dataDir));
    return true;
  } catch {
    return false;
  }
}

/** Creates the directory if it does not exist; rejects if it contains files that init would overwrite. */
export async function prepareDataDir(dataDir: string): Promise<void> {
  await mkdir(dataDir, { recursive: true, mode: 0o700 });
  await keepOthersOut(dataDir);
  const taken = new Set(await readdir(dataDir));
  for (const name of ['node.json', 'node.key', 'node.crt', 'store', 'last-batch', 'ballast']) {
    if (taken.has(name)) throw new NodeError('NODE_ALREADY_INITIALISED', join(dataDir, name));
  }
}

export async function writeNodeKey(dataDir: string, key: NodeKey): Promise<void> {
  await writeFile(join(dataDir, 'node.key'), key.key, { mode: 0o600, flag: 'wx', flush: true });
  await writeFile(join(dataDir, 'node.crt'), key.certificate, { flag: 'wx', flush: true });
}

/** Puts key and certificates into one file, so that they change in one step. */
export async function replaceNodeKey(dataDir: string, key: NodeKey): Promise<void> {
  const next = join(dataDir, 'node.key.next');
  await rm(next, { force: true });
  await writeFile(next, `${key.key}${key.certificate}\n`, { mode: 0o600, flag: 'wx', flush: true });
  await rename(next, join(dataDir, 'node.key'));
  await syncDirectory(dataDir);
  await rm(join(dataDir, 'node.crt'), { force: true });
}

export async function writeNodeFile(dataDir: string, file: Omit<NodeFile, 'version'>) {
  const text = `${JSON.stringify({ version: NODE_FILE_VERSION, ...file }, null, 2)}\n`;
  await writeFile(nodeFileLocation(dataDir), text, { flag: 'wx', flush: true });
}

/** Writes node.json.next; finishNodeFile() renames it to node.json. */
export async function stageNodeFile(dataDir: string, file: NodeFile): Promise<void> {
  await rm(nextNodeFileLocation(dataDir), { force: true });
  const text = `${JSON.stringify(file, null, 2)}\n`;
  await writeWholeFile(nextNodeFileLocation(dataDir), Buffer.from(text));
}

/** undefined if the file is missing or invalid. */
export async function readNextNodeFile(dataDir: string): Promise<NodeFile | undefined> {
  try {
    return parseNodeFile(await readSmallFile(nextNodeFileLocation(dataDir)));
  } catch {
    return undefined;
  }
}

export async function finishNodeFile(dataDir: string): Promise<void> {
  await rename(nextNodeFileLocation(dataDir), nodeFileLocation(dataDir));
  await syncDirectory(dataDir);
}

/** Rejects with NODE_NOT_INITIALISED, NODE_FILE_INVALID or STORE_VERSION. */
export async function readNodeFiles(dataDir: string): Promise<{ file: NodeFile; key: NodeKey }> {
  if (!(await hasNodeFile(dataDir))) throw new NodeError('NODE_NOT_INITIALISED', dataDir);
  try {
    const file = parseNodeFile(await readSmallFile(nodeFileLocation(dataDir)));
    const keyFile = await readSmallFile(join(dataDir, 'node.key'));
    const [key = ''] = keyFile.split('-----BEGIN CERTIFICATE');
    const certificate =
      certificatesIn(keyFile).join('\n') || (await readSmallFile(join(dataDir, 'node.crt')));
    requirePair(key, certificate);
    return { file, key: { key, certificate } };
  } catch (error) {
    if (error instanceof NodeError) throw error;
    throw new NodeError('NODE_FILE_INVALID', dataDir, { cause: error });
  }
}

/**
 * Checked here and not in the first TLS handshake, so that a damaged file is reported as such. A key file
 * holds the public point next to the private number; only a signature proves that the private number is
 * intact.
 */
function requirePair(key: string, certificate: string): void {
  const parsed = new X509Certificate(certificate);
  const signer = new X509Certificate(certificatesIn(certificate)[1] ?? certificate);
  const secret = createPrivateKey(key);
  const signature = sign('sha256', PROOF, secret);
  const isPair =
    parsed.checkPrivateKey(secret) &&
    parsed.verify(signer.publicKey) &&
    verify('sha256', PROOF, parsed.publicKey, signature);
  if (!isPair) throw new NodeError('NODE_FILE_INVALID', 'node.crt does not match node.key.');
}

/**
 * A node never writes a longer file. Of a longer one only the start is read; it then fails to parse and is
 * reported as damaged.
 */
function readSmallFile(path: string): Promise<string> {
  return text(createReadStream(path, { end: FILE_BYTES_MAX - 1 }));
}

function parseNodeFile(text: string): NodeFile {
  const value: unknown = JSON.parse(text);
  const fields =
    typeof value === 'object' && value !== null ? new Map(Object.entries(value)) : null;
  const version: unknown = fields?.get('version');
  if (typeof version === 'number' && version !== NODE_FILE_VERSION) {
    throw new NodeError('STORE_VERSION', `node.json has format version ${version}.`);
  }
  const clusterId: unknown = fields?.get('clusterId');
  const nodeId: unknown = fields?.get('nodeId');
  const name: unknown = fields?.get('name');
  const isWhole =
    version === NODE_FILE_VERSION &&
    typeof clusterId === 'string' &&
    typeof nodeId === 'string' &&
    typeof name === 'string' &&
    HEX_16.test(clusterId) &&
    HEX_16.test(nodeId);
  if (!isWhole)
    throw new NodeError('NODE_FILE_INVALID', 'node.json has a missing or invalid field.');
  return { version, clusterId, nodeId, name };
}

function nodeFileLocation(dataDir: string): string {
  return join(dataDir, NODE_FILE);
}

function nextNodeFileLocation(dataDir: string): string {
  return join(dataDir, 'node.json.next');
}
