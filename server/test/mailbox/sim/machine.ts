// A machine with a node and a mailbox. The mailbox has the real role, feed, follower, store and journal, over a disk in memory.

import type { Random } from '@rockpool/cluster/testing';
import { decodeKnownFields, encodeCbor } from '@rockpool/protocol';
import { Journal } from '../../../src/mailbox/backup/journal.ts';
import { Refusal } from '../../../src/mailbox/refusal.ts';
import { COUNTS_MAX } from '../../../src/mailbox/requests.ts';
import { dataKeyIn, idIn } from '../../../src/mailbox/rows.ts';
import type { StoredRow } from '../../../src/mailbox/standby/changes.ts';
import { ASK_TIMEOUT_MS, Role } from '../../../src/mailbox/standby/role.ts';
import type { RoleFile } from '../../../src/mailbox/standby/role-file.ts';
import { PortClosed, type Transport } from '../../../src/mailbox/standby/transport.ts';
import { Store } from '../../../src/mailbox/store.ts';
import { heartbeatSchema } from '../../../src/node-messages/mailbox-heartbeat.ts';
import type { MailboxHealth } from '../../../src/observability/service-health.ts';
import { MemoryDisk, Stored } from './memory-disk.ts';
import { Node, type Nodes } from './nodes.ts';
import { Process, type Time } from './time.ts';

const DATE_MS = 1_800_000_000_000;
const SKEW_MS = 600_000;
const QUOTAS = { ...COUNTS_MAX, diskBytes: 1e12, namespaceBytes: 1e12, accountBytes: 1e12 };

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
  readonly role: Role<Transport>;
  readonly journal: Journal;
  readonly keeper: { store: Store };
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
  health: MailboxHealth = {};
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
    this.mailbox?.role.trackLoss();
    if (id === this.#file?.id) return;
    for (const key of this.stored.rows.keys())
      if (/^(64|69)/.test(key)) this.stored.rows.delete(key);
    this.stored.blocks.clear();
  }

  /** The bytes of an item cannot be read any more, and the scrub comes by. */
  flip(key: Buffer): void {
    this.stored.blocks.delete(idIn(key));
    this.stored.rows.delete(dataKeyIn(key).toString('hex'));
    void this.mailbox?.keeper.store.replica.read(key);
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
    const options = {
      ...{ quotas: QUOTAS, log: { info() {}, warn() {} }, nowMs: () => process.dateMs() },
      ...{ changed() {}, ended() {}, discarded: () => this.mailbox?.role.compareAgain() },
    };
    const open = async () => (await Store.load(options, disk)).store;
    void open().then((store) => {
      const keeper = {
        store,
        get replica() {
          return keeper.store.replica;
        },
        hasFailed: false,
        hasSpace: () => true,
        forgetLosses() {},
        adopt: (rows: readonly StoredRow[]) => keeper.store.adopt(rows, () => false),
        async standBy() {
          keeper.store.becomeCopy();
          return keeper.store.replica;
        },
        async serve() {
          if (keeper.store.isCopy) keeper.store = await open();
          return keeper.store.replica;
        },
      };
      const [journal, turns] = [
        new Journal(disk.objects, disk.objects, 0),
        new Set<Promise<unknown>>(),
      ];
      const backups = {
        ...{ journal, reload: async () => {}, resume: async () => {} },
        adopt: (_: string, write: () => Promise<void>) => enqueue(turns, write()),
        pause: async () => void (await Promise.allSettled(turns)),
      };
      const role = new Role<Transport>(
        {
          ...{ address: this.address, keeper, backups, clock: process, count: () => 100 },
          log: { info: say, warn: say },
          health: () => this.health,
          save: (file) => {
            this.#file = file;
          },
          connect: (address) => this.#connect(process, address),
          askNodes: (beat) => this.#askNode(process, beat),
        },
        this.#file!,
      );
      this.mailbox = { process, role, journal, keeper, turns };
      role.start();
    });
    return process;
  }

  #askNode(process: Process, bytes: Uint8Array): Promise<Uint8Array> {
    const beat = decodeKnownFields(bytes, heartbeatSchema, Infinity);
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

  #connect(process: Process, address: string): Transport {
    const [closed, open] = [new AbortController(), new Set<(words: string) => void>()];
    const ask: Transport['ask'] = (path, timeoutMs, body) => {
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
      const reset = () => send(process, () => reject(new PortClosed('the connection is reset')));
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

export function enqueue<T>(turns: Set<Promise<unknown>>, work: Promise<T>): Promise<T> {
  turns.add(work);
  return work.finally(() => turns.delete(work));
}
