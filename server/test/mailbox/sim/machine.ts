// A machine with a node and a mailbox. The mailbox has the real role, feed, follower, replica and journal, over a disk in memory.

import type { Random } from '@rockpool/cluster/testing';
import { decodeKnownFields, encodeCbor } from '@rockpool/protocol';
import { Journal } from '../../../src/mailbox/backup/journal.ts';
import { Refusal } from '../../../src/mailbox/refusal.ts';
import { idIn } from '../../../src/mailbox/rows.ts';
import type { Link } from '../../../src/mailbox/standby/link.ts';
import { Replica } from '../../../src/mailbox/standby/replica.ts';
import { ASK_TIMEOUT_MS, Role } from '../../../src/mailbox/standby/role.ts';
import type { RoleFile } from '../../../src/mailbox/standby/role-file.ts';
import { heartbeatShape } from '../../../src/node-messages/mailbox-heartbeat.ts';
import { MemoryDisk, Stored } from './memory-disk.ts';
import { Node, type Nodes } from './nodes.ts';
import { Process, type Time } from './time.ts';

const DATE_MS = 1_800_000_000_000;
const SKEW_MS = 600_000;

export interface World {
  readonly time: Time;
  readonly random: Random;
  readonly nodes: Nodes;
  readonly machines: readonly Machine[];
  note(words: string): void;
  becameActive(machine: Machine): void;
}

export interface Mailbox {
  readonly process: Process;
  readonly role: Role<Link>;
  readonly disk: MemoryDisk;
  readonly journal: Journal;
  readonly keeper: { replica: Replica; isCopy: boolean };
  /** As in `Backups`, a change of the role waits for these changes of objects. */
  readonly turns: Set<Promise<unknown>>;
}

export class Machine {
  readonly name: string;
  address: string;
  stored = new Stored();
  node: Node | undefined;
  mailbox: Mailbox | undefined;
  /** The port of its mailbox is closed. */
  isCut = false;
  readonly #world: World;
  readonly #dateOffsetMs: number;
  #file: RoleFile | undefined;
  #process: Process | undefined;
  readonly #served = new Set<() => void>();

  constructor(name: string, world: World) {
    this.name = name;
    this.address = `${name}:7410`;
    this.#world = world;
    this.#dateOffsetMs = DATE_MS + world.random.between(-SKEW_MS, SKEW_MS);
  }

  start(): void {
    const { nodes, time } = this.#world;
    this.node ??= new Node(this.name, nodes, time);
    this.#process ??= this.#startMailbox();
  }

  /** The system closes the connections of a process, which a machine without power does not. */
  killMailbox(closesConnections: boolean): void {
    if (this.#process) this.#process.isDead = true;
    if (closesConnections) for (const reset of this.#served) reset();
    this.#served.clear();
    [this.#process, this.mailbox] = [undefined, undefined];
  }

  kill(): void {
    this.killMailbox(false);
    this.node?.kill();
    this.node = undefined;
  }

  loseDisk(): void {
    this.kill();
    [this.stored, this.#file] = [new Stored(), undefined];
  }

  /** As a store that finds its items damaged. Without a standby in step, they would be lost for good. */
  damage(): void {
    const id = this.#file?.id;
    this.mailbox?.role.noteLoss();
    if (id === this.#file?.id) return;
    for (const key of this.stored.rows.keys())
      if (/^(64|69)/.test(key)) this.stored.rows.delete(key);
    this.stored.blocks.clear();
  }

  #startMailbox(): Process {
    const { time, random } = this.#world;
    const process = new Process(time, this.#dateOffsetMs);
    const disk = new MemoryDisk(this.stored, () => process.sleep(random.exponential(3)));
    this.#file ??= { v: 1, id: `${this.name}-${random.next()}` };
    const say = (_: object, words: string) => {
      this.#world.note(`${this.name}: ${words}`);
      if (words === 'this mailbox is the active one') this.#world.becameActive(this);
    };
    const open = () => this.#openReplica(disk);
    void open().then((replica) => {
      const keeper = {
        ...{ replica, isCopy: false, hasFailed: false, hasRoom: () => true },
        async standBy() {
          keeper.isCopy = true;
          return keeper.replica;
        },
        async serve() {
          if (keeper.isCopy) [keeper.replica, keeper.isCopy] = [await open(), false];
          return keeper.replica;
        },
      };
      const [journal, turns] = [new Journal(disk.objects, 0), new Set<Promise<unknown>>()];
      const backups = {
        ...{ journal, reload: async () => {}, resume: async () => {} },
        adopt: (_: string, write: () => Promise<void>) => inTurn(turns, write()),
        pause: async () => void (await Promise.allSettled(turns)),
      };
      const role = new Role<Link>(
        {
          ...{ address: this.address, keeper, backups, clock: process, count: () => 100 },
          log: { info: say, warn: say },
          save: (file) => {
            this.#file = file;
          },
          connect: (address) => this.#connect(process, address),
          askNodes: (beat) => this.#askNode(process, beat),
        },
        this.#file!,
      );
      this.mailbox = { process, role, disk, journal, keeper, turns };
      role.start();
    });
    return process;
  }

  /** Like the store, it removes the blocks that no row names. */
  async #openReplica(disk: MemoryDisk): Promise<Replica> {
    const keys = await disk.rows.keys({ from: Buffer.from('i'), to: Buffer.from('j') }, Infinity);
    const named = new Set(keys.map(idIn));
    await disk.blocks.remove([...disk.stored.blocks.keys()].filter((id) => !named.has(id)));
    return Replica.open(disk);
  }

  #askNode(process: Process, bytes: Uint8Array): Promise<Uint8Array> {
    const beat = decodeKnownFields(bytes, heartbeatShape, Infinity);
    return new Promise((resolve, reject) => {
      const refuse = () => reject(new Error('the node is not ready'));
      const { node } = this;
      process.after(node ? ASK_TIMEOUT_MS : 1, refuse);
      node?.process.after(1, async () => {
        const answer = beat.ok && (await node.chooser.answer(beat.value));
        process.after(1, () => (answer ? resolve(encodeCbor(answer)) : refuse()));
      });
    });
  }

  #connect(process: Process, address: string): Link {
    const [closed, open] = [new AbortController(), new Set<(words: string) => void>()];
    const ask: Link['ask'] = (path, timeoutMs, body) => {
      const { promise, resolve, reject } = Promise.withResolvers<Uint8Array | undefined>();
      const other = this.#world.machines.find((it) => it.address === address);
      let gone: (() => void) | undefined;
      const send = (to: Process | undefined, run: () => void) => {
        const isOpen = [this, other].every((it) => it?.node && !it.node.isIsolated && !it.isCut);
        if (isOpen) to?.after(1 + this.#world.random.exponential(5), run);
      };
      const hangUp = () => send(other?.mailbox?.process, () => gone?.());
      const fail = (words: string) => {
        hangUp();
        reject(new Error(words));
      };
      const reset = () => send(process, () => reject(new Error('the connection is reset')));
      const cancel = process.after(timeoutMs, () => fail('timeout'));
      const peer = other?.mailbox;
      if (closed.signal.aborted) reject(new Error('closed'));
      else if (peer === undefined) reset();
      else
        send(peer.process, async () => {
          const whenGone = (then: () => void) => {
            gone = then;
          };
          const answer = peer.role.answerPeer({ path, body, whenGone });
          const [{ status }] = await Promise.allSettled([answer]);
          gone = undefined;
          if (status === 'rejected') await answer.catch(expectRefusal);
          send(process, () => resolve(answer));
        });
      open.add(fail);
      this.#served.add(hangUp);
      if (other) other.#served.add(reset);
      return promise.finally(() => {
        cancel();
        open.delete(fail);
        this.#served.delete(hangUp);
        if (other) other.#served.delete(reset);
      });
    };
    const close = () => {
      closed.abort();
      for (const fail of open) fail('closed');
    };
    return { closed: closed.signal, ask, close };
  }
}

export function expectRefusal(error: unknown): void {
  if (!(error instanceof Refusal)) throw error;
}

export function inTurn<T>(turns: Set<Promise<unknown>>, work: Promise<T>): Promise<T> {
  turns.add(work);
  return work.finally(() => turns.delete(work));
}
