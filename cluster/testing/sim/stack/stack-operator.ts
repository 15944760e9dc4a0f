// An operator who adds, removes and replaces nodes at random; machines whose node refused its disk are
// replaced first. Once a member lists a new machine, the machine's store is created from that member's view,
// as `rockpool join` does.

import { EMPTY_CONFIGURATION } from '../../../src/core/configuration.ts';
import { DATA_VERSION } from '../../../src/format/identity.ts';
import { FIRST_CLUSTER_VERSION } from '../../../src/meta/meta-records.ts';
import type { ClusterNode } from '../../../src/node/cluster-node.ts';
import { storeRows } from '../../../src/node/store-rows.ts';
import { NodeError } from '../../../src/node-error.ts';
import { ClusterError, type ClusterView } from '../../../src/ports.ts';
import { LogStore } from '../../../src/store/log-store.ts';
import type { Random } from '../random.ts';
import { openModel } from './cluster-version-model.ts';
import type { Membership, SimMachine } from './sim-machine.ts';
import { membersOf, type NemesisDeps } from './stack-nemesis.ts';

const CHECK_LIST_MS = 500;
/** A removed node learns it from its peers, or is switched off after this time. */
const SWITCHED_OFF_MS = 4_000;
const DOWN_CHANCE = 0.3;
const DOWN_MS = 4_000;
const CUT_OFF_CHANCE = 0.5;
const CUT_OFF_MS = 8_000;
/** The probability of choosing a node that leads a group. */
const LEADER_BIAS = 0.5;
/** With fewer nodes there is a single voter, whose disk would be the only copy. */
const NODES_MIN = 3;

export interface OperatorDeps extends NemesisDeps {
  readonly random: Random;
  readonly broken: (error: unknown) => void;
  /** The highest commit index of any node, by group. */
  readonly committedIndex: (group: number) => number;
}

export class StackOperator {
  readonly #deps: OperatorDeps;

  constructor(deps: OperatorDeps) {
    this.#deps = deps;
  }

  start(): void {
    const { faultSchedule, swarm } = this.#deps;
    if (swarm.spares === 0) return;
    faultSchedule.every('membership', swarm.kinds.get('membership'), (_, random) =>
      this.#change(random),
    );
    this.#checkListLater();
  }

  /** Starts one more change now. */
  inject(): void {
    this.#deps.faultSchedule.once('membership', (random) => this.#change(random));
  }

  /** Whether a node is joining or leaving. */
  get isChanging(): boolean {
    const { machines } = this.#deps;
    return machines.some(({ membership }) => membership === 'invited' || membership === 'leaving');
  }

  /**
   * Removes one more node from a stable cluster. Only the removed node may be down or unreachable, so the
   * removal must complete. Returns undefined if no node can be removed; otherwise a function that tells
   * whether the change has completed.
   */
  lastChange(random: Random): (() => boolean) | undefined {
    const { machines, queue } = this.#deps;
    const members = membersOf(machines);
    const isWhole = members.every(
      ({ membership, cluster, damage }) =>
        membership === 'member' && cluster !== undefined && damage === undefined,
    );
    const fresh = machines.find(({ membership }) => membership === 'spare');
    if (!isWhole || members.length < NODES_MIN) return undefined;
    if (fresh === undefined && members.length === NODES_MIN) return undefined;
    const former = this.#pickNodeToRemove(members, random);
    const asked = random.pick(members.filter((machine) => machine !== former));
    this.#maybeMakeUnavailable(former, random, (delayMs, run) => queue.after(delayMs, run));
    this.#removeNode(asked, former, fresh);
    return () => former.membership !== 'leaving';
  }

  #change(random: Random): void {
    const { machines, faultSchedule } = this.#deps;
    const members = membersOf(machines);
    const asked = random.pick(members);
    const others = members.filter((machine) => machine !== asked);
    const fresh = machines.find(({ membership }) => isOutside(membership));
    const refused = others.find(({ isRetired }) => isRetired);
    const draw = random.unit();
    const isReplaced = fresh !== undefined && (refused !== undefined || draw < 0.3);
    if (fresh !== undefined && !isReplaced && draw < 0.8) {
      this.#ask(asked, 'operator.join', { fresh }, (cluster) => cluster.members.add(fresh.node));
      return;
    }
    const staying = members.filter(({ membership }) => membership === 'member');
    if (isReplaced ? others.length <= 1 : staying.length <= NODES_MIN) return;
    const former = (isReplaced && refused) || this.#pickNodeToRemove(others, random);
    this.#maybeMakeUnavailable(former, random, (delayMs, run) => faultSchedule.later(delayMs, run));
    this.#removeNode(asked, former, isReplaced ? fresh : undefined);
  }

  #pickNodeToRemove(among: readonly SimMachine[], random: Random): SimMachine {
    const leading = among.filter(({ cluster }) =>
      cluster?.groups.some((group) => group > 0 && cluster.isLeader(group)),
    );
    return random.pick(random.chance(LEADER_BIAS) && leading.length > 0 ? leading : among);
  }

  #removeNode(asked: SimMachine, former: SimMachine, fresh: SimMachine | undefined): void {
    if (fresh === undefined) {
      this.#ask(asked, 'operator.leave', { former }, (cluster) =>
        cluster.members.remove(former.id, { until: 'agreed' }),
      );
      return;
    }
    this.#ask(asked, 'operator.replace', { fresh, former }, (cluster) =>
      cluster.members.replace(former.id, fresh.node, { until: 'agreed' }),
    );
  }

  /**
   * Sometimes the removed node is down and returns later. Or it is only unreachable for the leader of the
   * meta group, and continues to lead its own groups with the nodes that it reaches.
   */
  #maybeMakeUnavailable(
    former: SimMachine,
    random: Random,
    later: (delayMs: number, run: () => void) => void,
  ): void {
    const { coverage, network, machines } = this.#deps;
    const draw = random.unit();
    if (!former.isUp || draw > DOWN_CHANCE + CUT_OFF_CHANCE) return;
    if (draw < DOWN_CHANCE) {
      coverage.count('operator.died');
      former.crash();
      later(random.exponential(DOWN_MS), () => former.start());
      return;
    }
    const leader = machines.find(({ cluster }) => cluster?.isLeader(0) === true);
    if (leader === undefined || leader === former) return;
    coverage.count('partitionWithBridge');
    network.cut(leader.id, former.id);
    network.cut(former.id, leader.id);
    later(random.rate(0.5, 2) * CUT_OFF_MS, () => {
      network.healLink(leader.id, former.id);
      network.healLink(former.id, leader.id);
    });
  }

  /** A refused change has not happened; one without an answer may have. */
  #ask(
    { cluster, loop }: SimMachine,
    event: 'operator.join' | 'operator.leave' | 'operator.replace',
    { fresh, former }: { readonly fresh?: SimMachine; readonly former?: SimMachine },
    ask: (cluster: ClusterNode) => Promise<void>,
  ): void {
    const { coverage, broken } = this.#deps;
    if (cluster === undefined || loop === undefined || loop.isPaused) return;
    const before = [fresh?.membership, former?.membership] as const;
    coverage.count(event);
    if (fresh !== undefined) fresh.membership = 'invited';
    if (former !== undefined) former.membership = 'leaving';
    const failed = (error: unknown): void => {
      if (error instanceof ClusterError) return;
      if (!(error instanceof NodeError)) {
        broken(error);
        return;
      }
      coverage.count('operator.refused');
      // Unless another member has added or removed the machine in the meantime.
      if (fresh?.membership === 'invited' && before[0] !== undefined) fresh.membership = before[0];
      if (former?.membership === 'leaving' && before[1] !== undefined) {
        former.membership = before[1];
      }
    };
    loop.enter(() => void ask(cluster).catch(failed));
  }

  #checkListLater(): void {
    this.#deps.queue.after(CHECK_LIST_MS, () => {
      for (const { cluster, loop } of this.#deps.machines) {
        if (cluster !== undefined && loop?.isPaused !== true) this.#updateMembership(cluster);
      }
      this.#checkListLater();
    });
  }

  /** Whatever a member lists is committed. */
  #updateMembership(cluster: ClusterNode): void {
    const { machines, coverage, queue, random, committedIndex, broken } = this.#deps;
    const view = cluster.members.view();
    const applied = cluster.status().groups[0]?.appliedIndex ?? 0;
    const listed = new Set(view.nodes.map(({ id }) => id));
    for (const machine of machines) {
      const { membership } = machine;
      if (membership === 'invited' && listed.has(machine.id)) {
        machine.membership = 'member';
        coverage.count('operator.joined');
        machine.joinedIndex = committedIndex(0);
        this.#fill(machine, view).then(() => machine.start(), broken);
      } else if (
        membership === 'leaving' &&
        !listed.has(machine.id) &&
        applied >= machine.joinedIndex
      ) {
        machine.membership = 'left';
        coverage.count('operator.left');
        queue.after(random.rate(0, SWITCHED_OFF_MS), () => machine.leaveDown());
      }
    }
  }

  async #fill({ model, node }: SimMachine, view: ClusterView): Promise<void> {
    const { clusterId, realm, nodes, slotTable } = view;
    const { id: nodeId, incarnation } = node;
    const identity = { dataVersion: DATA_VERSION, clusterId, realm, nodeId, incarnation };
    const store = openModel(model, this.#deps.swarm.disk.pageRows);
    const rows = storeRows(nodes, {
      slotTable,
      configuration: EMPTY_CONFIGURATION,
      level: FIRST_CLUSTER_VERSION,
    });
    await LogStore.create(store, { ...identity, bootNumber: 0 }, rows);
  }
}

function isOutside(membership: Membership): boolean {
  return membership === 'spare' || membership === 'invited';
}
