// The devices of a run, and the facts that the model has about them. All steps act on it.

import type { ActionResult, ClientView, Platform } from '../../src/index.ts';
import { Device } from './device.ts';
import { resultOf, tracesOnDisk } from './find-traces.ts';
import { checkDelivered } from './model/delivered.ts';
import { checkDraftEnds } from './model/drafts.ts';
import { Facts } from './model/facts.ts';
import { checkStaysDeleted } from './model/gone.ts';
import { ReleasedFaults } from './model/released.ts';
import { checkRemoved } from './model/removed.ts';
import type { Screen, Screens } from './model/screen.ts';
import { checkStays } from './model/stays.ts';
import { seeLimit } from './model/time-limits.ts';
import { checkUnread } from './model/unread.ts';
import { Violation } from './model/violation.ts';
import { readScreen } from './read-screen.ts';
import { type MailboxMode, personOf } from './steps.ts';
import { WatchedMailbox } from './watched-mailbox.ts';
import { World } from './world.ts';

export interface Invite {
  readonly id: string;
  readonly fragment: string;
  readonly device: string;
}

export class Scene {
  readonly world: World;
  readonly facts: Facts;
  readonly released: ReleasedFaults;
  readonly mailbox: WatchedMailbox;
  /** Undefined while the servers have no mailbox. */
  mailboxMode: MailboxMode | undefined;
  readonly devices = new Map<string, Device>();
  readonly invites = new Map<string, Invite>();
  /** By person. */
  readonly userIds = new Map<string, string>();
  readonly #screens = new WeakMap<ClientView, Screen | undefined>();

  constructor(seed: number) {
    this.world = new World(seed);
    this.facts = new Facts(() => this.world.time.nowMs());
    this.released = new ReleasedFaults(
      this.facts,
      (it) => this.devices.get(it)?.version ?? 'today',
    );
    this.mailbox = new WatchedMailbox(this.world.cluster.mailbox);
    this.world.beforeStart = async () => {
      if (this.mailboxMode === 'apart') for (const device of this.running) await this.stop(device);
    };
  }

  get running(): readonly Device[] {
    return [...this.devices.values()].filter(({ isOn }) => isOn);
  }

  /** Signs a new device in or up with `arrive`. If that fails, the device does not exist. */
  async addDevice(
    name: string,
    { kind, fragment }: { readonly kind: Platform['deviceKind']; readonly fragment?: string },
    arrive: (device: Device) => Promise<ActionResult>,
  ): Promise<boolean> {
    const device = new Device(this.world, name, kind);
    await device.start(fragment);
    const me = (await this.attempt(arrive(device))) && device.rockpool.view().me;
    if (!me) {
      await device.stop();
      return false;
    }
    this.devices.set(name, device);
    this.userIds.set(personOf(name), me.userId);
    this.facts.addDevice(name);
    this.#see(device);
    return true;
  }

  /** A person whose sign-in has expired signs in again. A thief has no passkey. */
  async start(device: Device): Promise<void> {
    if (device.isOn) return;
    await device.start();
    const isExpired = device.rockpool.view().stage === 'signedOut';
    if (!isExpired || !this.facts.remains(device.name)) return;
    await this.signInAgain(device);
  }

  async signInAgain({ name, rockpool }: Device): Promise<boolean> {
    const isSignedIn = await this.attempt(rockpool.signIn());
    if (isSignedIn) this.facts.device(name).signedInAgain = this.facts.act(name);
    return isSignedIn;
  }

  async stop(device: Device, how?: 'powerFailure'): Promise<void> {
    if (!device.isOn) return;
    // Any action publishes the view, which may lack what has come in the last milliseconds.
    await this.world.time.settled(device.rockpool.fileLinks());
    this.#see(device);
    await this.#noteLeaks();
    await device.stop(how);
  }

  /** Whether an action succeeds. It may be refused, but not by an error of the program. */
  async attempt(action: Promise<ActionResult<unknown>>): Promise<boolean> {
    const result = await this.world.time.settled(action);
    if (result.ok || result.error.code !== 'DEVICE_FAILED') return result.ok;
    throw new Violation('works', `the action has failed with ${result.error.code}`);
  }

  async succeed<T>(action: Promise<ActionResult<T>>): Promise<T> {
    return resultOf(await this.world.time.settled(action));
  }

  screenOf(device: Device): Screen | undefined {
    const personOfUser = (id: string) => [...this.userIds].find(([, it]) => it === id)?.[0] ?? id;
    if (!device.isOn) return undefined;
    const view = device.rockpool.view();
    if (!this.#screens.has(view))
      this.#screens.set(view, readScreen(view, personOfUser, device.version));
    return this.#screens.get(view);
  }

  /** Checks what must hold at any moment. Returns the screens of the remaining devices that run. */
  async look(): Promise<Screens> {
    const { facts } = this;
    const screens = new Map<string, Screen>();
    await this.#noteLeaks();
    for (const device of this.running) {
      const { name, disk } = device;
      const screen = this.#see(device);
      if (!facts.remains(name))
        checkRemoved(facts, name, this.released.withoutLeaked(await tracesOnDisk(disk)));
      else if (screen !== undefined) screens.set(name, screen);
    }
    this.mailbox.look();
    for (const [name, device] of this.devices) {
      if (!facts.remains(name)) checkRemoved(facts, name, this.mailbox.tracesFor(device.disk));
    }
    for (const [name, screen] of screens) {
      checkStays(facts, name, screen);
      checkStaysDeleted(facts, name, screen);
      if (this.devices.get(name)?.version === '0.2.0') continue;
      checkUnread(facts, name, screen);
      checkDelivered(facts, name, screen);
      checkDraftEnds(facts, name, screen);
    }
    return screens;
  }

  async #noteLeaks(): Promise<void> {
    const { released, running } = this;
    for (const { name, disk } of running) {
      if (running.some((other) => released.mayServe(name, other.name)))
        released.leak(await tracesOnDisk(disk));
    }
  }

  #see(device: Device): Screen | undefined {
    const id = device.rockpool.view().me?.deviceId;
    if (id !== undefined) {
      device.ids.add(id);
      device.disk.ids.add(id);
      this.facts.noteKeys(device.name, id);
    }
    const screen = this.screenOf(device);
    if (screen === undefined) return undefined;
    this.facts.see(device.name, screen);
    this.released.see(device.name, screen);
    seeLimit(this.facts, device.name, screen.keptDays);
    return screen;
  }
}
