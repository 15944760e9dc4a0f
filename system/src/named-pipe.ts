// Keeps other users away from a named pipe of Windows. All users see its name, can connect to it, and can take the name once it is
// free. So each server draws a name and a secret, and writes them to a file that only its user can read. Before anything else is
// sent, both ends prove that they know the secret:
//
//   client: a nonce      server: a nonce and its proof      client: its proof

import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createConnection, type Socket } from 'node:net';
import { dirname } from 'node:path';
import { text } from 'node:stream/consumers';
import { keepOthersOut } from './directories.ts';

const FILE_VERSION = 1;
const FILE_BYTES_MAX = 1024;
const FILE_TEXT = /^rockpool-pipe (\d+) (?:([0-9a-f]{32}) ([0-9a-f]{64})\n$)?/;
/** The size of the secret, of a nonce and of a proof. */
const BYTES = 32;
const PROOF_TIMEOUT_MS = 15_000;

export interface Pipe {
  readonly name: string;
  readonly address: string;
  readonly secret: Buffer;
}

export function newPipe(): Pipe {
  return pipeOf(randomBytes(16).toString('hex'), randomBytes(BYTES));
}

/** Rejects if the file exists. */
export async function publishPipe(path: string, { name, secret }: Pipe): Promise<void> {
  await keepOthersOut(dirname(path));
  const line = `rockpool-pipe ${FILE_VERSION} ${name} ${secret.toString('hex')}\n`;
  await writeFile(path, line, { flag: 'wx', mode: 0o600 });
}

/** The server's side. Resolves to whether the client knows the secret. */
export async function admit(socket: Socket, { secret }: Pipe): Promise<boolean> {
  const theirs = await read(socket, BYTES);
  if (theirs === undefined) return false;
  const ours = randomBytes(BYTES);
  const nonces = Buffer.concat([theirs, ours]);
  socket.write(Buffer.concat([ours, proofOf('server', secret, nonces)]));
  const proof = await read(socket, BYTES);
  return proof !== undefined && timingSafeEqual(proof, proofOf('client', secret, nonces));
}

/** A server that does not know the secret counts as none: ECONNREFUSED. One of a newer version gives EPROTO. */
export async function connectToPipe(path: string): Promise<Socket> {
  const { address, secret } = await readPipe(path);
  const socket = createConnection(address);
  await once(socket, 'connect');
  let failure = 'ECONNREFUSED';
  const timer = setTimeout(() => {
    failure = 'ETIMEDOUT';
    socket.destroy();
  }, PROOF_TIMEOUT_MS);
  const ours = randomBytes(BYTES);
  socket.on('error', () => socket.destroy()).write(ours);
  const answer = await read(socket, 2 * BYTES);
  clearTimeout(timer);
  const nonces = Buffer.concat([ours, answer?.subarray(0, BYTES) ?? Buffer.alloc(0)]);
  if (!answer || !timingSafeEqual(answer.subarray(BYTES), proofOf('server', secret, nonces))) {
    socket.destroy();
    throw errorOf(failure, path);
  }
  socket.write(proofOf('client', secret, nonces));
  return socket;
}

async function readPipe(path: string): Promise<Pipe> {
  const content = await text(createReadStream(path, { end: FILE_BYTES_MAX - 1 }));
  const [, version, name, secret] = FILE_TEXT.exec(content) ?? [];
  if (Number(version) > FILE_VERSION) throw errorOf('EPROTO', path);
  // The server may still be writing the file.
  if (name === undefined || secret === undefined) throw errorOf('ECONNREFUSED', path);
  return pipeOf(name, Buffer.from(secret, 'hex'));
}

function pipeOf(name: string, secret: Buffer): Pipe {
  return { name, address: `\\\\.\\pipe\\rockpool-${name}`, secret };
}

function proofOf(side: 'client' | 'server', secret: Buffer, nonces: Buffer): Buffer {
  return createHmac('sha256', secret).update(side).update(nonces).digest();
}

/** Leaves later bytes in the socket. Resolves to undefined if the connection ends first. */
function read(socket: Socket, length: number): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const check = () => {
      const bytes: Buffer | null = socket.destroyed ? null : socket.read(length);
      if (bytes === null && !socket.destroyed) return;
      socket.off('readable', check).off('close', check);
      resolve(bytes?.length === length ? bytes : undefined);
    };
    socket.on('readable', check).on('close', check);
    check();
  });
}

function errorOf(code: string, path: string): Error {
  return Object.assign(new Error(`connect ${code} ${path}`), { code, syscall: 'connect' });
}
