// Damages disks. Normally the damage stays within what the cluster can tolerate: as long as most disks keep
// their data, nothing is lost and the service continues. In some seeds every disk may be damaged; then nodes
// must refuse to start, and all answers must still be correct.

import type { EventQueue } from '@rockpool/system/testing';
import { KEY_KIND } from '../../../src/format/store-key.ts';
import type { CoverageCounter } from '../coverage.ts';
import type { FaultSchedule } from '../fault-schedule.ts';
import type { Random } from '../random.ts';
import type { Backup } from './cluster-version-model.ts';
import type { SimLastBatchFile } from './sim-last-batch-file.ts';
import type { Damage, SimMachine } from './sim-machine.ts';
import { membersOf } from './stack-nemesis.ts';
import type { StackNetwork } from './stack-network.ts';
import type { StackKind, StackSwarm } from './stack-swarm.ts';

/** The voters of a group; with fewer nodes there is a single voter. */
const VOTERS = 3;
/** The probability that a node with an old disk is isolated at first. */
const ISOLATED_CHANCE = 0.7;
const ISOLATED_MS_MAX = 6_000;
/** The probability that the isolated node still receives messages. */
const RECEIVES_CHANCE = 0.7;
/** The probability of restoring an old copy of the disk instead of a recent state. */
const OLD_COPY_CHANCE = 0.3;
const ALL: readonly [string, string] = ['', '\uffff'];
const ROWS: readonly [string, string] = [String.fromCharCode(KEY_KIND.row), '\uffff'];

export interface DiskNemesisDeps {
  readonly swarm: StackSwarm;
  readonly queue: EventQueue;
  readonly faultSchedule: FaultSchedule;
  readonly machines: readonly SimMachine[];
  readonly network: StackNetwork;
  readonly coverage: CoverageCounter;
  /** Damage more disks than the cluster can tolerate. */
  readonly beyond: boolean;
}

/** A copy of a machine's data, and the peers that the node had then. */
interface MachineBackup {
  readonly peers: readonly string[];
  readonly store: Backup;
  readonly note: ReturnType<SimLastBatchFile['backup']>;
}

export class DiskNemesis {
  readonly #deps: DiskNemesisDeps;
  readonly #backups = new Map<SimMachine, MachineBackup>();

  constructor(deps: DiskNemesisDeps) {
    this.#deps = deps;
  }

  start(): void {
    const { machines, coverage, faultSchedule, queue } = this.#deps;
    this.#every('diskError', (_, random) => {
      random.pick(membersOf(machines)).faults.failNext(random.pick(['append', 'sync'] as const));
    });
    this.#every('diskFull', (lastsMs, random) => {
      const { faults } = random.pick(membersOf(machines));
      faults.isFull = true;
      queue.after(lastsMs, () => {
        faults.isFull = false;
      });
    });
    this.#every('nearlyFull', (lastsMs, random) => {
      const { space } = random.pick(membersOf(machines));
      space.fill();
      queue.after(lastsMs, () => space.clear());
    });
    this.#every('diskReadOnly', (lastsMs, random) => {
      const { faults } = random.pick(membersOf(machines));
      faults.isReadOnly = true;
      queue.after(lastsMs, () => {
        faults.isReadOnly = false;
      });
    });
    this.#every('diskStall', (lastsMs, random) => {
      const victim = random.pick(membersOf(machines));
      if (!victim.isUp) return;
      coverage.count('writeNeverEnds');
      victim.faults.stall();
      // The write never completes, so the process is killed eventually.
      faultSchedule.later(lastsMs, () => {
        if (!victim.faults.isStalled) return;
        victim.crash();
        victim.start();
      });
    });
    this.#every('openFails', (lastsMs, random) => {
      const victim = random.pick(membersOf(machines));
      victim.faults.opensFail = true;
      victim.crash();
      victim.start();
      queue.after(lastsMs, () => {
        victim.faults.opensFail = false;
      });
    });
    this.#every('readFlip', (_, random) => random.pick(membersOf(machines)).faults.flipNextRead());
    this.#every('damage', (lastsMs, random) =>
      this.#damage(random.pick(membersOf(machines)), lastsMs, random),
    );
  }

  /** The machine whose disk may be lost after all other faults have ended; preferably one with a copy. */
  lastVictim(): SimMachine | undefined {
    const { swarm, beyond, machines } = this.#deps;
    if (!swarm.kinds.has('damage') || beyond) return undefined;
    return [...this.#backups.keys(), ...machines].find(
      (machine) => machine.isUp && this.#mayDamage(machine),
    );
  }

  /**
   * In a stable cluster where all nodes know each other's state: restores an old disk, or starts a known node
   * with an empty one.
   */
  lastDamage(victim: SimMachine, random: Random): void {
    const { coverage } = this.#deps;
    victim.crash();
    victim.beforeDamage = victim.model.live.copy();
    const isRestored =
      random.chance(0.7) && this.#restoreOldDisk(victim, random, this.#backups.get(victim));
    coverage.count(isRestored ? 'oldDisk' : 'emptyDisk');
    if (random.chance(ISOLATED_CHANCE)) this.#cutOff(victim, random);
    victim.damage = isRestored ? 'restored' : this.#wipe(victim);
    victim.start();
  }

  /**
   * Restores the machine to an old copy, or to a recent state. False if the peers could not notice it,
   * because they may not know the newest writes yet.
   */
  #restoreOldDisk(
    { id, model, note }: SimMachine,
    random: Random,
    backup?: MachineBackup,
  ): boolean {
    if (backup !== undefined && random.chance(OLD_COPY_CHANCE) && this.#isAnyPeerLeft(backup)) {
      model.restore(backup.store);
      note.restore(backup.note);
      return true;
    }
    const { machines, network } = this.#deps;
    const others = membersOf(machines).filter((machine) => machine.id !== id);
    const heard = Math.min(...others.map((other) => network.newestHeard(id, other.id)));
    const first = model.cutLog(random);
    if (first === undefined || first > heard) return false;
    note.restore([first - 1, 0]);
    return true;
  }

  /** If all peers at the time of the copy have been replaced, the node stays isolated and does no harm. */
  #isAnyPeerLeft({ peers }: MachineBackup): boolean {
    return membersOf(this.#deps.machines).some(({ id }) => peers.includes(id));
  }

  /** While it is isolated, the node may write as many batches as it had lost. */
  #cutOff({ id }: SimMachine, random: Random): void {
    const { machines, network, queue, coverage } = this.#deps;
    const hears = random.chance(RECEIVES_CHANCE);
    coverage.count(hears ? 'oneWayLink' : 'partition');
    for (const other of machines) {
      network.breakOff(id, other.id);
      if (!hears) network.breakOff(other.id, id);
    }
    queue.after(random.rate(500, ISOLATED_MS_MAX), () => network.healLinks());
  }

  #every(kind: StackKind, inject: (lastsMs: number, random: Random) => void): void {
    this.#deps.faultSchedule.every(kind, this.#deps.swarm.kinds.get(kind), inject);
  }

  #mayDamage(victim: SimMachine): boolean {
    const { machines, beyond, swarm } = this.#deps;
    if (victim.damage !== undefined || !victim.isMember) return false;
    if (beyond) return true;
    const members = membersOf(machines);
    const lost = members.filter(({ damage, isRetired }) => damage !== undefined || isRetired);
    return isSettled(members) && lost.length === 0 && swarm.nodes >= VOTERS;
  }

  #damage(victim: SimMachine, lastsMs: number, random: Random): void {
    if (!this.#mayDamage(victim)) return;
    const { swarm, beyond } = this.#deps;
    if (!beyond && (swarm.damageComesLast || (!this.#backups.has(victim) && random.chance(0.5)))) {
      const peers = victim.cluster?.status().peers.map(({ node }) => node.id) ?? [];
      const [store, note] = [victim.model.backup(), victim.note.backup()];
      this.#backups.set(victim, { peers, store, note });
      return;
    }
    // A running process notices only damaged rows, because it holds its log in memory. One that is still starting
    // may have verified the row already, and could not be expected to refuse it.
    if (victim.cluster !== undefined && random.chance(0.4)) {
      if (!victim.model.flipBit(random, ...ROWS)) return;
      victim.damage = 'bitFlip';
      this.#deps.coverage.count('bitFlipped');
      return;
    }
    victim.crash();
    const before = victim.model.live.copy();
    victim.damage = this.#damageStopped(victim, random);
    if (victim.damage !== undefined) victim.beforeDamage = before;
    this.#deps.faultSchedule.later(lastsMs, () => victim.start());
  }

  /** undefined if nothing was damaged, or if no peer knows of the lost data. */
  #damageStopped(victim: SimMachine, random: Random): Damage | undefined {
    const { coverage } = this.#deps;
    const { model, note } = victim;
    switch (random.between(0, 4)) {
      case 0:
        if (!model.damageLog(random)) return undefined;
        coverage.count('batchesDropped');
        return 'logMiddle';
      case 1:
        if (!model.flipBit(random, ...ALL)) return undefined;
        coverage.count('bitFlipped');
        return 'bitFlip';
      case 2:
        if (!model.misdirect(random)) return undefined;
        coverage.count('blockMisplaced');
        return 'misdirected';
      case 3: {
        // The power failure also reverted last-batch, so nothing on this disk shows that data is missing
        // (docs/operating/operations.md).
        if (note.isBehind) return undefined;
        const first = model.cutLog(random);
        if (first === undefined) return undefined;
        coverage.count('logTruncated');
        // What remains of last-batch is synced, so another power failure does not change it.
        note.restore(note.backup());
        // If last-batch does not cover the missing batches either, the disk looks as if they had never been
        // written. No peer knows of them.
        return first <= note.newest ? 'cut' : undefined;
      }
      default:
        coverage.count('emptyDisk');
        return this.#wipe(victim);
    }
  }

  #wipe({ model, note }: SimMachine): Damage {
    model.wipe();
    note.restore([0, 0]);
    return 'wiped';
  }
}

/**
 * Whether every group has all its voters and no node is joining or leaving. Only then may a disk be damaged: a
 * leaving node may already be replaced, or there may be a single voter.
 */
function isSettled(members: readonly SimMachine[]): boolean {
  const views = members.flatMap(({ cluster }) => cluster?.status().groups ?? []);
  const areVoters = views.every(({ members: { voters, outgoing } }) => {
    return voters.length >= VOTERS && outgoing.length === 0;
  });
  return (
    views.length > 0 && areVoters && members.every(({ membership }) => membership === 'member')
  );
}
