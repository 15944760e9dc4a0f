// Handles the operator's requests to add, remove and replace nodes, and to renew a key. Nodes are given by name or id.

import {
  type Cluster,
  ClusterError,
  type ClusterMembers,
  type NewNode,
  NodeError,
} from '@rockpool/cluster';
import type {
  ControlAnswer,
  ControlRequest,
  DepartureAnswer,
  RenewalAnswer,
  TokenAnswer,
} from './control-messages.ts';

type MemberRequest = Extract<ControlRequest, { op: 'token' | 'remove' | 'replace' | 'renew-key' }>;

export async function changeMembers(
  cluster: Cluster,
  request: MemberRequest,
): Promise<ControlAnswer> {
  try {
    return { ok: true, value: await change(cluster, request) };
  } catch (error) {
    if (!(error instanceof NodeError || error instanceof ClusterError)) throw error;
    return { ok: false, code: error.code, detail: error.message };
  }
}

async function change(
  cluster: Cluster,
  request: MemberRequest,
): Promise<TokenAnswer | DepartureAnswer | RenewalAnswer> {
  const { members } = cluster;
  if (request.op === 'renew-key') {
    const away = cluster.nodes.peers().filter(({ connected }) => !connected);
    await members.renewKey();
    return { name: cluster.identity.name, away: away.map(({ node }) => node.name) };
  }
  if (request.op === 'token') {
    return await members.invite(request.address === '' ? {} : { address: request.address });
  }
  const former = await findNode(members, request.op === 'remove' ? request.node : request.former);
  // Wait only until the change is committed. The command shows the rest of its progress by reading the node's status.
  if (request.op === 'remove') await members.remove(former.id, { until: 'agreed' });
  else await members.replace(former.id, await findNode(members, request.node), { until: 'agreed' });
  return { id: former.id, name: former.name };
}

async function findNode(members: ClusterMembers, word: string): Promise<NewNode> {
  const { nodes } = await members.view();
  const node = nodes.find(({ id, name }) => name === word || id === word);
  if (node !== undefined) return node;
  const known = nodes.map(({ name }) => name).sort();
  throw new NodeError(
    'MEMBER_UNKNOWN',
    `"${word.slice(0, 64)}" is not one of its nodes: ${known.join(', ')}.`,
  );
}
