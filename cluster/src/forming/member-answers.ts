// What a member of a cluster answers to those who have its secret, [FORM-3].

import { NodeError } from '../node-error.ts';
import type { ClusterMembers } from '../ports.ts';
import type { Answer } from './decisions.ts';
import type { FormRequest, JoinRequest } from './messages.ts';

/** If the former node has not left by then, the new one asks again. */
const DEPARTURE_MS = 30_000;

export interface MemberPorts {
  readonly members: Pick<ClusterMembers, 'view' | 'add' | 'remove' | 'replace'>;
  /** Whether every group has a leader, and this node has caught up. */
  isReady(): boolean;
  /** The fewest voters that a group has. */
  voters(): number;
  /** Asks the node at an address for its status. */
  statusAt(address: string): Promise<Answer>;
}

/** Rejects with NodeError or ClusterError if a node cannot join. */
export async function answerAsMember(request: FormRequest, ports: MemberPorts): Promise<Answer> {
  if (request.kind === 'join') await admit(request, ports);
  return { kind: 'member', view: await ports.members.view(), voters: ports.voters() };
}

async function admit({ node, former, boot }: JoinRequest, ports: MemberPorts): Promise<void> {
  const { members } = ports;
  // A departure would otherwise begin that a group without a majority can never finish.
  if (!ports.isReady()) throw new NodeError('FORM_NO_MAJORITY', '');
  // Only this shows that the former node has lost its data. The new one may have been given its address by mistake.
  const there = await ports.statusAt(node.peerAddress);
  if (there.kind !== 'empty' || there.boot !== boot) {
    const found = there.kind === 'failure' ? there.message : 'Another node answers.';
    throw new NodeError('FORM_WRONG_ADDRESS', `${node.peerAddress}: ${found}`);
  }
  const atAddress = async () =>
    (await members.view()).nodes.filter(({ peerAddress }) => peerAddress === node.peerAddress);
  // The request names the former node. If the member looked for one, a delayed request could remove the node that a later
  // request has added.
  const listed = (await atAddress()).find(({ id }) => id === former);
  if (listed !== undefined && listed.name !== node.name) {
    return members.replace(listed.id, node, { until: 'agreed' });
  }
  if (listed !== undefined) await members.remove(listed.id, { timeoutMs: DEPARTURE_MS });
  if ((await atAddress()).length > 0) throw new NodeError('MEMBER_ADDRESS_TAKEN', '');
  await members.add(node);
}
