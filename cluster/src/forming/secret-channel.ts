// One request and its answer between two holders of the cluster's secret, [FORM-1]. Neither knows the other's certificate,
// so each proves the secret for this very TLS connection (channel binding, RFC 9266). A proof is useless on any other one.

import { createHmac, timingSafeEqual } from 'node:crypto';
import { connect, type TLSSocket } from 'node:tls';
import { parseAddress } from '../format/address.ts';
import { untilSecured } from '../joining/join-by-token.ts';
import { ANSWER_BYTES_MAX, receiveMessage, withLength } from '../joining/join-messages.ts';
import { endWith, type Strangers } from '../joining/strangers.ts';
import { NodeError } from '../node-error.ts';
import { FORM_PROTOCOL } from '../peer/peer-listener.ts';
import type { Answer } from './decisions.ts';
import {
  decodeFormAnswer,
  decodeFormRequest,
  encodeFormAnswer,
  encodeFormRequest,
  type FormRequest,
  failureOf,
} from './messages.ts';

/** An empty node shows a certificate only to those who ask for this name. */
export const FORM_SERVER_NAME = 'form.rockpool.invalid';
const PROOF_BYTES = 32;
const STEP_MS_MAX = 5_000;
/** A member may first have to remove the former node. Restoring a backup has no time limit. */
const ANSWER_MS_MAX = { status: STEP_MS_MAX, join: 45_000, found: 0 } as const;
const KEEP_ALIVE_MS = 10_000;

/** Never rejects. `onProven` is called once the other side has proved the secret. */
export async function ask(
  secret: string,
  address: string,
  request: FormRequest,
  signal?: AbortSignal,
  onProven?: (socket: TLSSocket) => void,
): Promise<Answer> {
  const socket = connect({
    ...parseAddress(address),
    minVersion: 'TLSv1.3',
    ALPNProtocols: [FORM_PROTOCOL],
    servername: FORM_SERVER_NAME,
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });
  const close = () => void socket.destroy();
  socket.on('error', close);
  signal?.addEventListener('abort', close);
  if (signal?.aborted) close();
  const exchange = (message: Uint8Array, timeoutMs: number) => {
    socket.setTimeout(timeoutMs);
    socket.write(withLength(message));
    return receiveMessage(socket, ANSWER_BYTES_MAX);
  };
  try {
    await untilSecured(socket, address);
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    const proof = await exchange(proofOf(secret, socket, 'client'), STEP_MS_MAX);
    if (!isProof(proof, secret, socket, 'server')) throw new NodeError('FORM_SECRET_REFUSED', '');
    onProven?.(socket);
    const answer = await exchange(encodeFormRequest(request), ANSWER_MS_MAX[request.kind]);
    return decodeFormAnswer(answer) ?? failureOf(new NodeError('FORM_UNREADABLE', ''));
  } catch (error) {
    if (error instanceof NodeError && error.code === 'FORM_SECRET_REFUSED') return failureOf(error);
    const reason = error instanceof NodeError ? error.detail.replace(`${address}: `, '') : '';
    return { kind: 'failure', code: 'JOIN_UNREACHABLE', message: `No answer. ${reason}`.trim() };
  } finally {
    signal?.removeEventListener('abort', close);
    close();
  }
}

export interface Answering {
  /** Undefined if this node has none, and so refuses everybody. */
  readonly secret: string | undefined;
  readonly strangers: Strangers;
  answer(request: FormRequest): Promise<Answer>;
}

/** Handles one connection. Resolves to false if the client did not prove the secret. Never rejects. */
export async function serve(socket: TLSSocket, ports: Answering): Promise<boolean> {
  const { secret, strangers } = ports;
  socket.on('error', () => socket.destroy());
  const proof = await strangers.read(socket, PROOF_BYTES);
  if (proof === undefined || secret === undefined || !isProof(proof, secret, socket, 'client')) {
    endWith(socket, new Uint8Array(0));
    return false;
  }
  socket.write(withLength(proofOf(secret, socket, 'server')));
  const bytes = await strangers.read(socket, ANSWER_BYTES_MAX);
  const request = bytes && decodeFormRequest(bytes);
  const answer = request
    ? await ports.answer(request).catch(failureOf)
    : failureOf(new NodeError('FORM_UNREADABLE', ''));
  endWith(socket, encodeFormAnswer(answer));
  return true;
}

type Role = 'client' | 'server';

function proofOf(secret: string, socket: TLSSocket, role: Role): Uint8Array {
  const binding = socket.exportKeyingMaterial(32, 'EXPORTER-Channel-Binding', Buffer.alloc(0));
  return createHmac('sha256', secret).update(`${FORM_PROTOCOL} ${role}`).update(binding).digest();
}

function isProof(proof: Uint8Array, secret: string, socket: TLSSocket, role: Role): boolean {
  // A closed connection has no keying material.
  if (proof.length !== PROOF_BYTES || socket.destroyed) return false;
  return timingSafeEqual(proof, proofOf(secret, socket, role));
}
