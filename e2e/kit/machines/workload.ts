// Devices of one person that change the directory all the time, one at each machine. They run the real engine, but cannot
// connect to each other, so they know only from the servers who is online.
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { createRockpool, type PoolView, type Rockpool } from '@rockpool/client-core';
import { FakeAuthenticator, TestWorld } from '@rockpool/client-core/testing';
import { nodeSockets, systemClock, unwrap } from '@rockpool/desktop/testing';
import { waitUntil } from '../waiting.ts';

/** Slow enough for POOL_INVITES_OPEN_MAX. */
const WRITE_EVERY_MS = 1_000;
const WAIT_MAX_MS = 60_000;

export class Workload {
  readonly #link: URL;
  readonly #addresses: readonly string[];
  readonly #passkeys = new FakeAuthenticator();
  readonly #writers: Rockpool[] = [];
  readonly #leavers: Rockpool[] = [];
  #writing: Promise<number>[] = [];
  #isWriting = false;
  #poolId = '';
  readonly #acknowledged: string[] = [];

  constructor(firstAdminLink: string, addresses: readonly string[]) {
    this.#link = new URL(firstAdminLink);
    this.#addresses = addresses;
  }

  /** Creates an account with a pool, and signs in two devices at each machine. One of them makes invites from now on. */
  async begin(): Promise<void> {
    const founder = this.#open(0, this.#link.hash.slice(1));
    await waitUntil(
      'a server answers',
      WAIT_MAX_MS,
      async () => founder.view().server.status === 'online',
    );
    unwrap(await founder.createAccount());
    this.#poolId = unwrap(await founder.createPool('Faults')).poolId;
    await founder.stop();
    for (const machine of this.#addresses.keys()) {
      this.#writers.push(await this.#signIn(machine));
      this.#leavers.push(await this.#signIn(machine));
    }
    await this.presenceIsRight();
    this.#isWriting = true;
    this.#writing = this.#writers.map((writer) => this.#write(writer));
  }

  /** One device of each machine goes offline. */
  async leave(): Promise<void> {
    for (const device of this.#leavers.splice(0)) await device.stop();
  }

  /** Signs a new device in, for which DNS names this machine first. Resolves to the milliseconds until a try succeeded. */
  async signInAt(machine: number): Promise<number> {
    const startedMs = performance.now();
    const device = await this.#signIn(machine);
    const tookMs = performance.now() - startedMs;
    const { clockAheadMs } = device.view().server;
    assert.equal(clockAheadMs, undefined, 'a device was told that its clock is wrong');
    await device.stop();
    return tookMs;
  }

  /** Resolves to the milliseconds until each device sees exactly the others online: 0 if they do already. */
  async presenceIsRight(): Promise<number> {
    const startedMs = performance.now();
    const open = [...this.#writers, ...this.#leavers];
    const expected = String(open.map((device) => device.view().me?.deviceId).sort());
    const isRight = async () => open.every((device) => String(this.#online(device)) === expected);
    if (await isRight()) return 0;
    await waitUntil('presence is right', WAIT_MAX_MS, isRight).catch((error: Error) => {
      throw new Error([error.message, ...open.map((device) => this.#describe(device))].join('\n'));
    });
    return performance.now() - startedMs;
  }

  #online(device: Rockpool): readonly string[] | undefined {
    return this.#pool(device)
      ?.members.flatMap((member) => member.devices)
      .filter(({ isThis, path }) => isThis || path !== 'offline')
      .map(({ deviceId }) => deviceId)
      .sort();
  }

  #describe(device: Rockpool): string {
    const { me, server } = device.view();
    const seen = this.#online(device)?.map((id) => id.slice(0, 4)) ?? 'no pool';
    return `${me?.deviceId.slice(0, 4)} is ${server.status} at node ${server.node} and sees ${seen}`;
  }

  /** Stops writing. A new device at each machine must then find all acknowledged invites, in the same order. */
  async end(): Promise<{ readonly writes: number; readonly longestWaitMs: number }> {
    this.#isWriting = false;
    const longestWaitMs = Math.max(...(await Promise.all(this.#writing)));
    assert.ok(this.#acknowledged.length > 0);
    const readers: Rockpool[] = [];
    for (const machine of this.#addresses.keys()) readers.push(await this.#signIn(machine));
    const all = [...readers, ...this.#writers.splice(0)];
    await waitUntil('all devices have one history with all changes', WAIT_MAX_MS, async () => {
      const [first = [], ...others] = all.map((device) =>
        this.#pool(device)?.invites.map(({ id }) => id),
      );
      const isWhole = this.#acknowledged.every((id) => first.includes(id));
      return isWhole && others.every((history) => String(history) === String(first));
    });
    for (const device of all) await device.stop();
    return { writes: this.#acknowledged.length, longestWaitMs };
  }

  /** Resolves to the longest time without a success. */
  async #write(device: Rockpool): Promise<number> {
    let [longestMs, sinceMs] = [0, performance.now()];
    while (this.#isWriting) {
      const made = await device.invite(this.#poolId);
      longestMs = Math.max(longestMs, performance.now() - sinceMs);
      await pause(WRITE_EVERY_MS);
      if (!made.ok) continue;
      this.#acknowledged.push(made.value.id);
      sinceMs = performance.now();
    }
    return longestMs;
  }

  async #signIn(machine: number): Promise<Rockpool> {
    const device = this.#open(machine);
    let failure = '';
    await waitUntil('a device signs in', WAIT_MAX_MS, async () => {
      const result = await device.signIn();
      if (!result.ok) failure = result.error.code;
      return result.ok;
    }).catch(() => assert.fail(`no sign-in at machine ${machine + 1}: ${failure}`));
    return device;
  }

  #open(machine: number, fragment = ''): Rockpool {
    const { origin } = this.#link;
    const ordered = [...this.#addresses.slice(machine), ...this.#addresses.slice(0, machine)];
    const found = ordered.map((address) => ({ address, family: 4 }));
    return createRockpool({
      ...new TestWorld().device().platform(fragment),
      clock: systemClock,
      sockets: nodeSockets(origin, (_host, _options, answer) => setImmediate(answer, null, found)),
      passkeys: this.#passkeys.port(origin),
    });
  }

  #pool(device: Rockpool): PoolView | undefined {
    return device.view().pools.find(({ id }) => id === this.#poolId);
  }
}
