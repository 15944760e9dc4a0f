// What goes wrong in the simulated network, and how it heals.

import type { Device } from './device.ts';
import type { Dice } from './dice.ts';
import type { Nat } from './network.ts';
import type { World } from './world.ts';

export class Faults {
  readonly #world: World;
  readonly #dice: Dice;
  readonly #nats: readonly Nat[];
  readonly #devices: readonly Device[];
  /** If not, the pool's servers are also its only STUN servers. */
  readonly #hasOtherStun: boolean;
  #sites: number;

  constructor(world: World, dice: Dice, nats: readonly Nat[]) {
    this.#world = world;
    this.#dice = dice;
    this.#nats = nats;
    this.#devices = [...world.devices.values()];
    this.#hasOtherStun = dice.chance(0.5);
    this.#sites = world.devices.size;
  }

  /** Returns what has happened. */
  cause(): string {
    const dice = this.#dice;
    const world = this.#world;
    const some = Array.from({ length: Math.ceil(this.#devices.length / 50) }, () =>
      dice.pick(this.#devices),
    );
    const each = (what: string, run: (device: Device) => void) => {
      for (const device of some) run(device);
      return `${what}: ${some.join(', ')}`;
    };
    const happened = dice.pick([
      () => each('start', (device) => world.start(device)),
      () => each('stop', (device) => world.stop(device, false)),
      () => each('power lost', (device) => world.stop(device, true)),
      () => each('restart', (device) => this.#restart(device)),
      () => each('another network', (device) => this.#move(device)),
      () => each('may relay or not', (device) => this.#toggleRelay(device)),
      () => each('paths break', (device) => this.#breakPaths(device)),
      () => this.#setLoss(dice.pick([0, 0.02, 0.1])),
      () => this.#setServers(!world.servers.areUp),
      () => this.#partition(dice.pick([0, 0.1, 0.5])),
    ])();
    this.#changed();
    return happened;
  }

  /** Ends the loss. In some pools, the servers stop and paths break as the last faults. Returns what has happened. */
  finish(): string {
    this.#setLoss(0);
    if (!this.#dice.chance(0.2)) return 'no more loss';
    const device = this.#dice.pick(this.#devices);
    this.#setServers(false);
    this.#breakPaths(device);
    this.#changed();
    return `no more loss; servers down; paths break: ${device}`;
  }

  heal(): void {
    this.#partition(0);
    this.#setServers(true);
    this.#changed();
  }

  #changed(): void {
    this.#world.network.changed();
    this.#world.servers.changed();
  }

  #restart(device: Device): void {
    this.#world.stop(device, this.#dice.chance(0.5));
    this.#world.start(device);
  }

  #move(device: Device): void {
    const { programs, servers, clock } = this.#world;
    Object.assign(device.machine, { nat: this.#dice.pick(this.#nats), site: this.#sites++ });
    const program = programs.get(device);
    if (!program?.isLoaded) return;
    servers.remove(program, false);
    servers.add(program);
    clock.after(this.#dice.between(500, 2_000), () => {
      if (programs.get(device) === program) program.mesh.networkChanged();
    });
  }

  #breakPaths({ machine }: Device): void {
    for (const connection of this.#world.network.connections.values()) {
      if (connection.machine === machine && this.#dice.chance(0.5)) connection.breakPath();
    }
  }

  #toggleRelay(device: Device): void {
    device.mayRelay = !device.mayRelay;
    this.#world.programs.get(device)?.mesh.onQuotaChanged();
  }

  #setLoss(loss: number): string {
    for (const { machine } of this.#devices) machine.loss = loss;
    this.#world.servers.loss = loss;
    return `loss: ${loss}`;
  }

  #setServers(areUp: boolean): string {
    this.#world.servers.areUp = areUp;
    this.#world.network.hasStun = areUp || this.#hasOtherStun;
    return areUp ? 'servers up' : 'servers down';
  }

  #partition(share: number): string {
    for (const { machine } of this.#devices) machine.side = this.#dice.chance(share) ? 1 : 0;
    const sides = this.#dice.pick([[0], [0, 1]]);
    this.#world.servers.sides = sides;
    const apart = this.#devices.filter(({ machine }) => machine.side === 1);
    return `apart, ${sides.length === 2 ? 'with' : 'without'} servers: ${apart.join(', ') || 'nobody'}`;
  }
}
