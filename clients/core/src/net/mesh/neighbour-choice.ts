// Chooses the devices of one pool to which this device wants to be connected. All ids are in hex.

import { FULL_MESH_DEVICES_MAX } from '../limits.ts';
import type { MeshDevice } from './mesh-deps.ts';
import type { NeighbourMap } from './neighbour-map.ts';
import { NextReachable } from './next-reachable.ts';
import type { OnlineDevices } from './online-devices.ts';
import { type Role, relayTo } from './scores.ts';
import { type Reach, Spares } from './spares.ts';
import type { Target } from './target.ts';

export interface NeighbourChoiceDeps {
  readonly self: string;
  readonly online: OnlineDevices;
  readonly neighbourMap: NeighbourMap;
  readonly targets: ReadonlyMap<string, Target>;
  /** Returns the member's device with this id, if the device is verified and has not expired. */
  device(id: string): MeshDevice | undefined;
  rests(id: string): boolean;
  /** Returns true if the device was recently suspended from this role, because it failed in it too often. */
  hasRested(id: string, role: Role): boolean;
}

export class NeighbourChoice {
  /**
   * The neighbours are chosen among the devices that the servers report online or that other neighbours are connected
   * to. A neighbour without a direct path is reached through a third device (a circuit).
   */
  neighbours: ReadonlySet<string> = new Set();
  /** Spares stand in for unreachable neighbours. A spare is only tried directly, never through a third device. */
  spares: ReadonlySet<string> = new Set();
  readonly #deps: NeighbourChoiceDeps;
  readonly #spares = new Spares();
  readonly #nextReachableSearch = new NextReachable();

  constructor(deps: NeighbourChoiceDeps) {
    this.#deps = deps;
  }

  get isLarge(): boolean {
    return this.#deps.online.identifiedCount > FULL_MESH_DEVICES_MAX;
  }

  has(id: string): boolean {
    return this.neighbours.has(id) || this.spares.has(id);
  }

  /** [MESH-7] A neighbour that is suspended as unreliable is avoided, unless no other is directly connected. */
  isAvoided(id: string): boolean {
    const { targets, rests } = this.#deps;
    return rests(id) && [...targets.values()].some((it) => it.direct.active && !rests(it.id));
  }

  networkChanged(): void {
    this.#spares.reset();
    this.#nextReachableSearch.reset();
  }

  update(): void {
    const named = this.#deps.online.neighbours((id) => this.#deps.device(id) !== undefined);
    const chosen = this.isLarge ? named : [...named, ...this.#unreported(named.length)];
    this.neighbours = new Set(chosen.filter((id) => !this.isAvoided(id)));
    const reachOf = (id: string) => this.#reachOf(id);
    this.spares = new Set(
      this.isLarge
        ? [
            ...this.#spares.choose(named, reachOf, () => this.#candidates()),
            ...this.#nextReachable(),
          ]
        : [],
    );
  }

  /**
   * Returns the devices to try so that a connected group does not stay cut off from the rest of the pool. A device
   * without any direct connection is in no such group, and its search for spares already tries all other devices.
   */
  #nextReachable(): readonly string[] {
    const { self, online, targets } = this.#deps;
    if (![...targets.values()].some(({ direct }) => direct.active)) return [];
    return this.#nextReachableSearch.choose(online.identified(), self, (id, next) => {
      if (!this.#countsAsNeighbour(id) || this.#deps.hasRested(id, relayTo(next))) return 'failed';
      if (targets.get(id)?.peer) return 'connected';
      return this.#reachOf(id) === 'failed' ? 'failed' : 'trying';
    });
  }

  /**
   * [MESH-5] Returns the devices that the servers do not report online, but that this device or a neighbour is
   * connected to. The list is cut so that the full mesh has at most FULL_MESH_DEVICES_MAX devices.
   */
  #unreported(named: number): readonly string[] {
    const { targets, neighbourMap, online } = this.#deps;
    const connected = [...targets.values()].flatMap(({ id, peer }) => (peer ? [id] : []));
    const all = [...new Set([...connected, ...neighbourMap.heard()])];
    const unreported = all.filter((id) => !online.has(id) && this.#isUsable(id));
    return unreported.slice(0, Math.max(0, FULL_MESH_DEVICES_MAX - 1 - named));
  }

  #reachOf(id: string): Reach {
    const { direct } = this.#deps.targets.get(id) ?? {};
    if (!this.#countsAsNeighbour(id)) return 'failed';
    if (direct?.active) return 'direct';
    return direct?.hasFailed ? 'failed' : 'trying';
  }

  /**
   * Returns the candidates for spares. Connected devices come first, then always-on devices, then devices that a
   * neighbour has reached. The remaining ids start after this device's own id, so that different devices try different
   * candidates.
   */
  #candidates(): readonly string[] {
    const { self, online, neighbourMap, targets, device } = this.#deps;
    const heard = neighbourMap.heard();
    const ids = [...new Set([...online.identified(), ...heard])]
      .filter((id) => this.#countsAsNeighbour(id))
      .sort();
    const ranks = [
      ids.filter((id) => targets.get(id)?.direct.active),
      ids.filter((id) => device(id)?.kind === 'anchor'),
      ids.filter((id) => heard.has(id)),
      ids.filter((id) => id > self),
      ids,
    ];
    return [...new Set(ranks.flat())];
  }

  /**
   * A neighbour that was suspended for not delivering file blocks stays connected. But it does not count towards the
   * minimum number of neighbours, because it must not be the only route to the other devices.
   */
  #countsAsNeighbour(id: string): boolean {
    return this.#isUsable(id) && !this.#deps.hasRested(id, 'source');
  }

  #isUsable(id: string): boolean {
    return id !== this.#deps.self && this.#deps.device(id) !== undefined && !this.isAvoided(id);
  }
}
