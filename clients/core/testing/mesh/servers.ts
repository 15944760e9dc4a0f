// The servers as devices see them: they tell who is online, and pass signals on. Both ends notice a dead socket late.

import type { Bytes, Ref } from '@rockpool/protocol';
import { HEARTBEAT_MS, HEARTBEAT_SILENCE_MS } from '../../src/net/limits.ts';
import type { Mesh } from '../../src/net/mesh/mesh.ts';
import type { SimClock } from './clock.ts';
import type { Dice } from './dice.ts';
import type { Machine } from './network.ts';

const CHANGES_DELAY_MS = 500;
const RECONNECT_MAX_MS = 4_000;

export interface Client {
  readonly user: Ref;
  readonly device: Bytes;
  readonly machine: Machine;
  readonly mesh: Pick<Mesh, 'onOnlineList' | 'onOnlineChanged' | 'onSignal'>;
  /** What the device believes. */
  isServerOnline: boolean;
}

export class Servers {
  areUp = true;
  /** The sides of a partition that reach the servers. */
  sides: readonly number[] = [0, 1];
  /** The share of signals that are lost. */
  loss = 0;
  signals = 0;
  readonly #clock: SimClock;
  readonly #dice: Dice;
  readonly #pool: Ref;
  /** Running programs. */
  readonly #clients = new Set<Client>();
  /** Those whose socket works, by machine. */
  readonly #sockets = new Map<Machine, Client>();
  /** Those that the servers call online. */
  readonly #listed = new Map<Machine, Client>();
  readonly #changed = new Map<Machine, Client>();

  constructor(clock: SimClock, dice: Dice, pool: Ref) {
    this.#clock = clock;
    this.#dice = dice;
    this.#pool = pool;
  }

  reaches({ side }: Machine): boolean {
    return this.areUp && this.sides.includes(side);
  }

  add(client: Client): void {
    this.#clients.add(client);
    this.#clock.after(6 * client.machine.delayMs, () => this.#connect(client));
  }

  remove(client: Client, isSilent: boolean): void {
    this.#clients.delete(client);
    this.#disconnect(client, isSilent);
  }

  /** To be called when the servers have stopped or started, or machines have changed sides. */
  changed(): void {
    if (!this.areUp) this.#listed.clear();
    for (const client of this.#clients) {
      if (!this.reaches(client.machine)) this.#disconnect(client, this.areUp);
      else this.#clock.after(this.#dice.between(0, RECONNECT_MAX_MS), () => this.#connect(client));
    }
  }

  signal(from: Client, to: Machine, body: Bytes): void {
    if (!this.#hasSocket(from)) return;
    this.signals++;
    const recipient = this.#sockets.get(to);
    if (recipient === undefined || this.#dice.chance(this.loss)) return;
    const { user, device } = from;
    this.#push(recipient, from.machine.delayMs, () =>
      recipient.mesh.onSignal({ type: 'signal', pool: this.#pool, user, from: device, body }),
    );
  }

  #hasSocket(client: Client): boolean {
    return this.#sockets.get(client.machine) === client;
  }

  #push(client: Client, delayMs: number, arrive: () => void): void {
    this.#clock.after(delayMs + client.machine.delayMs, () => {
      if (this.#hasSocket(client)) arrive();
    });
  }

  #connect(client: Client): void {
    const { machine } = client;
    if (!this.#clients.has(client) || this.#hasSocket(client) || !this.reaches(machine)) return;
    this.#sockets.set(machine, client);
    this.#listed.set(machine, client);
    client.isServerOnline = true;
    const list = [...this.#listed.values()];
    this.#push(client, 0, () => client.mesh.onOnlineList(this.#pool, list));
    this.#tellSoon(client);
  }

  #disconnect(client: Client, isSilent: boolean): void {
    if (!this.#hasSocket(client)) return;
    const { machine } = client;
    this.#sockets.delete(machine);
    const noticedMs = isSilent ? HEARTBEAT_SILENCE_MS + this.#dice.between(0, HEARTBEAT_MS) : 0;
    this.#clock.after(machine.delayMs + noticedMs, () => {
      client.isServerOnline = this.#hasSocket(client);
      if (!this.#sockets.has(machine) && this.#listed.delete(machine)) this.#tellSoon(client);
    });
  }

  #tellSoon(client: Client): void {
    if (this.#changed.size === 0) this.#clock.after(CHANGES_DELAY_MS, () => this.#tell());
    this.#changed.set(client.machine, client);
  }

  #tell(): void {
    const changed = [...this.#changed.values()];
    this.#changed.clear();
    const up = changed.filter(({ machine }) => this.#listed.has(machine));
    const down = changed.flatMap(({ machine, device }) =>
      this.#listed.has(machine) ? [] : [device],
    );
    for (const client of this.#sockets.values()) {
      this.#push(client, 0, () => client.mesh.onOnlineChanged(this.#pool, up, down));
    }
  }
}
