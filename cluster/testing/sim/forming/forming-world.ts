// Machines that run the real code of forming in virtual time. Their disks and their network are models, and so is the cluster.

import { EventQueue } from '@rockpool/system/testing';
import type { Answer, Survey } from '../../../src/forming/decisions.ts';
import { EmptyNode, type FormingPorts } from '../../../src/forming/empty-node.ts';
import { answerAsMember } from '../../../src/forming/member-answers.ts';
import { type FormRequest, failureOf } from '../../../src/forming/messages.ts';
import { type FormingResult, permitForming } from '../../../src/forming/permission.ts';
import type { InitNode } from '../../../src/options.ts';
import type { ClusterView, NewNode } from '../../../src/ports.ts';
import type { Random } from '../random.ts';
import { check } from '../violation.ts';
import { ModelCluster } from './model-cluster.ts';

const PAUSE_MS = 1_000;
const TIMEOUT_MS = 8_000;
const SILENCE: Answer = { kind: 'failure', code: 'JOIN_UNREACHABLE', message: 'No answer.' };

interface Disk {
  readonly cluster: ModelCluster;
  readonly nodeId: string;
  /** What this node knows, which is old while it is cut off. */
  view: ClusterView;
}

/** One run of a process. What it waits for never comes once it has ended. */
interface Life {
  isOver: boolean;
  empty?: EmptyNode | undefined;
}

export interface FormingMachine {
  readonly address: string;
  /** Machines reach each other if they are on the same side. */
  side: number;
  disk?: Disk | undefined;
  life?: Life | undefined;
  waitsFor: string;
}

export class FormingWorld {
  readonly queue = new EventQueue();
  readonly machines: readonly FormingMachine[];
  /** The share of messages and writes that take seconds. */
  error = 0;
  /** Called when a member has added a node, or a node begins to write its data: faults do most harm at these moments. */
  onStep: (machine: FormingMachine) => void = () => {};
  /** What a process has thrown, such as a violation. */
  readonly failures: unknown[] = [];
  readonly #random: Random;
  readonly #isAnnounced: boolean;
  readonly #clusters = new Map<string, ModelCluster>();
  /** As in Kubernetes, DNS may name only the machines that run and can be reached. */
  readonly #isDnsLive: boolean;
  #ids = 0;

  constructor(size: number, random: Random) {
    this.#random = random;
    this.#isAnnounced = random.chance(0.5);
    this.#isDnsLive = random.chance(0.5);
    this.machines = Array.from({ length: size }, (_, at) => {
      const host = this.#isAnnounced ? `pod-${at}.peers` : `192.0.2.${at + 1}`;
      return { address: `${host}:7400`, side: 0, waitsFor: '' };
    });
  }

  start(machine: FormingMachine): void {
    if (machine.life !== undefined) return;
    const life: Life = { isOver: false };
    machine.life = life;
    if (machine.disk !== undefined) return;
    const address = this.#isAnnounced ? machine.address : '';
    const own = { boot: this.#newId(), size: this.machines.length, address, backup: '' };
    const write = async (disk: Disk) => {
      this.onStep(machine);
      await this.#wait(life);
      this.#keep(machine, disk);
    };
    life.empty = new EmptyNode(own, {
      ...this.#ports(life, machine),
      join: async ({ admit, ...named }) => {
        const node = this.#newNode(named);
        const view = await admit(node);
        await write({ cluster: this.#clusters.get(view.clusterId)!, nodeId: node.id, view });
      },
      found: (named) => {
        const node = this.#newNode(named);
        const cluster = new ModelCluster(node);
        this.#clusters.set(node.id, cluster);
        return write({ cluster, nodeId: node.id, view: cluster.view });
      },
    });
    life.empty.run().then(
      () => Object.assign(life, { empty: undefined }),
      (error) => this.failures.push(error),
    );
  }

  kill(machine: FormingMachine): void {
    if (machine.life !== undefined) machine.life.isOver = true;
    machine.life = undefined;
  }

  /** Runs `rockpool form` beside a machine. Ending the life that it returns kills the command. */
  permit(beside: FormingMachine, done: (result: FormingResult) => void = () => {}): Life {
    const life: Life = { isOver: false };
    const permission = { size: this.machines.length, order: '', despiteBackups: false };
    const ports = { ...this.#ports(life, beside), report: () => {} };
    permitForming(permission, ports).then(done, (error) => this.failures.push(error));
    return life;
  }

  /** Members with a majority learn the list of nodes, and new nodes get their votes. */
  replicate(): void {
    for (const machine of this.machines.filter(isMember)) {
      const disk = machine.disk!;
      disk.cluster.promote(this.#reachedFrom(machine));
      if (disk.cluster.hasMajority(this.#reachedFrom(machine))) disk.view = disk.cluster.view;
    }
  }

  #keep(machine: FormingMachine, disk: Disk): void {
    const other = this.machines.find((it) => it.disk && it.disk.cluster !== disk.cluster);
    check(other === undefined, 'oneCluster', () => {
      return `${machine.address} and ${other?.address} have data of different clusters`;
    });
    machine.disk = disk;
  }

  #ports(life: Life, machine: FormingMachine): FormingPorts {
    const ask = (at: string, request: FormRequest) => this.#ask(life, machine, at, request);
    return {
      ask,
      survey: (): Promise<Survey> => {
        const isLive = ({ life, side }: FormingMachine) => life && side === machine.side;
        const found = this.machines.filter((it) => !this.#isDnsLive || isLive(it));
        const answerOf = async (at: string) => ({ at, answer: await ask(at, { kind: 'status' }) });
        return Promise.all(found.map(({ address }) => answerOf(address)));
      },
      pause: () => this.#wait(life, PAUSE_MS).then(() => true),
      report: (words) => Object.assign(machine, { waitsFor: words }),
    };
  }

  /** A request may take effect long after its sender has given up or died. */
  #ask(life: Life, from: FormingMachine, at: string, request: FormRequest): Promise<Answer> {
    const to = this.machines.find(({ address }) => address === at)!;
    const answered = new Promise<Answer>((resolve) => {
      this.queue.after(this.#delayMs(), async () => {
        const answer = from.side === to.side ? await this.#answer(to, request) : SILENCE;
        if (answer.kind === 'member' && request.kind === 'join') this.onStep(to);
        await this.#wait(life);
        resolve(from.side === to.side ? answer : SILENCE);
      });
    });
    return Promise.race([answered, this.#wait(life, TIMEOUT_MS).then(() => SILENCE)]);
  }

  async #answer(machine: FormingMachine, request: FormRequest): Promise<Answer> {
    const { life, disk } = machine;
    if (life === undefined) return SILENCE;
    const answering = life.empty?.answer(request) ?? this.#asMember(machine, life, disk!, request);
    return answering.catch((error) => {
      if (!('code' in error)) this.failures.push(error);
      return failureOf(error);
    });
  }

  #asMember(machine: FormingMachine, life: Life, disk: Disk, request: FormRequest) {
    const reaches = this.#reachedFrom(machine);
    const commit = async (change: () => void) => {
      await this.#wait(life);
      change();
      disk.view = disk.cluster.view;
    };
    const requireLost = (nodeId: string) => {
      const owner = this.machines.find((it) => it.disk?.nodeId === nodeId);
      check(
        owner === undefined,
        'keptPlace',
        () => `${owner?.address} is removed, and has its data`,
      );
    };
    const { cluster } = disk;
    return answerAsMember(request, {
      members: {
        view: () => disk.view,
        add: (node) => commit(() => cluster.add(node, reaches)),
        remove: (former) => {
          requireLost(former);
          return commit(() => cluster.remove(former, reaches));
        },
        replace: (former, node) => {
          requireLost(former);
          return commit(() => cluster.replace(former, node, reaches));
        },
      },
      isReady: () => cluster.hasMajority(reaches),
      voters: () => cluster.voters,
      statusAt: (address) => this.#ask(life, machine, address, { kind: 'status' }),
    });
  }

  #reachedFrom({ side }: FormingMachine): (nodeId: string) => boolean {
    return (nodeId) =>
      this.machines.some((it) => isMember(it) && it.disk?.nodeId === nodeId && it.side === side);
  }

  #wait(life: Life, ms = this.#delayMs()): Promise<void> {
    return new Promise((resolve) => this.queue.after(ms, () => life.isOver || resolve()));
  }

  #delayMs(): number {
    return this.#random.rate(1, this.#random.chance(this.error) ? 2 * TIMEOUT_MS : 30);
  }

  #newNode(named: InitNode): NewNode {
    return { ...named, id: this.#newId(), fingerprint: '', incarnation: '' };
  }

  #newId(): string {
    this.#ids += 1;
    return String(this.#ids);
  }
}

export function isMember({ life, disk }: FormingMachine): boolean {
  return life !== undefined && life.empty === undefined && disk !== undefined;
}
