// What a member of a cluster answers to those who have its secret, [FORM-3].

import { NodeError } from '../node-error.ts';
import type { ClusterMembers, ClusterView, NewNode } from '../ports.ts';
import type { Answer } from './decisions.ts';
import type { FormRequest } from './messages.ts';

/** If the former node has not left by then, the new one asks again. */
const DEPARTURE_MS = 30_000;

export interface MemberPorts {
  readonly members: Pick<ClusterMembers, 'view' | 'add' | 'remove'>;
  isConnected(nodeId: string): boolean;
}

/** Rejects with NodeError or ClusterError if a node cannot join. */
export async function answerAsMember(request: FormRequest, ports: MemberPorts): Promise<Answer> {
  if (request.kind === 'join') await admit(request.node, request.former, ports);
  return { kind: 'member', view: await ports.members.view() };
}

/**
 * The request names the former node, and the member does not look for one. Otherwise a request that was delayed could remove
 * the node that a later request has added.
 */
async function admit(node: NewNode, former: string | undefined, ports: MemberPorts): Promise<void> {
  const { members, isConnected } = ports;
  const atAddress = ({ nodes }: ClusterView) =>
    nodes.filter(({ peerAddress }) => peerAddress === node.peerAddress).map(({ id }) => id);
  // A node that is connected has its data. Two nodes were then given the same address by mistake.
  if (former && atAddress(await members.view()).includes(former) && !isConnected(former)) {
    await members.remove(former, { timeoutMs: DEPARTURE_MS });
  }
  if (atAddress(await members.view()).length > 0) {
    throw new NodeError('MEMBER_ADDRESS_TAKEN', `It is ${node.peerAddress}.`);
  }
  await members.add(node);
}
