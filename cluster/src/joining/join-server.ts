// Accepts join requests on the peer port, under a protocol name of its own. The sender is not authenticated:
// it may send one small message within a few seconds, and without a valid secret it gets only an error code.
// Nothing about it is stored.

import type { TLSSocket } from 'node:tls';
import type { Machine } from '../machine.ts';
import { NodeError } from '../node-error.ts';
import type { ClusterLogger } from '../options.ts';
import { PacedLog } from '../paced-log.ts';
import { ClusterError, type ClusterMembers, type ClusterView, type NewNode } from '../ports.ts';
import {
  decodeJoinRequest,
  encodeJoinAnswer,
  type JoinAnswer,
  REQUEST_BYTES_MAX,
} from './join-messages.ts';
import { JoinSecrets } from './join-secrets.ts';
import { SECRET_BYTES } from './join-token.ts';
import { endWith, Strangers } from './strangers.ts';

const PENDING_MAX = 16;

export interface JoinServerPorts {
  readonly logger: ClusterLogger;
  readonly machine: Pick<Machine, 'clock' | 'randomBytes'>;
  /** undefined while the node starts. */
  members(): ClusterMembers | undefined;
}

export class JoinServer {
  readonly #ports: JoinServerPorts;
  readonly #log: PacedLog;
  readonly #secrets = new JoinSecrets();
  readonly #strangers = new Strangers(PENDING_MAX);

  constructor(ports: JoinServerPorts) {
    this.#ports = ports;
    this.#log = new PacedLog(ports.logger, () => this.#nowMs());
  }

  /** A new secret, with which one node may join. */
  issueSecret(): Uint8Array {
    const secret = this.#ports.machine.randomBytes(SECRET_BYTES);
    this.#secrets.add(secret, this.#nowMs());
    return secret;
  }

  /** Handles one connection. Resolves to false if the request had no valid secret. Never rejects. */
  async handle(socket: TLSSocket): Promise<boolean> {
    socket.on('error', () => socket.destroy());
    const bytes = await this.#strangers.read(socket, REQUEST_BYTES_MAX);
    const request = bytes && decodeJoinRequest(bytes);
    if (request === undefined) {
      this.#refused(socket, 'JOIN_REQUEST_REFUSED');
      return false;
    }
    const claim = this.#secrets.claim(request.secret, this.#nowMs());
    if (claim === undefined) {
      this.#refused(socket, 'JOIN_TOKEN_REFUSED');
      return false;
    }
    try {
      const view = await this.#admit(request.node);
      claim.spend();
      const { id, name, peerAddress } = request.node;
      this.#ports.logger.info({ node: id, name, peerAddress }, 'a node joined with a token');
      this.#answer(socket, { ok: true, view });
    } catch (error) {
      // The node may have been added in spite of the timeout, and a secret is valid for one node only.
      if (error instanceof ClusterError && error.code === 'CLUSTER_TIMEOUT') claim.spend();
      else claim.release();
      const isCoded = error instanceof NodeError || error instanceof ClusterError;
      const code = isCoded ? error.code : 'CLUSTER_STOPPED';
      this.#ports.logger.warn(
        { code, node: request.node.id, ...(!isCoded && { reason: String(error) }) },
        'a node with a valid join token could not be added',
      );
      this.#answer(socket, { ok: false, code });
    }
    return true;
  }

  async #admit(node: NewNode): Promise<ClusterView> {
    const members = this.#ports.members();
    if (members === undefined)
      throw new ClusterError('CLUSTER_STOPPED', 'The node is still starting.');
    await members.add(node);
    return await members.view();
  }

  #nowMs(): number {
    return this.#ports.machine.clock.monotonicMs();
  }

  #refused(socket: TLSSocket, code: string): void {
    this.#log.warn(code, { code, from: socket.remoteAddress }, 'a join request was rejected');
    this.#answer(socket, { ok: false, code });
  }

  #answer(socket: TLSSocket, answer: JoinAnswer): void {
    endWith(socket, encodeJoinAnswer(answer));
  }
}
