// Adapts the members of each group to the current list of nodes, and spreads the leaders. The group's leader
// does it one change at a time, and the core refuses any change that is not safe yet. So the process continues
// after any crash, and no client has to wait for it.

import { type ConfigurationChange, isMember } from '../core/configuration.ts';
import type { RaftStatus } from '../core/types.ts';
import { META_GROUP } from '../meta/slot-groups.ts';
import type { ClusterLogger } from '../options.ts';
import type { Places } from '../peer/places.ts';
import type { GroupMember } from './group-member.ts';
import { LeaderBalance, type LedGroup, nextTransfer } from './leader-balance.ts';
import { nextChange } from './placement.ts';

/** Once per second with the default tick. */
const EVERY_TICKS = 20;
/** The leaders are counted less often, because that looks at all groups. */
const EVERY_TICKS_FOR_LEADERS = 200;
/** Entries that a learner may lack; the core makes the final decision. */
const LAG_MAX = 64;

export interface NodesView {
  readonly staying: readonly string[];
  readonly leaving: readonly string[];
  isDeparting(node: string): boolean;
}

export interface ReconcilerPorts {
  readonly logger: ClusterLogger;
  readonly places: Pick<Places, 'machineOf' | 'zoneOf' | 'toldBy'>;
  nodes(): NodesView;
  wake(group: number): void;
  /** As far as this node knows, no group has the node as a member. */
  departed(node: string): void;
}

export class Reconciler {
  readonly #members: ReadonlyMap<number, GroupMember>;
  readonly #ports: ReconcilerPorts;
  readonly #balance = new LeaderBalance();
  #ticks = 0;

  constructor(members: ReadonlyMap<number, GroupMember>, ports: ReconcilerPorts) {
    this.#members = members;
    this.#ports = ports;
  }

  tick(): void {
    this.#ticks += 1;
    if (this.#ticks % EVERY_TICKS !== 0) return;
    const nodes = this.#ports.nodes();
    for (const { group, raft } of this.#members.values()) {
      if (raft.role === 'leader') this.#advance(group, nodes);
    }
    if (this.#ticks % EVERY_TICKS_FOR_LEADERS === 0) this.#spreadLeaders();
    if (this.#members.get(META_GROUP)?.raft.role !== 'leader') return;
    for (const node of nodes.leaving) if (this.#isInNoGroup(node)) this.#ports.departed(node);
  }

  #advance(group: number, nodes: NodesView): void {
    const member = this.#members.get(group);
    const status = member?.raft.status();
    if (member === undefined || status === undefined) return;
    const { configuration, configurationIndex, commit, leader } = status;
    if (leader === undefined || configuration.outgoing.length > 0 || configurationIndex > commit)
      return;
    const change = nextChange({
      group,
      configuration,
      staying: nodes.staying,
      isDeparting: (node) => nodes.isDeparting(node),
      mustReceiveLog: (node) => group === META_GROUP && this.#isInOtherGroup(node),
      isCaughtUp: (learner) => isCaughtUp(status, learner),
      machineOf: this.#ports.places.machineOf,
      leader,
    });
    if (change !== undefined) this.#propose(member, change);
  }

  #spreadLeaders(): void {
    const { machineOf } = this.#ports.places;
    const groups = [...this.#members.values()].flatMap(({ group, raft }): LedGroup[] => {
      const status = raft.status();
      const { role, leader, configuration, transferTo } = status;
      if (leader === undefined) return [];
      const isSettled = role === 'leader' && configuration.outgoing.length === 0;
      const successors = isSettled && transferTo === undefined ? configuration.voters : [];
      const live = successors.filter((node) => node !== leader && isCaughtUp(status, node));
      return [{ group, leader, successors: live }];
    });
    const transfer = this.#balance.check(nextTransfer(groups, machineOf));
    if (transfer === undefined) return;
    this.#members.get(transfer.group)?.raft.transfer(transfer.to);
    this.#ports.wake(transfer.group);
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
      return group !== META_GROUP && isMember(configuration, node);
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

function isCaughtUp({ followers, lastIndex }: RaftStatus, learner: string): boolean {
  const follower = followers.find(({ node }) => node === learner);
  if (follower === undefined || !follower.isLive) return false;
  return follower.state === 'replicate' && lastIndex - follower.matchIndex <= LAG_MAX;
}
