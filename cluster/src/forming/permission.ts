// The operator's permission to found a cluster, [FORM-4]. It is stored nowhere, so no restart of a node repeats it.

import { emptyNodesIn, foundingObstacle, membersIn } from './decisions.ts';
import type { FormingPorts } from './empty-node.ts';

/** A group has this many voters as soon as there are as many nodes. */
const VOTERS = 3;

export interface Permission {
  readonly size: number;
  /** What the founder gets. */
  readonly order: string;
  /** Whether to go on if a node sees backups, which show that there has been a cluster. */
  readonly despiteBackups: boolean;
}

export type FormingResult =
  | { readonly kind: 'formed' | 'exists'; readonly clusterId: string }
  | { readonly kind: 'backups'; readonly at: string; readonly backup: string }
  | { readonly kind: 'failed'; readonly at: string; readonly message: string }
  /** `perhaps`: the founder was asked, and its answer has not come. */
  | { readonly kind: 'gaveUp'; readonly founded: 'no' | 'perhaps' | 'yes' };

/** Waits for all nodes, lets one found a cluster, and waits until the others have joined it. */
export async function permitForming(
  { size, order, despiteBackups }: Permission,
  ports: FormingPorts,
): Promise<FormingResult> {
  let isAnswerLost = false;
  do {
    const survey = await ports.survey();
    const [member] = membersIn(survey);
    if (member !== undefined) {
      return isAnswerLost
        ? allJoined(size, ports)
        : { kind: 'exists', clusterId: member.view.clusterId };
    }
    const nodes = emptyNodesIn(survey);
    const { at, backup } = nodes.find((node) => node.backup !== '') ?? {};
    const obstacle = foundingObstacle(survey, size);
    const [founder] = nodes;
    if (obstacle !== undefined || founder === undefined) {
      ports.report(obstacle ?? '');
      continue;
    }
    if (at && backup && !despiteBackups) return { kind: 'backups', at, backup };
    const answer = await ports.ask(founder.at, { kind: 'found', order });
    if (answer.kind !== 'failure') return allJoined(size, ports);
    const { code, message } = answer;
    if (code === 'JOIN_UNREACHABLE') isAnswerLost = true;
    else if (code !== 'FORM_NOT_YET') return { kind: 'failed', at: founder.address, message };
    ports.report(message);
  } while (await ports.pause());
  return { kind: 'gaveUp', founded: isAnswerLost ? 'perhaps' : 'no' };
}

async function allJoined(size: number, ports: FormingPorts): Promise<FormingResult> {
  do {
    const members = membersIn(await ports.survey());
    const [first] = members;
    // At first the founder is the only voter. The cluster survives its loss only once each group has three.
    const isSafe = size < VOTERS || members.every(({ voters }) => voters >= VOTERS);
    if (first !== undefined && members.length >= size && isSafe) {
      return { kind: 'formed', clusterId: first.view.clusterId };
    }
    ports.report(
      members.length < size
        ? `${members.length} of ${size} nodes are in the cluster.`
        : 'All nodes are in the cluster, and get their votes.',
    );
  } while (await ports.pause());
  return { kind: 'gaveUp', founded: 'yes' };
}
