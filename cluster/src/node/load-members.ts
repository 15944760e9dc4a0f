// Restores this node's member of every group from the store.

import { createRaft } from '../core/raft.ts';
import type { RaftLimits } from '../core/types.ts';
import { GroupMember, type MemberHooks } from '../driver/group-member.ts';
import { chainChecksum } from '../format/log-entry.ts';
import { KEY_KIND } from '../format/store-key.ts';
import type { MetaState } from '../meta/meta-state.ts';
import type { ClusterTiming } from '../options.ts';
import type { StateMachine } from '../ports.ts';
import { ClientTable } from '../sessions/client-table.ts';
import type { LogStore } from '../store/log-store.ts';
import type { GroupState } from '../store/verify-store.ts';

export interface MemberDeps {
  readonly store: LogStore;
  readonly meta: MetaState;
  readonly machine: StateMachine;
  /** The newest rule version that the state machine knows. */
  readonly newestClusterVersion: number;
  readonly hooks: MemberHooks;
  readonly timing: Pick<ClusterTiming, 'electionTicks' | 'heartbeatTicks'>;
  readonly limits: RaftLimits;
  /** Returns another integer on each call, because equal seeds would make elections tie. */
  readonly drawSeed: () => number;
}

export interface LoadedMembers {
  readonly groups: readonly number[];
  readonly members: readonly GroupMember[];
  /** By group: the commit index when the node started. */
  readonly commitAtStart: ReadonlyMap<number, number>;
}

export async function loadMembers(deps: MemberDeps): Promise<LoadedMembers> {
  const { shardGroups } = deps.meta.slotTable;
  const groups = Array.from({ length: shardGroups + 1 }, (_, group) => group);
  const commitAtStart = new Map<number, number>();
  const members: GroupMember[] = [];
  for (const group of groups) {
    const state = await deps.store.loadGroup(group);
    commitAtStart.set(group, Math.max(state.hardState?.commit ?? 0, state.applied.index));
    const sessions = new ClientTable(group, await deps.store.loadAll(KEY_KIND.session, group));
    members.push(restoreMember(group, state, sessions, deps));
  }
  return { groups, commitAtStart, members };
}

function restoreMember(
  group: number,
  state: GroupState,
  sessions: ClientTable,
  deps: MemberDeps,
): GroupMember {
  const { store, meta, machine, newestClusterVersion, hooks, timing, limits } = deps;
  const { nodeId: self, bootNumber: boot } = store.identity;
  const raft = createRaft({
    group,
    self,
    boot,
    electionTicks: timing.electionTicks,
    heartbeatTicks: timing.heartbeatTicks,
    seed: deps.drawSeed(),
    chainChecksum,
    hardState: state.hardState,
    log: state.log,
    applied: state.applied.index,
    limits,
  });
  return new GroupMember({
    group,
    self,
    raft,
    store,
    apply: {
      machine,
      newestClusterVersion,
      slots: state.slots,
      meta: group === 0 ? meta : undefined,
      sessions,
      getMany: (keys) => store.getMany(keys),
    },
    hooks,
    logRows: state.logRows,
    applied: state.applied,
  });
}
