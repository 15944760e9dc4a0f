// Which nodes are running, for display. The nodes detect a crash some seconds late, so a node whose socket
// just broke counts as stopped until their list is up to date.

import type { NodeState } from '@rockpool/protocol';
import type { NodeView } from '../../view/client.ts';
import { NODE_BACK_SHOWN_MS, NODE_SUSPECT_MS } from '../limits.ts';

export interface NodeStatus {
  readonly name: string;
  readonly up: boolean;
  /** When the node came back; 0 if it has not stopped in this run. */
  readonly restartedMs: number;
  /** Until then, a report that the node is running is ignored. */
  readonly suspectUntilMs: number;
}

export type NodeStatuses = readonly NodeStatus[];

export interface NodeStatusChange {
  readonly statuses: NodeStatuses;
  readonly stopped: readonly string[];
  readonly restarted: readonly string[];
}

/** Applies the node list that a node sent. */
export function applyNodeList(
  statuses: NodeStatuses,
  states: readonly NodeState[],
  nowMs: number,
): NodeStatusChange {
  const stopped: string[] = [];
  const restarted: string[] = [];
  const next = states.map((state): NodeStatus => {
    const before = statuses.find((node) => node.name === state.name);
    const up = state.up === 1 && nowMs >= (before?.suspectUntilMs ?? 0);
    if (before === undefined) return { name: state.name, up, restartedMs: 0, suspectUntilMs: 0 };
    if (before.up === up) return before;
    (up ? restarted : stopped).push(state.name);
    return { ...before, up, restartedMs: up ? nowMs : 0 };
  });
  return { statuses: next, stopped, restarted };
}

/** The socket to this node broke without a close frame. */
export function markNodeStopped(
  statuses: NodeStatuses,
  name: string,
  nowMs: number,
): NodeStatusChange {
  const before = statuses.find((node) => node.name === name);
  if (before === undefined) return { statuses, stopped: [], restarted: [] };
  const node = { ...before, up: false, suspectUntilMs: nowMs + NODE_SUSPECT_MS };
  const next = statuses.map((each) => (each === before ? node : each));
  return { statuses: next, stopped: before.up ? [name] : [], restarted: [] };
}

export function nodeViews(statuses: NodeStatuses, nowMs: number): readonly NodeView[] {
  return statuses.map(({ name, up, restartedMs }) => ({
    name,
    up,
    justBack: up && restartedMs > 0 && nowMs - restartedMs < NODE_BACK_SHOWN_MS,
  }));
}

/** A group may have just three voters, so only the loss of one node among three or more is sure to leave a majority. */
export function mayLackMajority(statuses: NodeStatuses): boolean {
  const stopped = statuses.filter(({ up }) => !up).length;
  return stopped > (statuses.length >= 3 ? 1 : 0);
}
