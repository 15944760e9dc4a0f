// What follows from a survey of the nodes: through whom an empty node joins, and whether a cluster may be founded.

import { parseAddress } from '../format/address.ts';
import type { ClusterView } from '../ports.ts';

/** Clients accept no longer name of a node. */
const NAME_LENGTH_MAX = 16;

export interface EmptyStanding {
  readonly kind: 'empty';
  /** Random for each process. It tells two nodes apart, and a node from its earlier life. */
  readonly boot: string;
  /** How many nodes it expects. */
  readonly size: number;
  /** Where the other nodes reach it; empty until it knows. */
  readonly address: string;
  /** It is joining or founding a cluster, and may have one at any moment. */
  readonly isBusy: boolean;
  /** The newest backup that it sees, or empty. */
  readonly backup: string;
}

/** What a node has answered. A failure is also what a node that cannot be reached gives. */
export type Answer =
  | EmptyStanding
  /** `voters`: the fewest that one of its groups has. */
  | { readonly kind: 'member'; readonly view: ClusterView; readonly voters: number }
  | { readonly kind: 'failure'; readonly code: string; readonly message: string };

/** The answers of all addresses at which nodes are expected. */
export type Survey = readonly { readonly at: string; readonly answer: Answer }[];

export function membersIn(survey: Survey) {
  return survey.flatMap(({ at, answer }) => (answer.kind === 'member' ? { at, ...answer } : []));
}

/** A node that answers at several addresses counts once. The one with the lowest address comes first. */
export function emptyNodesIn(survey: Survey) {
  const nodes = survey.flatMap(({ at, answer }) =>
    answer.kind === 'empty' ? { at, ...answer } : [],
  );
  return [...new Map(nodes.map((node) => [node.boot, node])).values()].sort((one, other) =>
    one.address < other.address ? -1 : 1,
  );
}

/**
 * Why no cluster may be founded now; undefined if all `size` nodes answer, and all are empty. `founder` is the boot of the
 * node that asks, which is busy for that very reason.
 */
export function foundingObstacle(survey: Survey, size: number, founder = ''): string | undefined {
  const [member] = membersIn(survey);
  if (member !== undefined) return `The node at ${member.at} belongs to a cluster.`;
  for (const { at, answer } of survey) {
    if (answer.kind === 'failure') return `${at}: ${answer.message}`;
  }
  const nodes = emptyNodesIn(survey);
  if (nodes.length !== size) return `${size} nodes are expected, and ${nodes.length} found.`;
  for (const [index, { at, address, isBusy, boot, size: expected }] of nodes.entries()) {
    if (expected !== size) return `The node at ${at} expects ${expected} nodes, not ${size}.`;
    if (address === '') return `The node at ${at} has not found its own address yet.`;
    if (address === nodes[index - 1]?.address) return `Two nodes have the address ${address}.`;
    if (isBusy && boot !== founder) return `The node at ${at} is joining or founding a cluster.`;
  }
  return undefined;
}

/**
 * Why the node `boot` must not found a cluster after two surveys, one after the other. The answers of one survey come at
 * different times, so a cluster could move on between them, from nodes that are not asked yet to those that were. But a
 * process that has had a cluster never says "empty" again. So if the same processes were empty in both surveys, there was a
 * moment between the two at which all were.
 */
export function founderObstacle(
  surveys: readonly [Survey, Survey],
  { size, boot }: Pick<EmptyStanding, 'size' | 'boot'>,
): string | undefined {
  const obstacle = surveys.map((survey) => foundingObstacle(survey, size, boot)).find(Boolean);
  if (obstacle !== undefined) return obstacle;
  const [first = [], second = []] = surveys.map((it) => emptyNodesIn(it).map((node) => node.boot));
  if (first.join() !== second.join()) return 'A node has just restarted.';
  return first[0] === boot ? undefined : 'Only the node with the lowest address founds a cluster.';
}

/** A name that no listed node has. */
export function freeName(address: string, listed: ClusterView['nodes']): string {
  const taken = new Set(listed.map(({ name }) => name));
  const numbers = Array.from({ length: taken.size + 1 }, (_, index) => String(index + 1));
  return [...namesIn(address), ...numbers].find((name) => !taken.has(name)) ?? '';
}

/** `rockpool-2.peers` suggests the name rockpool-2, and `node-2.peers` the name 2. An IP address suggests none. */
function namesIn(address: string): readonly string[] {
  const [, label] = /^(?:node-)?([a-z\d-]+)(?:\.|$)/i.exec(parseAddress(address)?.host ?? '') ?? [];
  if (label === undefined || /^[\d.]+:/.test(address)) return [];
  return [label.slice(-NAME_LENGTH_MAX).replace(/^-+(?=.)/, '')];
}
