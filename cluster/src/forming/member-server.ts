// Serves the connections of forming on the peer port of a member.

import type { TLSSocket } from 'node:tls';
import { Strangers } from '../joining/strangers.ts';
import { NODES_MAX } from '../meta/node-list.ts';
import type { ClusterLogger } from '../options.ts';
import { PacedLog } from '../paced-log.ts';
import { ClusterError, type ClusterMembers, type ClusterStatus } from '../ports.ts';
import type { Answer } from './decisions.ts';
import { answerAsMember } from './member-answers.ts';
import type { FormRequest } from './messages.ts';
import { ask, serve } from './secret-channel.ts';

export interface MemberServerPorts {
  readonly logger: ClusterLogger;
  /** Without it, everybody is refused. */
  readonly secret: string | undefined;
  /** Undefined while the node starts. */
  node():
    | { readonly members: ClusterMembers; ready(): boolean; status(): ClusterStatus }
    | undefined;
}

export class MemberServer {
  readonly #ports: MemberServerPorts;
  readonly #log: PacedLog;
  /** All empty nodes may ask at once. */
  readonly #strangers = new Strangers(NODES_MAX);

  constructor(ports: MemberServerPorts) {
    this.#ports = ports;
    this.#log = new PacedLog(ports.logger);
  }

  /** Resolves to false if the client did not prove the secret. Never rejects. */
  async handle(socket: TLSSocket): Promise<boolean> {
    const { remoteAddress: from } = socket;
    const { secret } = this.#ports;
    const answer = (request: FormRequest) => this.#answer(request);
    if (await serve(socket, { secret, strangers: this.#strangers, answer })) return true;
    const code = 'FORM_SECRET_REFUSED';
    this.#log.warn(code, { code, from }, "refused a node without the cluster's secret");
    return false;
  }

  async #answer(request: FormRequest): Promise<Answer> {
    const { secret = '', logger } = this.#ports;
    const node = this.#ports.node();
    if (node === undefined)
      throw new ClusterError('CLUSTER_STOPPED', 'The node is still starting.');
    const answer = await answerAsMember(request, {
      members: node.members,
      isReady: () => node.ready(),
      voters: () => Math.min(...node.status().groups.map(({ members }) => members.voters.length)),
      statusAt: (address) => ask(secret, address, { kind: 'status' }),
    });
    if (request.kind === 'join') {
      const { id, name, peerAddress } = request.node;
      const fields = { node: id, name, peerAddress, former: request.former };
      logger.info(fields, "a node joined with the cluster's secret");
    }
    return answer;
  }
}
