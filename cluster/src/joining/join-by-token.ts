// The new node's part of joining: connects to the member in its token, verifies that member's key, and sends
// one request.

import { connect, type TLSSocket } from 'node:tls';
import { parseAddress } from '../format/address.ts';
import { NODE_ERRORS, NodeError, type NodeErrorCode } from '../node-error.ts';
import { provenFingerprints } from '../peer/node-key.ts';
import { JOIN_PROTOCOL } from '../peer/peer-listener.ts';
import type { ClusterView, NewNode } from '../ports.ts';
import {
  ANSWER_BYTES_MAX,
  decodeJoinAnswer,
  encodeJoinRequest,
  receiveMessage,
  withLength,
} from './join-messages.ts';
import { decodeJoinToken } from './join-token.ts';

const CONNECT_MS_MAX = 5_000;
/** Includes the time in which the member adds the node to the cluster. */
const ANSWER_MS_MAX = 15_000;

/** For joinCluster(): asks the member that the token names. Throws JOIN_TOKEN_UNREADABLE. */
export function admitByToken(text: string): (node: NewNode) => Promise<ClusterView> {
  const token = decodeJoinToken(text);
  const target = token && parseAddress(token.address);
  if (token === undefined || target === undefined) throw new NodeError('JOIN_TOKEN_UNREADABLE', '');
  return async (node) => {
    const socket = connect({
      ...target,
      minVersion: 'TLSv1.3',
      ALPNProtocols: [JOIN_PROTOCOL],
      // Certificates are self-signed and verified by fingerprint.
      rejectUnauthorized: false,
      checkServerIdentity: () => undefined,
    });
    socket.on('error', () => socket.destroy());
    try {
      await untilSecured(socket, token.address);
      const keys = provenFingerprints(socket, (key) => key === token.fingerprint);
      if (!keys.includes(token.fingerprint) || socket.alpnProtocol !== JOIN_PROTOCOL) {
        throw new NodeError('JOIN_WRONG_MEMBER', `Address: ${token.address}.`);
      }
      socket.setTimeout(ANSWER_MS_MAX, () => socket.destroy());
      const received = receiveMessage(socket, ANSWER_BYTES_MAX);
      socket.write(withLength(encodeJoinRequest({ secret: token.secret, node })));
      return viewOf(
        await received.catch((cause: unknown) => {
          throw new NodeError('JOIN_UNDECIDED', 'The contacted member did not answer.', { cause });
        }),
      );
    } finally {
      socket.destroy();
    }
  };
}

/** From now on the socket also ends when its timeout passes. Rejects with JOIN_UNREACHABLE. */
export function untilSecured(socket: TLSSocket, address: string): Promise<void> {
  return new Promise((resolve, reject) => {
    let reason = 'the connection was closed';
    socket.setTimeout(CONNECT_MS_MAX, () => {
      reason = 'no answer';
      socket.destroy();
    });
    socket.once('error', (error) => {
      reason = error.message;
    });
    socket.once('secureConnect', () => resolve());
    socket.once('close', () => reject(new NodeError('JOIN_UNREACHABLE', `${address}: ${reason}.`)));
  });
}

function viewOf(bytes: Uint8Array): ClusterView {
  const answer = decodeJoinAnswer(bytes);
  if (answer === undefined)
    throw new NodeError('JOIN_UNDECIDED', 'The answer of the contacted member cannot be decoded.');
  if (answer.ok) return answer.view;
  const { code } = answer;
  if (isNodeErrorCode(code)) throw new NodeError(code, '');
  throw new NodeError('JOIN_UNDECIDED', `The contacted member answered ${code}.`);
}

function isNodeErrorCode(code: string): code is NodeErrorCode {
  return Object.hasOwn(NODE_ERRORS, code);
}
