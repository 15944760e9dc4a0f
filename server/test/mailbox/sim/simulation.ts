// Three machines go through rounds of faults while devices write. They run the real roles, stores, feeds, followers and
// choosers in virtual time, over disks in memory and a model of the cluster. In each round up to two standbys fall
// behind, and then the active machine or all of them fail. Between rounds, items are damaged or the active machine runs
// out of space. It throws if
// - an answer is given for one copy although no node says so, or by a mailbox that has been replaced,
// - a mailbox takes over without an acknowledged change, unless all that have it have been away for a minute, or for
//   ten seconds after a power cut,
// - a mailbox without free space goes on serving although a standby has space, or
// - after a round the machines differ from the ledger, or do not get in sync.

import { Random } from '@rockpool/cluster/testing';
import { agrees, type Entry, Ledger } from './ledger.ts';
import { Machine, type World } from './machine.ts';
import { NAMES, Nodes } from './nodes.ts';
import { Time } from './time.ts';

const ROUNDS = 6;
const REQUEST_EVERY_MS = 700;
/** [STBY-2] How long the nodes wait for a machine that may have more. */
const WAIT_MS = { restart: 60_000, powerCut: 10_000 };
/** The nodes hear a mailbox within this time. */
const HEARD_MS = 8_000;
const SETTLED_MS = 180_000;
const NOTES_SHOWN = 40;

const PASSING = ['power', 'crash', 'stop', 'pause', 'isolate', 'cut'] as const;
type Fault = (typeof PASSING)[number] | 'disk' | 'replace' | 'damage';

export class Simulation implements World {
  readonly time = new Time();
  readonly random: Random;
  readonly nodes: Nodes;
  readonly machines: readonly Machine[];
  readonly counts = { acknowledged: 0, withOneCopy: 0, takeovers: 0, handedOver: 0 };
  /** Acknowledged changes that only a machine has that is away. They must be back when the round has settled. */
  readonly #stranded = new Set<Entry>();
  readonly #ledger: Ledger;
  readonly #notes: string[] = [];
  readonly #healedMs = new Map<Machine, number>();
  #failure: string | undefined;
  #active: Machine | undefined;
  /** When the active machine failed in this round. */
  #struckMs = 0;
  #waitMs = 0;
  #isWriting = true;

  constructor(seed: number) {
    this.random = new Random(seed);
    this.nodes = new Nodes(this.time, this.random.fork('nodes'));
    this.#ledger = new Ledger(this.random.fork('devices'));
    this.machines = NAMES.map((name) => new Machine(name, this));
  }

  async run(): Promise<void> {
    for (const machine of this.machines) machine.start();
    const write = () => {
      if (this.#isWriting) this.#request(this.random.pick(this.machines));
      this.time.after(this.random.exponential(REQUEST_EVERY_MS / 3), write);
    };
    write();
    for (let round = 0; round <= ROUNDS && this.#failure === undefined; round += 1) {
      if (round > 0) await this.#round();
      await this.#settle();
      if (this.random.chance(0.5)) await this.#ail();
    }
    if (this.#failure !== undefined) throw new Error(this.#failure);
  }

  note(words: string): void {
    this.#notes.push(`${(this.time.nowMs / 1000).toFixed(3)} ${words}`);
  }

  becameActive(machine: Machine): void {
    this.counts.takeovers += Number(this.#active !== undefined && this.#active !== machine);
    this.#active = machine;
    // Objects and their erasures come back with the machine that has them.
    const lost = this.#ledger
      .lacking(machine.stored)
      .filter((it) => it.kind !== 'object' && !this.#stranded.has(it));
    if (lost.length === 0) return;
    const isHeard = (it: Machine) => this.time.nowMs - (this.#healedMs.get(it) ?? 0) > HEARD_MS;
    // A machine that is further behind agrees with more drops, because it has never had those items.
    const hasMore = ({ stored }: Machine) => lost.some((it) => it.isThere && agrees(stored, it));
    const better = this.machines.filter(isHeard).find(hasMore);
    if (better || this.time.nowMs - this.#struckMs < this.#waitMs)
      this.#fail(`${machine.name} has taken over without`, lost);
    this.counts.handedOver += lost.length;
    for (const entry of lost) this.#stranded.add(entry);
  }

  #fail(words: string, entries: readonly Entry[] = []): void {
    const said = `${words} ${JSON.stringify(entries.slice(0, 3))}`;
    this.#failure ??= [said, ...this.#notes.slice(-NOTES_SHOWN)].join('\n');
  }

  #request({ mailbox }: Machine, uploadMs = 0): void {
    if (!mailbox?.process.runs || mailbox.role.target !== 'here') return;
    void this.#ledger.request(mailbox, uploadMs).then((entry) => {
      if (entry === undefined) return;
      this.counts.acknowledged += 1;
      if (mailbox !== this.#active?.mailbox && !agrees(this.#active!.stored, entry))
        this.#fail('a replaced mailbox has acknowledged', [entry]);
      // A machine that has never had an item has no copy of its deletion, but neither can it bring the item back.
      if (this.machines.filter(({ stored }) => agrees(stored, entry)).length > 1) return;
      this.counts.withOneCopy += 1;
      if (!this.#isSaid('one copy')) this.#fail('no node says that this has one copy:', [entry]);
    });
  }

  #isSaid(what: 'one copy' | 'in step'): boolean {
    const told = [...this.nodes.all].map(({ chooser }) => chooser.services);
    return what === 'one copy'
      ? told.some((services) => services.some(({ isOnlyCopy }) => isOnlyCopy))
      : told.every((all) => all.filter((it) => it.copiedPercent === 100).length === 2);
  }

  /** Up to two standbys fall behind, and then the active mailbox or all machines fail. */
  async #round(): Promise<void> {
    const { random, time } = this;
    const active = this.#active!;
    const standbys = random.shuffled(this.machines.filter((it) => it !== active));
    const heals: (() => void)[] = [];
    for (const machine of standbys.slice(0, random.between(0, 2))) {
      const kinds: readonly Fault[] = heals.length > 0 ? ['crash', 'stop', 'cut'] : PASSING;
      heals.push(this.#strike(machine, random.pick(kinds)));
      await time.pass(random.between(0, 12_000));
    }
    const mayLoseDisk = !this.#isSaid('one copy') && heals.length < 2;
    const fault = random.pick<Fault>([
      ...PASSING,
      'pause',
      'isolate',
      ...(mayLoseDisk ? (['disk', 'replace', 'damage'] as const) : []),
    ]);
    // Only an absence of over a minute makes a standby take over that was not in step.
    const isLong = random.chance(heals.length === 2 ? 0.6 : 0.2);
    const awayMs = isLong ? random.between(50_000, 120_000) : random.exponential(10_000);
    // These requests are let in before the fault, and their bodies arrive during it.
    for (const share of [0, 0.3, 0.9, 0.95, 1]) this.#request(active, share * awayMs);
    await time.pass(random.between(0, 20));
    this.#struckMs = time.nowMs;
    const healActive = this.#strike(active, fault);
    const isPowerCut = random.chance(0.15);
    this.#waitMs = isPowerCut && !active.node?.isAvailable ? WAIT_MS.powerCut : WAIT_MS.restart;
    if (isPowerCut) {
      for (const heal of heals.splice(0)) heal();
      for (const machine of standbys) heals.push(this.#strike(machine, 'power'));
    }
    time.after(awayMs, healActive);
    for (const heal of heals) time.after(random.between(0, 20_000), heal);
    await time.pass(Math.max(awayMs, 20_000) + 1);
  }

  /** Bytes flip on up to two machines, or the active one runs out of space. */
  async #ail(): Promise<void> {
    const { random, time } = this;
    const active = this.#active!;
    const keys = this.#ledger.entries.flatMap(({ key, isThere }) => (key && isThere ? key : []));
    if (keys.length > 0 && random.chance(0.6)) {
      const key = random.pick(keys);
      for (const machine of random.shuffled(this.machines).slice(0, random.between(1, 2))) {
        this.note(`${machine.name}: flip`);
        machine.flip(key);
      }
      await time.pass(30_000);
    } else {
      this.note(`${active.name}: full`);
      active.health = { trouble: 'noFiles' };
      await time.pass(2 * HEARD_MS);
      if (this.#active === active) this.#fail('a full mailbox goes on serving');
      active.health = {};
    }
    await this.#settle();
  }

  /** Returns the function that heals it. */
  #strike(machine: Machine, fault: Fault): () => void {
    const { node, mailbox } = machine;
    this.note(`${machine.name}: ${fault}`);
    this.#healedMs.set(machine, Infinity);
    let stopping: Promise<void> | undefined;
    if (fault === 'power') machine.kill();
    else if (fault === 'crash') machine.killMailbox(true);
    else if (fault === 'stop')
      stopping = mailbox?.role.stop().then(() => machine.killMailbox(true));
    else if (fault === 'pause') for (const it of [node, mailbox]) it?.process.pause();
    else if (fault === 'isolate') node!.isIsolated = true;
    else if (fault === 'cut') machine.isCut = true;
    else if (fault === 'damage') machine.damage();
    else machine.loseDisk();
    if (fault === 'replace') machine.address = `${machine.name}${this.random.next()}:7410`;
    return () => {
      this.note(`${machine.name}: healed`);
      this.#healedMs.set(machine, this.time.nowMs);
      if (stopping) machine.killMailbox(true);
      for (const it of [mailbox, node]) it?.process.resume();
      if (node) node.isIsolated = false;
      machine.isCut = false;
      machine.start();
    };
  }

  async #settle(): Promise<void> {
    const isSettled = () =>
      this.#isSaid('in step') && this.machines.every((it) => it.mailbox?.role.isSettled);
    if (!(await this.time.pass(SETTLED_MS, isSettled))) this.#fail('the copies do not get in step');
    await this.time.pass(HEARD_MS);
    if (!(await this.time.pass(SETTLED_MS, isSettled)))
      this.#fail('the copies do not stay in step');
    this.#isWriting = false;
    await this.time.pass(1_000);
    this.#isWriting = true;
    for (const { name, stored } of this.machines) {
      const lacking = this.#ledger.lacking(stored);
      if (lacking.length > 0) this.#fail(`${name} is in step without`, lacking);
    }
    const contents = this.machines.map(({ stored }) =>
      String([...stored.rows.keys(), ...stored.objects.keys()].sort()),
    );
    if (new Set(contents).size > 1) this.#fail('the copies differ');
    this.#stranded.clear();
  }
}
