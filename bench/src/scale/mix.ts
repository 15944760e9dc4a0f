/*
 * The load of the scale bench: what clients do (docs/internals/protocol/client.md) if each stays online for five minutes. Most sockets only
 * authenticate and ping, because creating tens of thousands of devices would take longer than the measurement. The coming and going
 * of all sockets is done by the few devices that there are, of which a fifth is online at any time.
 */
import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Bytes, type Ref, toHex } from '@rockpool/protocol';
import { sendNewDevice } from '../identity/rockpool-sign-in.ts';
import { inBatches } from '../signal/in-batches.ts';
import { sourceAddress } from '../signal/loopback.ts';
import { nodeAt } from '../signal/prepared-node.ts';
import { RockpoolSocket } from '../signal/rockpool-socket.ts';
import type { Device } from './population.ts';

const STAY_MS = 300_000;
const PING_MS = 5_000;
const ONLINE_SHARE = 0.2;
/** Real sign-ins are rarer. These also stand for the other writes, such as the daily note that an account is in use. */
const ARRIVALS_PER_SIGN_IN = 20;
/** What each side sends to make a connection: its description, and three candidates. */
const DESCRIPTION_BYTES = 1_200;
const CANDIDATE_BYTES = 350;
const CANDIDATES = 3;
const CANDIDATE_GAP_MS = 20;
const STEP_MS = 5;
const AT_ONCE = 32;
const CHAINS_AT_ONCE = 8;
const OFFER = 1;

export interface Work {
  arrivals: number;
  signals: number;
  signIns: number;
  /** Signals that were refused because their receiver had just left. */
  refused: number;
}

export class Mix {
  readonly #ports: readonly number[];
  readonly #devices: readonly Device[];
  readonly #standing: RockpoolSocket[] = [];
  /** The longest online first. */
  readonly #online: Promise<RockpoolSocket>[] = [];
  readonly #pending = new Set<Promise<unknown>>();
  #work: Work = { arrivals: 0, signals: 0, signIns: 0, refused: 0 };
  #failure: unknown;
  #opened = 0;
  #arrivals = 0;
  #signIns = 0;

  constructor(ports: readonly number[], devices: readonly Device[]) {
    this.#ports = ports;
    this.#devices = devices
      .map((device, at) => ({ device, order: createHash('sha256').update(`${at}`).digest('hex') }))
      .sort((a, b) => a.order.localeCompare(b.order))
      .map(({ device }) => device);
  }

  async openStanding(count: number): Promise<void> {
    const devices = Array.from({ length: count }, (_, at) => this.#device(at));
    this.#standing.push(...(await inBatches(devices, AT_ONCE, (device) => this.#connect(device))));
  }

  /** Devices come and go as fast as the nodes allow, so that their code is compiled. */
  async warmUp(arrivals: number): Promise<void> {
    await inBatches(Array.from({ length: arrivals }), CHAINS_AT_ONCE, () => this.#comeAndGo());
    await this.#finish();
  }

  /** Does the work of this many seconds. On a busy machine that takes longer, but it is the same work. */
  async run(seconds: number): Promise<Work> {
    this.#work = { arrivals: 0, signals: 0, signIns: 0, refused: 0 };
    const startedMs = performance.now();
    const sockets = this.#standing.length;
    let pings = 0;
    for (let atMs = STEP_MS; atMs <= seconds * 1000; atMs += STEP_MS) {
      await sleep(Math.max(0, startedMs + atMs - performance.now()));
      for (; pings < (sockets * atMs) / PING_MS; pings += 1)
        this.#standing[pings % sockets]?.post({ type: 'ping' });
      while (this.#work.arrivals < (sockets * atMs) / STAY_MS) this.#track(this.#comeAndGo());
    }
    await this.#finish();
    return this.#work;
  }

  /** All devices come online at the first node, one after the other, and send no signals. Resolves to their number. */
  async watchAllAtFirstNode(): Promise<number> {
    await inBatches(this.#devices, 1, async (device) => {
      const socket = await this.#connect(device, 0);
      this.#standing.push(socket);
      await socket.request({ type: 'watch', pools: watchListOf(device) });
    });
    return this.#devices.length;
  }

  async close(): Promise<void> {
    for (const socket of this.#standing.splice(0)) socket.terminate();
    for (const opened of await Promise.allSettled(this.#online.splice(0)))
      if (opened.status === 'fulfilled') opened.value.terminate();
  }

  async #comeAndGo(): Promise<void> {
    this.#work.arrivals += 1;
    this.#arrivals += 1;
    const arriving = this.#arrive(this.#device(this.#arrivals));
    const isFull = this.#online.push(arriving) > this.#devices.length * ONLINE_SHARE;
    const leaving = isFull ? this.#online.shift()?.then((socket) => socket.close()) : undefined;
    const signingIn = this.#arrivals % ARRIVALS_PER_SIGN_IN === 0 ? this.#signIn() : undefined;
    await Promise.all([arriving, leaving, signingIn]);
  }

  /** Each person signs in at most once, since the bench does not keep the new chain entry. */
  async #signIn(): Promise<void> {
    const person = [...new Set(this.#devices.map((device) => device.person))][this.#signIns++];
    if (person === undefined) throw new Error('everybody has signed in: measure for less time');
    const socket = await this.#open(this.#signIns % this.#ports.length);
    await sendNewDevice(socket, person);
    this.#work.signIns += 1;
    await socket.close();
  }

  async #arrive(device: Device): Promise<RockpoolSocket> {
    const socket = await this.#connect(device);
    const fetch = (chain: 'user' | 'pool', { ref, head }: Device['pools' | 'others'][number]) =>
      socket.request({ type: 'fetch', chain, ref, from: head[0], fresh: 0 });
    await Promise.all([socket.request({ type: 'relays' }), socket.request({ type: 'pools' })]);
    await fetch('user', device.person);
    await Promise.all(device.pools.map((pool) => fetch('pool', pool)));
    const own = toHex(device.key.id);
    socket.onPush = (frame) => {
      if (frame.type !== 'online') return;
      for (const [, other] of frame.devices)
        if (toHex(other) !== own) this.#track(this.#negotiate(socket, frame.pool, other, OFFER));
    };
    socket.onSignal = ({ pool, from, body }) => {
      this.#work.signals += 1;
      if (body[0] === OFFER) this.#track(this.#negotiate(socket, pool, from, 0));
    };
    await socket.request({ type: 'watch', pools: watchListOf(device) });
    await inBatches(device.others, CHAINS_AT_ONCE, (other) => fetch('user', other));
    return socket;
  }

  async #negotiate(socket: RockpoolSocket, pool: Ref, to: Bytes, kind: number): Promise<void> {
    socket.post({ type: 'signal', pool, to, body: new Uint8Array(DESCRIPTION_BYTES).fill(kind) });
    for (let sent = 0; sent < CANDIDATES; sent += 1) {
      await sleep(CANDIDATE_GAP_MS);
      socket.post({ type: 'signal', pool, to, body: new Uint8Array(CANDIDATE_BYTES) });
    }
  }

  async #connect({ person, key }: Device, at?: number): Promise<RockpoolSocket> {
    const socket = await this.#open(at);
    await socket.authenticate(person.ref, key);
    socket.onError = (reason) => {
      if (reason.startsWith('SIGNAL_OFFLINE')) this.#work.refused += 1;
      else this.#failure ??= new Error(reason);
    };
    return socket;
  }

  /** Nodes take turns, as behind a reverse proxy. */
  #open(at = this.#opened % this.#ports.length): Promise<RockpoolSocket> {
    return RockpoolSocket.open(nodeAt(this.#ports[at] ?? 0), sourceAddress(this.#opened++));
  }

  #device(at: number): Device {
    const device = this.#devices[at % this.#devices.length];
    if (device === undefined) throw new Error('there are no devices');
    return device;
  }

  #track(work: Promise<unknown>): void {
    const tracked = work
      .catch((error: unknown) => {
        this.#failure ??= error;
      })
      .finally(() => this.#pending.delete(tracked));
    this.#pending.add(tracked);
  }

  async #finish(): Promise<void> {
    while (this.#pending.size > 0) await Promise.all(this.#pending);
    if (this.#failure !== undefined) throw this.#failure;
  }
}

function watchListOf({ person, pools }: Device): readonly Ref[] {
  return [person.ref, ...pools.map(({ ref }) => ref)];
}
