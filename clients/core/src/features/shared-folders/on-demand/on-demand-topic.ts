// Manages the connections from an on-demand device, such as a browser, to the computers that sync a pool's shared
// folders. The device does not announce any folder itself, so no computer waits for it to sync.

import { type Bytes, toHex } from '@rockpool/protocol';
import {
  type FolderDefinition,
  folderIdOf,
  readFolderFrame,
  readFolderPieces,
  readKnownFolders,
} from '@rockpool/protocol/live';
import type { LivePeer, Topic } from '../../../pool/live/topic.ts';
import type { ProgramTopicDeps } from '../../program-topics/api.ts';
import { ChunkRequests } from '../chunk-requests.ts';
import { ON_DEMAND_COMPUTERS_MAX } from '../limits.ts';
import type { ComputerConnection, OnDemandIndex } from './on-demand-index.ts';

interface Connection extends ComputerConnection {
  readonly requests: ChunkRequests;
}

export class OnDemandTopic implements Topic {
  readonly deps: ProgramTopicDeps;
  /** Keeps the folders that the person has opened. The map's keys are folder ids. */
  readonly opened = new Map<string, OnDemandIndex>();
  /** Keeps the folders that online computers have announced, keyed by device id and then by folder id. */
  readonly #announced = new Map<string, ReadonlyMap<string, FolderDefinition>>();
  readonly #connections = new Map<string, Connection>();

  constructor(deps: ProgramTopicDeps) {
    this.deps = deps;
  }

  announcedFolders(): ReadonlyMap<string, FolderDefinition> {
    const all = [...this.#announced].filter(([device]) => !this.deps.isBlocked(device));
    return new Map(all.flatMap(([, folders]) => [...folders]));
  }

  /**
   * Returns the devices (hex) that have the folder and are online. Reachability is checked too, because an announcement
   * lasts for minutes after its device has gone offline.
   */
  computersOf(folder: string): readonly string[] {
    const { isReachable, isBlocked } = this.deps;
    return [...this.#announced].flatMap(([device, folders]) =>
      folders.has(folder) && isReachable(device) && !isBlocked(device) ? device : [],
    );
  }

  connectionsOf(folder: string): readonly ComputerConnection[] {
    return this.computersOf(folder).flatMap((device) => this.#connections.get(device) ?? []);
  }

  open(index: OnDemandIndex): void {
    this.opened.set(index.id, index);
    this.#update();
  }

  onAnnounced(device: string): void {
    const body = this.deps.announced().get(device);
    const idOf = (it: FolderDefinition) => toHex(folderIdOf(this.deps.pool, it));
    const known = body && readKnownFolders(body).known;
    if (known) this.#announced.set(device, new Map(known.map((it) => [idOf(it), it])));
    else this.#announced.delete(device);
    this.#update();
    this.deps.changed();
  }

  onPeer(peer: LivePeer): void {
    const { clock } = this.deps;
    const send: Connection['send'] = (frame) => this.deps.send(peer, frame);
    const after = clock.after.bind(clock);
    const requests = new ChunkRequests({ after, send, openDirect() {}, limits: undefined });
    this.#connections.set(peer.device, { device: peer.device, send, requests });
    this.#update();
  }

  onPeerClosed({ device }: LivePeer): void {
    this.#connections.get(device)?.requests.close();
    this.#connections.delete(device);
    this.#update();
  }

  onFrame({ device }: LivePeer, body: Bytes): void {
    const [frame, connection] = [readFolderFrame(body), this.#connections.get(device)];
    if (!frame.ok || frame.value.type !== 'ids' || connection === undefined) return;
    const reading = this.opened.get(toHex(frame.value.folder))?.onIds(connection, frame.value);
    if (reading) this.deps.log.spawn(reading, 'The changes of a shared folder were not read.');
  }

  onBulk({ device }: LivePeer, frame: Bytes): boolean {
    const pieces = readFolderPieces(frame);
    for (const piece of pieces ?? []) this.#connections.get(device)?.requests.onPiece(piece);
    return pieces !== undefined;
  }

  onExtraClosed({ device }: LivePeer): void {
    this.#connections.get(device)?.requests.askAgain();
  }

  wanted(): readonly string[] {
    const some = (id: string) => this.computersOf(id).toSorted().slice(0, ON_DEMAND_COMPUTERS_MAX);
    return [...new Set([...this.opened.keys()].flatMap(some))];
  }

  stop(): void {
    for (const device of [...this.#connections.keys()])
      this.#connections.get(device)?.requests.close();
    this.#connections.clear();
    for (const index of this.opened.values()) index.follow(undefined);
  }

  #update(): void {
    for (const [id, index] of this.opened) {
      const connections = this.connectionsOf(id);
      index.follow(connections.find((it) => it === index.connection) ?? connections[0]);
    }
    if (this.opened.size > 0) this.deps.onWantedChanged();
  }
}
