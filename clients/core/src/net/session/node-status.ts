// Tracks which nodes are running, for display. The cluster takes some seconds to notice that a node has crashed. So
// when the socket to a node breaks, the node counts as stopped for that long, whatever the cluster reports.

import type { NodeState } from '@rockpool/protocol';
import type { NodeView } from '../../view/client.ts';
import { NODE_BACK_SHOWN_MS, NODE_SUSPECT_MS } from '../limits.ts';

export interface NodeStatus {
  readonly name: string;
  readonly up: boolean;
  /** The time at which the node came back, or 0 if the node has not stopped while this client has been running. */
  readonly restartedMs: number;
  /** Until this time, a report that the node is running is ignored. */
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

/** Marks a node as stopped after its socket broke without a close frame. */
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

/**
 * Even in a large cluster a Raft group may have only three voters, so two stopped nodes may cost it its majority. With
 * fewer than three nodes, one stopped node does.
 */
export function mayLackMajority(statuses: NodeStatuses): boolean {
  const stopped = statuses.filter(({ up }) => !up).length;
  return stopped > (statuses.length >= 3 ? 1 : 0);
}
