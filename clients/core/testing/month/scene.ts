// The devices of a run, and the facts that the model has about them. All steps act on it.

import type { ActionResult, ClientView, Platform } from '../../src/index.ts';
import { FakeAuthenticator } from '../fake-passkeys.ts';
import { TestWorld } from '../test-client.ts';
import { Device } from './device.ts';
import { tracesOnDisk } from './find-traces.ts';
import { checkDelivered } from './model/delivered.ts';
import { checkDraftEnds } from './model/drafts.ts';
import type { Facts } from './model/facts.ts';
import { checkStaysDeleted } from './model/gone.ts';
import { checkBelongs, checkOutsider, checkThirdPerson, thirdPersons } from './model/private.ts';
import { checkRemoved } from './model/removed.ts';
import type { Screen, Screens, Traces } from './model/screen.ts';
import { checkStays } from './model/stays.ts';
import { seeLimit, seeMail } from './model/time-limits.ts';
import { checkHistoryRead, checkUnread } from './model/unread.ts';
import { Violation } from './model/violation.ts';
import { Pool } from './pool.ts';
import { readScreen } from './read-screen.ts';
import { type MailboxMode, type PoolName, personOf } from './steps.ts';
import { WatchedMailbox } from './watched-mailbox.ts';

export interface Invite {
  readonly id: string;
  readonly fragment: string;
  readonly device: string;
  readonly pool: Pool;
}

export class Scene {
  readonly world: TestWorld;
  readonly pools: Readonly<Record<PoolName, Pool>>;
  /** The one in which the steps act. */
  pool: Pool;
  readonly mailbox: WatchedMailbox;
  /** Undefined while the servers have no mailbox. */
  mailboxMode: MailboxMode | undefined;
  hasBackup = false;
  /** The person with whom the chat was started. */
  chatPartner: string | undefined;
  readonly devices = new Map<string, Device>();
  readonly invites = new Map<string, Invite>();
  /** By person. */
  readonly userIds = new Map<string, string>();
  readonly #authenticators = new Map<string, FakeAuthenticator>();
  readonly #screens = new WeakMap<ClientView, Map<Pool, Screen | undefined>>();

  constructor(seed: number) {
    this.world = new TestWorld(seed);
    const poolOf = (name: PoolName) => new Pool(name, () => this.world.time.nowMs());
    this.pools = { club: poolOf('club'), team: poolOf('team'), chat: poolOf('chat') };
    this.pool = this.pools.club;
    this.mailbox = new WatchedMailbox(this.world.cluster.mailbox);
  }

  get facts(): Facts {
    return this.pool.facts;
  }

  /** What happens to a device is a fact in each pool, also in those that are made later. */
  get allFacts(): readonly Facts[] {
    return Object.values(this.pools).map(({ facts }) => facts);
  }

  get madePools(): readonly Pool[] {
    return Object.values(this.pools).filter(({ id }) => id !== undefined);
  }

  /** Whether it remains in any pool. */
  isInUse(device: string): boolean {
    return this.allFacts.some((facts) => facts.remains(device));
  }

  /** Whether the pool's mailbox works for this device. */
  hasMailbox(device: Device, pool: Pool): boolean {
    const { cluster } = this.world;
    const isReached = cluster.isUp && !device.isCutOff && cluster.mailbox.state === 'up';
    return isReached && pool.viewOn(device)?.mailbox?.isOn === true;
  }

  get running(): readonly Device[] {
    return [...this.devices.values()].filter(({ isOn }) => isOn);
  }

  /** The devices of a person share their passkeys. */
  newDevice(name: string, kind: Platform['deviceKind']): Device {
    const person = personOf(name);
    const authenticator =
      this.#authenticators.get(person) ?? new FakeAuthenticator(this.world.cryptoFor(person));
    this.#authenticators.set(person, authenticator);
    return new Device(this.world, authenticator, name, kind);
  }

  /** In the mode `apart`, all other devices stop first. */
  async switchOn(device: Device, fragment?: string): Promise<void> {
    if (this.mailboxMode === 'apart') for (const other of this.running) await this.stop(other);
    await device.start(fragment);
  }

  /** Signs a new device in or up with `arrive`. If that fails, the device does not exist. */
  async addDevice(
    name: string,
    { kind, fragment }: { readonly kind: Platform['deviceKind']; readonly fragment?: string },
    arrive: (device: Device) => Promise<ActionResult>,
  ): Promise<boolean> {
    const device = this.newDevice(name, kind);
    await this.switchOn(device, fragment);
    const me = (await this.attempt(arrive(device))) && device.rockpool.view().me;
    if (!me) {
      await device.stop();
      return false;
    }
    this.devices.set(name, device);
    this.userIds.set(personOf(name), me.userId);
    for (const facts of this.allFacts) facts.addDevice(name);
    this.#see(device);
    return true;
  }

  /** A person whose sign-in has expired signs in again. A thief has no passkey. */
  async start(device: Device): Promise<void> {
    if (device.isOn) return;
    await this.switchOn(device);
    const isExpired = device.rockpool.view().stage === 'signedOut';
    if (!isExpired || !this.isInUse(device.name)) return;
    await this.signInAgain(device);
  }

  async signInAgain({ name, rockpool }: Device): Promise<boolean> {
    const isSignedIn = await this.attempt(rockpool.signIn());
    if (!isSignedIn) return false;
    for (const facts of this.allFacts) facts.device(name).signedInAgain = facts.act(name);
    return true;
  }

  /** Any action publishes the view, which may lack what has come in the last milliseconds. */
  #publish(devices: readonly Device[]): Promise<unknown> {
    return this.world.time.settled(Promise.all(devices.map((it) => it.publish())));
  }

  async stop(device: Device, how?: 'powerFailure'): Promise<void> {
    if (!device.isOn) return;
    await this.#publish([device]);
    this.#see(device);
    await device.stop(how);
  }

  /** Whether an action succeeds. It may be refused, but not by an error of the program. */
  async attempt(action: Promise<ActionResult<unknown>>): Promise<boolean> {
    const result = await this.world.time.settled(action);
    if (result.ok || result.error.code !== 'DEVICE_FAILED') return result.ok;
    throw new Violation('works', `the action has failed with ${result.error.code}`);
  }

  screenOf(device: Device, pool = this.pool): Screen | undefined {
    const personOfUser = (id: string) => [...this.userIds].find(([, it]) => it === id)?.[0] ?? id;
    if (!device.isOn || pool.id === undefined) return undefined;
    const view = device.rockpool.view();
    const screens = this.#screens.get(view) ?? new Map<Pool, Screen | undefined>();
    this.#screens.set(view, screens);
    if (!screens.has(pool)) screens.set(pool, readScreen(view, pool, personOfUser));
    return screens.get(pool);
  }

  /** The screens of the remaining devices that run. */
  screensIn(pool: Pool): Screens {
    return new Map(
      this.running.flatMap((device) => {
        const screen = pool.facts.remains(device.name) && this.screenOf(device, pool);
        return screen ? [[device.name, screen] as const] : [];
      }),
    );
  }

  /** Checks what must hold at any moment. */
  async check(): Promise<void> {
    await this.#publish(this.running);
    for (const device of this.running) this.#see(device);
    this.mailbox.readNewItems();
    for (const device of this.devices.values()) await this.#checkAccess(device);
    for (const pool of this.madePools) {
      for (const [name, screen] of this.screensIn(pool)) {
        checkStays(pool.facts, name, screen);
        checkStaysDeleted(pool.facts, name, screen);
        const isChat = pool.name === 'chat';
        checkUnread(pool.facts, name, screen, isChat);
        if (!isChat) checkHistoryRead(pool.facts, name, screen);
        checkDelivered(pool.facts, name, screen);
        checkDraftEnds(pool.facts, name, screen);
      }
    }
  }

  async #checkAccess(device: Device): Promise<void> {
    const { name, isOn } = device;
    const { chat } = this.pools;
    const closed = this.madePools.filter(({ facts }) => !facts.remains(name));
    const isThird = thirdPersons(chat.facts).includes(personOf(name));
    if (closed.length === 0 && !isThird) return;
    const onDisk: Traces = isOn ? await tracesOnDisk(device) : new Map();
    const traces = new Map([...this.mailbox.tracesFor(device), ...onDisk]);
    for (const { facts } of closed) {
      checkRemoved(facts, name, traces);
      // [CHAT-10] A chat is written for its partner from the start.
      const isPartner = facts === chat.facts && personOf(name) === this.chatPartner;
      checkOutsider(facts, name, isPartner ? onDisk : traces);
    }
    if (isThird) checkThirdPerson(chat.facts, name, traces);
  }

  #see(device: Device): void {
    const id = device.rockpool.view().me?.deviceId;
    if (id !== undefined) {
      device.ids.add(id);
      device.idsOnDisk.add(id);
      for (const facts of this.allFacts) {
        facts.setKeys(device.name, id);
        facts.device(device.name).isClockAhead = device.clockAheadMs > 0;
      }
    }
    for (const pool of this.madePools) {
      const screen = this.screenOf(device, pool);
      if (screen === undefined) continue;
      // [CHAT-9] The partner's device joins by itself.
      const isPartner = pool.name === 'chat' && personOf(device.name) === this.chatPartner;
      if (isPartner && pool.facts.members.size === 1) pool.facts.join(device.name);
      checkBelongs(pool.facts, device.name, screen);
      pool.facts.see(device.name, screen);
      seeLimit(pool.facts, device.name, screen.keptDays);
      const reach = pool.viewOn(device)?.backup?.isOn ? 'backup' : 'mail';
      seeMail(pool.facts, device.name, this.hasMailbox(device, pool) ? reach : 'nothing');
      const isInBackup = (label: string) => this.mailbox.backupHasFile(label);
      pool.copies.see(device.name, screen, () => this.screensIn(pool), isInBackup);
    }
  }
}
