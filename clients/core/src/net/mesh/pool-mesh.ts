// Manages the connections of one pool: opens the wanted ones and closes the others. Also handles the frames with which
// devices forward WebRTC signals and circuits (encrypted tunnels) for each other.

import {
  type Bytes,
  type ChannelFrame,
  equalBytes,
  fromHex,
  type Head,
  LINKS_MAX,
  type Ref,
  toHex,
} from '@rockpool/protocol';
import {
  CIRCUIT_AFTER_LARGE_MS,
  CIRCUIT_AFTER_MS,
  EVICTION_COOLDOWN_MS,
  IDLE_CONNECTION_MS,
  NEIGHBOURS_DELAY_MS,
  STRIKES_MAX,
  UNWANTED_CONNECTION_MS,
} from '../limits.ts';
import { PoolCircuits } from './circuits/pool-circuits.ts';
import type { Relay } from './circuits/relay.ts';
import { DistantSources } from './distant-sources.ts';
import type { MeshDeps, MeshSelf } from './mesh-deps.ts';
import type { MinuteLimit } from './minute-limit.ts';
import { NeighbourChoice } from './neighbour-choice.ts';
import { NeighbourMap } from './neighbour-map.ts';
import { OnlineDevices } from './online-devices.ts';
import type { Peer, PeerHandlers } from './peer.ts';
import type { RecentIds } from './recent-ids.ts';
import { relayTo, type Scores } from './scores.ts';
import type { SignalQueues } from './signal-queues.ts';
import { type Route, SignalRoutes } from './signal-routes.ts';
import { type DevicePath, Target } from './target.ts';

/** The components that the meshes of all pools share. */
export interface MeshComponents {
  readonly mesh: MeshDeps;
  readonly scores: Scores;
  readonly relay: Relay;
  readonly signals: SignalQueues;
  readonly usedIds: RecentIds;
  readonly offerLimit: MinuteLimit;
  readonly passedLimit: MinuteLimit;
  readonly broughtLimit: MinuteLimit;
  /** Returns true if the connection limit allows one more connection. */
  hasSpace(): boolean;
  /** Closes an idle connection. Returns false if no connection is idle. */
  makeSpace(): boolean;
}

/** A frame of one of these types shows that the two devices are syncing, so their connection is not idle. */
const SYNC_FRAME_TYPES = new Set(['vector', 'records', 'early', 'loose']);

export class PoolMesh {
  readonly online: OnlineDevices;
  /** The map's keys are device ids in hex. */
  readonly targets = new Map<string, Target>();
  readonly #components: MeshComponents;
  readonly #pool: Ref;
  readonly #self: MeshSelf;
  readonly #neighbourMap = new NeighbourMap();
  readonly #choice: NeighbourChoice;
  readonly #routes: SignalRoutes;
  readonly #circuits: PoolCircuits;
  readonly #sources: DistantSources;
  /** The last `links` frame (this device's list of connections) sent to each peer, so that only changes are sent. */
  readonly #lastSentLinks = new WeakMap<Peer, string>();
  /** For each device id, when a connection that the device still wanted was closed because of the connection limit. */
  readonly #evictedAtMs = new Map<string, number>();
  #wanted: ReadonlySet<string> = new Set();
  /** The part of `#wanted` that was chosen as neighbours, or as spares that stand in for unreachable neighbours. */
  #chosen: ReadonlySet<string> = new Set();
  #cancelTelling: (() => void) | undefined;
  #cancelUpdate: (() => void) | undefined;
  #isStopped = false;

  constructor(components: MeshComponents, pool: Ref, self: MeshSelf) {
    const { mesh, scores } = components;
    const [id, neighbourMap, targets] = [toHex(self.device), this.#neighbourMap, this.targets];
    this.#components = components;
    this.#pool = pool;
    this.#self = self;
    this.online = new OnlineDevices(id);
    this.#choice = new NeighbourChoice({
      ...{ self: id, online: this.online, neighbourMap, targets },
      device: (other) => mesh.device(pool, other),
      rests: (other) => scores.of(other).rests('neighbour'),
      hasRested: (other, role) => scores.of(other).penalty(role) >= STRIKES_MAX,
    });
    this.#routes = new SignalRoutes({
      ...{ self: self.device, neighbourMap },
      peerOf: (other) => targets.get(other)?.peer,
      carriersTo: (other) => this.#carriersTo(other),
      isChosen: (other) => this.#choice.has(other),
      isServerOnline: () => mesh.isServerOnline(),
      sendThroughServer: (to, body) => mesh.sendSignal(pool, to, body),
      onSignal: (from, body, back) => this.onSignal(toHex(from), body, back),
    });
    this.#sources = new DistantSources({
      ...{ platform: mesh.platform, self: self.device },
      peers: () => this.#peers(),
      mayRelay: (peer) => neighbourMap.mayRelay(peer),
      stalled: () => mesh.stalledFiles(pool),
      serves: (root) => mesh.servesFile(pool, root),
      onChanged: () => this.update(),
    });
    this.#circuits = new PoolCircuits({
      ...{ ...components, self: id },
      directTo: (other) => targets.get(other)?.direct.active,
      onOffer: (relay, offer) => {
        const from = toHex(offer.from);
        const target = relay.score?.rests(relayTo(from))
          ? undefined
          : this.#getOrCreateTarget(from);
        target?.circuit.onOffer(relay, offer);
        return target !== undefined;
      },
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTelling?.();
    this.#cancelUpdate?.();
    this.#sources.stop();
    this.closeAll();
  }

  closeAll(): void {
    for (const target of [...this.targets.values()]) this.#remove(target);
  }

  /**
   * Returns true if the servers report the device online, or if this device or a neighbour is connected to it. A device
   * that has lost its WebSocket is reported offline, but may still be connected to peers.
   */
  isReachable(device: string): boolean {
    const isConnected = this.targets.get(device)?.peer !== undefined;
    return isConnected || this.online.has(device) || this.#neighbourMap.heard().has(device);
  }

  /** [MESH-3] An online device that is not a neighbour is reached indirectly, because it gets messages through the neighbours. */
  path(device: string): DevicePath {
    const isOnline = this.online.has(device);
    const target = this.targets.get(device);
    const isNeighbour = this.#choice.neighbours.has(device);
    if (target !== undefined && (isNeighbour || target.peer)) return target.path(isOnline);
    return { path: isOnline ? 'indirect' : 'offline' };
  }

  /**
   * Opens and closes connections. `devices` are the ids (hex) of devices that came online, went offline, or are listed
   * in a chain that has just got new entries.
   */
  update(devices: Iterable<string> = []): void {
    if (this.#isStopped) return;
    const { mesh } = this.#components;
    const [pool, choice] = [this.#pool, this.#choice];
    const isKnown = (id: string) => mesh.device(pool, id) !== undefined;
    const changed = new Set(devices);
    for (const id of changed) if (isKnown(id)) this.online.markIdentified(id);
    const before = choice.neighbours;
    choice.update();
    for (const id of [...before, ...choice.neighbours])
      if (before.has(id) !== choice.neighbours.has(id)) changed.add(id);
    // Unknown devices are filtered out, because a removed device may still be listed as online and have a file that
    // this device waits for.
    const awaited = mesh.awaitedDevices(pool).filter((id) => this.online.has(id) && isKnown(id));
    this.#sources.setAsking(choice.isLarge);
    const chosen = this.#choose();
    this.#chosen = new Set(chosen);
    if (mesh.isAsleep(pool)) {
      if (chosen.length > 0) mesh.wakeSoon(pool);
      mesh.onChanged(pool, changed);
      return;
    }
    const sources = [...awaited, ...this.#sources.wanted().filter(isKnown)];
    const needed = new Set([...chosen.filter((id) => choice.neighbours.has(id)), ...sources]);
    const wanted = new Set([...needed, ...chosen]);
    this.#wanted = wanted;
    for (const target of [...this.targets.values()]) {
      const { id } = target;
      if (wanted.has(id)) target.neededMs = mesh.platform.clock.nowMs();
      else if (isKnown(id) && !choice.isAvoided(id) && this.#shouldStayOpen(target))
        target.wantCircuit(undefined);
      else {
        this.#remove(target);
        changed.add(id);
      }
    }
    const delayMs = choice.isLarge ? CIRCUIT_AFTER_LARGE_MS : CIRCUIT_AFTER_MS;
    for (const id of wanted) {
      const target = this.#getOrCreateTarget(
        id,
        () => sources.includes(id) || !!mesh.need(pool, id),
      );
      if (target?.direct.connectIfIdle()) changed.add(id);
      target?.wantCircuit(needed.has(id) ? delayMs : undefined);
    }
    // Updates repeat until the connections match the wanted set. Unwanted connections time out in the meantime, which
    // may make room under the connection limit for wanted ones.
    const isSettled =
      this.targets.size === wanted.size && [...wanted].every((id) => this.targets.has(id));
    // Spares, which stand in for unreachable neighbours, need a later update to drop them once the neighbours connect.
    if (!isSettled || choice.spares.size > 0) this.#updateLater();
    this.tellNeighboursSoon();
    mesh.onChanged(pool, changed);
  }

  #choose(): readonly string[] {
    const [{ mesh }, { neighbours, spares }] = [this.#components, this.#choice];
    const all = [...new Set([...neighbours, ...spares])];
    return all.filter((id) => mesh.keepsIdle(this.#pool, id) || mesh.need(this.#pool, id));
  }

  reconsider(): void {
    const chosen = this.#choose();
    const isSame =
      chosen.length === this.#chosen.size && chosen.every((id) => this.#chosen.has(id));
    const hasGotSpace = (id: string) =>
      !this.targets.has(id) &&
      this.#getOrCreateTarget(id, () => !!this.#components.mesh.need(this.#pool, id));
    if (!isSame || chosen.some(hasGotSpace)) this.update();
  }

  get isInUse(): boolean {
    const isUsed = ({ peer, isIdle }: Target) =>
      !isIdle || (peer && this.#neighbourMap.isWantedBy(peer));
    return this.#wanted.size > 0 || [...this.targets.values()].some(isUsed);
  }

  idleTargets(): readonly Target[] {
    return [...this.targets.values()].filter(
      ({ id, isIdle }) => isIdle && this.#components.mesh.need(this.#pool, id) !== 'inUse',
    );
  }

  giveWay(target: Target): void {
    const { id, peer } = target;
    if (!peer || this.#neighbourMap.isWantedBy(peer))
      this.#evictedAtMs.set(id, this.#components.mesh.platform.clock.nowMs());
    this.#remove(target);
    this.#updateLater();
  }

  /** After a network change, open connections look for new paths, and failed attempts are retried at once. */
  networkChanged(): void {
    this.#choice.networkChanged();
    for (const target of [...this.targets.values()]) target.direct.networkChanged();
    this.update();
  }

  onRestChanged(device: string): void {
    const target = this.targets.get(device);
    if (target === undefined && !this.online.has(device)) return;
    this.update([device]);
    target?.onRestEnded();
    this.#offerCircuits();
  }

  /**
   * Queues a signal behind the sender's earlier signals. `back` is the route back to the sender. `before` runs in the
   * same queue, just before the signal is handled.
   */
  onSignal(from: string, body: Bytes, back: Route, before?: () => Promise<void>): void {
    this.#components.signals.add(`${toHex(this.#pool[1])}/${from}`, async () => {
      await before?.();
      const { mesh } = this.#components;
      const handle = async () => {
        const target = this.#getOrCreateTarget(from);
        await target?.direct.onSignal(body, back);
        if (target !== undefined) this.#removeIfIdle(target);
      };
      const wakes = mesh.isAsleep(this.#pool) && mesh.device(this.#pool, from) !== undefined;
      await (wakes ? mesh.whileOpen(this.#pool, handle) : handle());
    });
  }

  /**
   * Schedules sending this device's list of connections to every peer. With more peers that costs more, so the delay
   * grows with their number, to batch more changes.
   */
  tellNeighboursSoon(): void {
    if (this.#isStopped || this.#cancelTelling || this.#peers().length === 0) return;
    this.#cancelTelling = this.#components.mesh.platform.clock.after(
      NEIGHBOURS_DELAY_MS * this.targets.size,
      () => {
        this.#cancelTelling = undefined;
        this.#tellNeighbours();
      },
    );
  }

  /**
   * [MESH-1] Sends the `links` frame, which lists only direct connections to neighbours. Listing a connection that
   * fetches a whispered file would reveal who got the whisper.
   */
  #tellNeighbours(): void {
    const peers = this.#peers();
    const isListed = (peer: Peer) =>
      peer.through === undefined &&
      (this.#choice.has(peer.device) || this.#neighbourMap.isWantedBy(peer));
    const ids = peers
      .filter(isListed)
      .map(({ device }) => device)
      .slice(0, LINKS_MAX);
    const devices = ids.flatMap((id) => fromHex(id) ?? []);
    const relays = this.#components.mesh.relayQuota.mayRelay ? 1 : 0;
    const list = ids.join();
    for (const peer of peers) {
      const wants = this.#chosen.has(peer.device) ? 1 : 0;
      const told = `${relays}${wants}${list}`;
      if (this.#lastSentLinks.get(peer) !== told)
        peer.send({ type: 'links', devices, relays, wants });
      this.#lastSentLinks.set(peer, told);
    }
  }

  #peers(): readonly Peer[] {
    return [...this.targets.values()].flatMap(({ peer }) => peer ?? []);
  }

  /** [MESH-6] Returns true if a connection or attempt that this device does not want should stay open anyway. */
  #shouldStayOpen(target: Target): boolean {
    const { id, peer, direct, circuit } = target;
    const nowMs = this.#components.mesh.platform.clock.nowMs();
    if (peer === undefined) {
      const isThere = this.online.has(id) || direct.isIntroducedByPeer;
      return circuit.isOpening || (direct.pending !== undefined && isThere);
    }
    if (this.#neighbourMap.isWantedBy(peer) || (this.#choice.has(id) && !target.isIdle))
      target.neededMs = nowMs;
    return nowMs - target.neededMs < UNWANTED_CONNECTION_MS;
  }

  #updateLater(): void {
    if (this.#isStopped) return;
    const lacksSpace = [...this.#wanted].some((id) => !this.targets.has(id));
    const delayMs = lacksSpace ? IDLE_CONNECTION_MS : UNWANTED_CONNECTION_MS / 2;
    this.#cancelUpdate ??= this.#components.mesh.platform.clock.after(delayMs, () => {
      this.#cancelUpdate = undefined;
      this.update();
    });
  }

  #carriersTo(device: string): readonly Peer[] {
    const kindOf = (id: string) => this.#components.mesh.device(this.#pool, id)?.kind ?? 'browser';
    return this.#neighbourMap.carriersTo(device, kindOf);
  }

  /**
   * Returns true if an idle connection may be closed to make room for this device's incoming one. It is false for a
   * while after the device was itself evicted: requests carry no priority, so devices would evict each other endlessly.
   */
  #mayEvictFor(id: string): boolean {
    const nowMs = this.#components.mesh.platform.clock.nowMs();
    return nowMs >= (this.#evictedAtMs.get(id) ?? -Infinity) + EVICTION_COOLDOWN_MS;
  }

  #getOrCreateTarget(id: string, isNeeded = () => this.#mayEvictFor(id)): Target | undefined {
    const current = this.targets.get(id);
    if (current !== undefined || this.#isStopped) return current;
    const { mesh, scores, hasSpace, makeSpace } = this.#components;
    const remote = id === toHex(this.#self.device) ? undefined : mesh.device(this.#pool, id);
    if (!remote || mesh.isAsleep(this.#pool) || this.#choice.isAvoided(id)) return undefined;
    if (!hasSpace() && !(isNeeded() && makeSpace())) return undefined;
    const target: Target = new Target({
      ...{ ...this.#components, pool: this.#pool, self: this.#self, remote, score: scores.of(id) },
      ...{ routes: this.#routes, circuits: this.#circuits },
      relays: () => this.#carriersTo(id).filter((peer) => this.#neighbourMap.mayRelay(peer)),
      onPeer: (peer, head) => this.#onPeer(target, peer, head),
      onChanged: () => this.#onChanged(target),
      onRetry: () => this.update(),
    });
    this.targets.set(id, target);
    return target;
  }

  #remove(target: Target): void {
    this.targets.delete(target.id);
    target.close();
  }

  /**
   * An incoming signal or offer creates a `Target` for its sender. If no connection attempt followed and this device
   * does not want one, the target is removed, so that it does not count against the connection limit.
   */
  #removeIfIdle(target: Target): void {
    const { id, peer, direct, circuit } = target;
    if (this.#wanted.has(id) || this.targets.get(id) !== target) return;
    if (peer || direct.pending || circuit.isOpening) this.#updateLater();
    else this.#remove(target);
  }

  #onChanged(target: Target): void {
    this.#removeIfIdle(target);
    this.#components.mesh.onChanged(this.#pool, [target.id]);
  }

  #offerCircuits(): void {
    for (const target of this.targets.values()) target.circuit.offerIfDue();
  }

  #onPeer(target: Target, peer: Peer, head: Head): PeerHandlers {
    const { mesh, relay } = this.#components;
    const handlers = mesh.onPeer(peer, head);
    const markNeeded = () => {
      target.neededMs = mesh.platform.clock.nowMs();
      target.busyMs = target.neededMs;
    };
    markNeeded();
    this.tellNeighboursSoon();
    return {
      ...handlers,
      onFrame: (frame, via) => {
        if (frame.type === 'request' || frame.type === 'proof' || 'circuit' in frame) markNeeded();
        else if (SYNC_FRAME_TYPES.has(frame.type)) target.busyMs = mesh.platform.clock.nowMs();
        if (!this.#onFrame(peer, frame)) handlers.onFrame(frame, via);
      },
      onBulk: (frame) => {
        peer.bulkMovedMs = mesh.platform.clock.nowMs();
        if (!this.#circuits.onBulk(peer, frame)) handlers.onBulk(frame);
      },
      onBulkOpen: () => {
        this.#offerCircuits();
        handlers.onBulkOpen();
      },
      // Traffic that is relayed for other devices goes first, or this device's own uploads would refill the channel.
      onBulkDrained: () => {
        relay.onDrained(peer);
        handlers.onBulkDrained();
      },
      onControlDrained: () => {
        relay.onDrained(peer);
        handlers.onControlDrained();
      },
      onClosed: () => {
        this.#neighbourMap.delete(peer);
        this.#circuits.onPeerClosed(peer);
        this.tellNeighboursSoon();
        handlers.onClosed();
      },
    };
  }

  /** Returns false if the frame is not for the mesh. */
  #onFrame(peer: Peer, frame: ChannelFrame): boolean {
    if (frame.type === 'signal' || frame.type === 'circuitOffer') {
      const to = frame.type === 'signal' ? frame.ahead.at(-1) : frame.to;
      const isBrought = to !== undefined && equalBytes(to, this.#self.device);
      if (!this.#components[isBrought ? 'broughtLimit' : 'passedLimit'].allows(peer.device))
        return true;
    }
    if (frame.type === 'links') {
      this.#neighbourMap.set(peer, frame);
      // In a large pool, the neighbours' reports do not affect the choice of neighbours, so no update is needed.
      if (this.#choice.isLarge) this.tellNeighboursSoon();
      else this.update();
      this.#offerCircuits();
    } else if (frame.type === 'signal') this.#routes.onFrame(peer, frame);
    else if (frame.type === 'locate') {
      if (this.#components.mesh.device(this.#pool, toHex(frame.from)))
        this.#sources.onLocate(peer, frame);
    } else if (!('circuit' in frame)) return false;
    else if (peer.through === undefined) this.#circuits.onFrame(peer, frame);
    return true;
  }
}
