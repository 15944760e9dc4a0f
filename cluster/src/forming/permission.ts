// The operator's permission to found a cluster, [FORM-4]. It is stored nowhere, so no restart of a node repeats it.

import { emptyNodesIn, foundingObstacle, membersIn, type Survey } from './decisions.ts';
import type { FormingPorts } from './empty-node.ts';

/** After these the founder is asked again. */
const PASSING = ['FORM_NOT_YET', 'JOIN_UNREACHABLE'];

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
  | { readonly kind: 'gaveUp'; readonly isFounded: boolean };

/** Waits for all nodes, lets one found a cluster, and waits until the others have joined it. */
export async function permitForming(
  { size, order, despiteBackups }: Permission,
  ports: FormingPorts,
): Promise<FormingResult> {
  let hasAsked = false;
  do {
    const survey = await ports.survey();
    const [member] = membersIn(survey);
    if (member !== undefined) {
      // The answer of the founder may have been lost.
      return hasAsked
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
    hasAsked = true;
    const answer = await ports.ask(founder.at, { kind: 'found', order });
    if (answer.kind !== 'failure') return allJoined(size, ports);
    const { code, message } = answer;
    if (!PASSING.includes(code)) return { kind: 'failed', at: founder.address, message };
    ports.report(message);
  } while (await ports.pause());
  return { kind: 'gaveUp', isFounded: false };
}

async function allJoined(size: number, ports: FormingPorts): Promise<FormingResult> {
  do {
    const survey = await ports.survey();
    const clusterId = membersIn(survey)[0]?.view.clusterId;
    const joined = joinedIn(survey);
    if (clusterId !== undefined && joined >= size) return { kind: 'formed', clusterId };
    ports.report(`${joined} of ${size} nodes are in the cluster.`);
  } while (await ports.pause());
  return { kind: 'gaveUp', isFounded: true };
}

/** A node may answer at several addresses, so the list of nodes must be long enough too. */
function joinedIn(survey: Survey): number {
  const members = membersIn(survey);
  return Math.min(members.length, Math.max(0, ...members.map(({ view }) => view.nodes.length)));
}
