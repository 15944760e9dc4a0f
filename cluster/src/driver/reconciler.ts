// Adapts the members of each group to the current list of nodes, and spreads the votes and leaders.
// The group's leader does it one change at a time, and the core refuses any change that is not safe yet. So the
// process continues after any crash, and no client has to wait for it.

import { type ConfigurationChange, isMember } from '../core/configuration.ts';
import type { RaftStatus } from '../core/types.ts';
import { META_GROUP } from '../meta/slot-groups.ts';
import { VOTER_TARGET_CLUSTER_VERSION, type VoterTarget } from '../meta/voter-target.ts';
import type { ClusterLogger } from '../options.ts';
import type { GroupMember } from './group-member.ts';
import { LeaderBalance, type LedGroup } from './leader-balance.ts';
import { nextChange, voterTargetOf } from './placement.ts';
import type { Places } from './places.ts';
import { Presences } from './presence.ts';
import { VoteShares } from './vote-shares.ts';

/** Once per second with the default tick. */
const EVERY_TICKS = 20;
/** Entries that a learner may lack; the core makes the final decision. */
const LAG_MAX = 64;

export interface NodesView {
  readonly staying: readonly string[];
  readonly leaving: readonly string[];
  readonly clusterVersion: number;
  readonly voterTarget: VoterTarget | undefined;
  /** The nodes whose disk is nearly full. */
  readonly full: readonly { readonly id: string }[];
  isDeparting(node: string): boolean;
}

export interface ReconcilerPorts {
  readonly self: string;
  readonly logger: ClusterLogger;
  readonly isConnected: (node: string) => boolean;
  /** Such a node is not asked to lead. */
  readonly hasWrongClock: (node: string) => boolean;
  readonly places: Pick<Places, 'machineOf' | 'zoneOf'>;
  nodes(): NodesView;
  wake(group: number): void;
  /** As far as this node knows, no group has the node as a member. */
  departed(node: string): void;
  /** Called again until the meta group has stored it. */
  proposeTarget(target: VoterTarget): void;
}

interface GroupView {
  readonly member: GroupMember;
  readonly status: RaftStatus;
}

export class Reconciler {
  readonly #members: ReadonlyMap<number, GroupMember>;
  readonly #ports: ReconcilerPorts;
  readonly #balance = new LeaderBalance();
  readonly #presences: Presences;
  #ticks = 0;
  #dueTick = EVERY_TICKS;

  constructor(members: ReadonlyMap<number, GroupMember>, ports: ReconcilerPorts) {
    this.#members = members;
    this.#ports = ports;
    this.#presences = new Presences(ports.self);
  }

  tick(): void {
    this.#ticks += 1;
    if (this.#ticks < this.#dueTick) return;
    const { self, isConnected, places } = this.#ports;
    const nodes = this.#ports.nodes();
    // Leaders that decide at the same moment overshoot together. With intervals that differ, they do not do so again.
    this.#dueTick = this.#ticks + EVERY_TICKS + Math.max(0, nodes.staying.indexOf(self));
    this.#presences.observe(this.#ticks, nodes.staying, isConnected);
    this.#handOverIfFull();
    const all = [...this.#members.values()];
    if (all.some(({ raft }) => raft.role === 'leader')) {
      const groups = all.map((member) => ({ member, status: member.raft.status() }));
      const voters = groups.flatMap(({ status }) => status.configuration.voters);
      const shares = new VoteShares(voters, places.machineOf);
      // Leaders come first, because a group whose voters are changing cannot be transferred.
      const transferred = this.#spreadLeaders(groups);
      for (const each of groups) {
        if (each.member.group !== transferred) this.#advance(each, nodes, shares);
      }
    }
    if (this.#members.get(META_GROUP)?.raft.role !== 'leader') return;
    for (const node of nodes.leaving) if (this.#isInNoGroup(node)) this.#ports.departed(node);
    this.#updateTarget(nodes);
  }

  /** The connection to the node broke. */
  lost(node: string): void {
    this.#presences.lost(node);
  }

  #updateTarget({ clusterVersion, staying, voterTarget }: NodesView): void {
    if (clusterVersion < VOTER_TARGET_CLUSTER_VERSION) return;
    const { machineOf, zoneOf } = this.#ports.places;
    const target = voterTargetOf({ staying, presenceOf: this.#presences.of, machineOf, zoneOf });
    if (target !== undefined && target !== voterTarget) this.#ports.proposeTarget(target);
  }

  /** A node stops when a write fails, and its groups would then wait for an election. */
  #handOverIfFull(): void {
    const { self, hasWrongClock, wake } = this.#ports;
    if (!this.#isFull(self)) return;
    for (const { raft, group } of this.#members.values()) {
      const status = raft.status();
      if (!isSettledLeader(status)) continue;
      const successor = status.configuration.voters.find((node) => {
        return isCaughtUp(status, node) && !this.#isFull(node) && !hasWrongClock(node);
      });
      if (successor === undefined) continue;
      wake(group);
      raft.transfer(successor);
    }
  }

  #isFull(node: string): boolean {
    return this.#ports.nodes().full.some(({ id }) => id === node);
  }

  #advance({ member, status }: GroupView, nodes: NodesView, shares: VoteShares): void {
    if (!isSettledLeader(status)) return;
    const { self, isConnected, places } = this.#ports;
    const { group } = member;
    const change = nextChange({
      group,
      configuration: status.configuration,
      staying: nodes.staying,
      target: nodes.voterTarget,
      isDeparting: (node) => nodes.isDeparting(node),
      mustReceiveLog: (node) => group === META_GROUP && this.#isInOtherGroup(node),
      isCaughtUp: (learner) => isConnected(learner) && isCaughtUp(status, learner),
      presenceOf: this.#presences.of,
      machineOf: places.machineOf,
      zoneOf: places.zoneOf,
      shares,
      leader: self,
    });
    if (change === undefined) return;
    this.#propose(member, change);
    shares.add(status.configuration.voters, -1);
    shares.add(member.raft.status().configuration.voters, 1);
  }

  /** Returns the group whose transfer it has begun. */
  #spreadLeaders(groups: readonly GroupView[]): number | undefined {
    const { self, isConnected, places, hasWrongClock } = this.#ports;
    const mayLead = (node: string) => {
      const isFit = !hasWrongClock(node) && !this.#isFull(node);
      return this.#presences.of(node) === 'steady' && isFit;
    };
    const led = groups.map(({ member: { group }, status }): LedGroup => {
      const { leader, configuration } = status;
      const isReached = leader !== undefined && (leader === self || isConnected(leader));
      const voters = isSettledLeader(status) ? configuration.voters : [];
      const successors = voters.filter((node) => isCaughtUp(status, node) && mayLead(node));
      return { group, leader: isReached ? leader : undefined, successors };
    });
    const transfer = this.#balance.check(led, places.machineOf);
    if (transfer === undefined) return undefined;
    this.#ports.wake(transfer.group);
    this.#members.get(transfer.group)?.raft.transfer(transfer.to);
    return transfer.group;
  }

  #propose({ group, raft }: GroupMember, change: ConfigurationChange): void {
    const { logger } = this.#ports;
    const result = raft.proposeConfiguration(change);
    this.#ports.wake(group);
    if (result.ok) logger.info({ group, ...change }, 'changing the members of a group');
    else
      logger.debug(
        { group, ...change, code: result.code },
        'a membership change is not possible yet; it will be tried again',
      );
  }

  /**
   * Whether a group other than the meta group still has the node as a member. Until none has, the node stays
   * in the meta group, because only the list of nodes there tells it that it must leave. It may lead one of
   * the other groups, and only the leader changes the members of a group.
   */
  #isInOtherGroup(node: string): boolean {
    return [...this.#members.values()].some(({ group, raft }) => {
      const { configuration } = raft.status();
      // A node that has just joined does not know the members of a group until it gets the group's snapshot.
      const isUnknown = configuration.voters.length === 0;
      return group !== META_GROUP && (isUnknown || isMember(configuration, node));
    });
  }

  #isInNoGroup(node: string): boolean {
    return [...this.#members.values()].every(({ raft }) => {
      const { configuration, configurationIndex, commit } = raft.status();
      const isSettled = configurationIndex <= commit && configuration.voters.length > 0;
      return isSettled && !isMember(configuration, node);
    });
  }
}

function isSettledLeader(status: RaftStatus): boolean {
  const { role, configuration, configurationIndex, commit, transferTo } = status;
  const isChanging = configuration.outgoing.length > 0 || configurationIndex > commit;
  return role === 'leader' && !isChanging && transferTo === undefined;
}

function isCaughtUp({ followers, lastIndex }: RaftStatus, learner: string): boolean {
  const follower = followers.find(({ node }) => node === learner);
  if (follower === undefined || !follower.isLive) return false;
  return follower.state === 'replicate' && lastIndex - follower.matchIndex <= LAG_MAX;
}
