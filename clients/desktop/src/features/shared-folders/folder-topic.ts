// Runs the shared folders of one pool as a live topic, which announces the folders and connects each folder to the
// other devices that have joined it.

import type {
  LivePeer,
  ProgramTopic,
  ProgramTopicDeps,
  TransferLimitPort,
} from '@rockpool/client-core';
import {
  type FolderMail,
  isWriter,
  OnDemandIndex,
  signedBatch,
} from '@rockpool/client-core/folders';
import { type Bytes, encodeCbor, toHex } from '@rockpool/protocol';
import {
  type FolderDefinition,
  folderIdOf,
  readFolderFrame,
  readFolderPieces,
  readKnownFolders,
} from '@rockpool/protocol/live';
import { BundleExchange } from './bundles/bundle-exchange.ts';
import type { Folder } from './folder.ts';
import type { FolderPool } from './folder-context.ts';
import { after, FolderExchange } from './folder-exchange.ts';
import type { Following } from './following.ts';
import { LISTED_PAST_KEPT_MS, WANTED_DEVICES_MAX } from './limits.ts';

export class FolderTopic implements ProgramTopic, FolderPool {
  readonly deps: ProgramTopicDeps;
  /** Maps device id and then folder id to the definitions of the folders that other devices have joined. */
  readonly announced = new Map<string, ReadonlyMap<string, FolderDefinition>>();
  readonly connections = new Map<LivePeer, FolderExchange>();
  /** The set has the devices that announce a folder whose definition only a newer release can read. */
  readonly newerDevices = new Set<string>();
  /**
   * The set has the folders that were sent a batch that only a newer release can read. Such a folder still lacks the
   * batch's changes after the sender has disconnected.
   */
  readonly newerFolders = new WeakSet<Folder>();
  readonly bundles = new Map<Folder, BundleExchange>();
  /** The field is set right after the topic is constructed. */
  mail: FolderMail | undefined;
  /** This is the listing of the folder that the person is considering joining. */
  #preview: { readonly index: OnDemandIndex; readonly end: NodeJS.Timeout } | undefined;
  readonly #onChanged: () => void;
  readonly #joined: () => readonly Folder[];
  readonly #folders = new Map<string, Folder>();
  readonly #limits: TransferLimitPort | undefined;
  #isStopped = false;

  constructor(
    deps: ProgramTopicDeps,
    joined: () => readonly Folder[],
    limits: TransferLimitPort | undefined,
    onChanged: () => void,
  ) {
    this.#onChanged = onChanged;
    this.#limits = limits;
    this.deps = deps;
    this.#joined = joined;
  }

  /** Called when this device has joined or left a folder. */
  update(): void {
    this.#isStopped ||= this.deps.device(this.deps.self) === undefined;
    const joined = this.#isStopped ? [] : this.#joined();
    for (const [id, folder] of this.#folders) {
      if (joined.includes(folder)) continue;
      this.#folders.delete(id);
      this.bundles.get(folder)?.close();
      this.bundles.delete(folder);
      folder.setPool(undefined);
    }
    for (const folder of joined) {
      this.#folders.set(folder.settings.id, folder);
      folder.setPool(this);
      if (this.#preview?.index.id === folder.settings.id) this.#endPreview();
    }
    const definitions = joined.map(({ settings }) => settings.definition);
    this.deps.announce(joined.length === 0 ? undefined : encodeCbor(definitions), {
      isLasting: true,
    });
    for (const peer of this.connections.keys()) this.#updateConnection(peer);
    if (joined.length > 0) this.deps.onWantedChanged();
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Returns one `Following` for each connected device that has the folder. */
  followings(id: string): readonly Following[] {
    return [...this.connections.values()].flatMap(
      (connection) => connection.following.get(id) ?? [],
    );
  }

  checkBundles(folders: Iterable<Folder> = this.#folders.values()): void {
    const { mail, deps } = this;
    if (mail === undefined) return;
    for (const folder of folders) {
      const { id } = folder.settings;
      const bundlesDeps = {
        ...{ folder, mail, topic: deps },
        computers: () => mail.records.computersOf(id),
        followings: () => this.followings(id),
        onNewer: () => this.#onNewer(folder),
      };
      const exchange = this.bundles.get(folder) ?? new BundleExchange(bundlesDeps, deps.log);
      this.bundles.set(folder, exchange);
      exchange.check();
    }
  }

  /**
   * Lists a folder that this device has not joined, as an on-demand device does. The listing ends a while after the
   * last call.
   */
  preview(id: string, definition: FolderDefinition): OnDemandIndex {
    if (this.#preview?.index.id !== id) this.#endPreview();
    this.#preview ??= {
      index: new OnDemandIndex(id, definition, { topic: this.deps, after }),
      end: setTimeout(() => this.#endPreview(), LISTED_PAST_KEPT_MS).unref(),
    };
    const { index, end } = this.#preview;
    const connections = [...this.connections.values()].filter((it) =>
      this.announced.get(it.device)?.has(id),
    );
    end.refresh();
    index.follow(connections.find((it) => it === index.connection) ?? connections[0]);
    if (connections.length === 0) this.deps.onWantedChanged();
    return index;
  }

  #endPreview(): void {
    this.#preview?.index.follow(undefined);
    clearTimeout(this.#preview?.end);
    this.#preview = undefined;
  }

  #onNewer(folder: Folder): void {
    if (this.newerFolders.has(folder)) return;
    this.newerFolders.add(folder);
    this.#onChanged();
  }

  #checkBundlesOf(id: string): void {
    const folder = this.#folders.get(id);
    if (folder !== undefined) this.checkBundles([folder]);
  }

  mayWrite({ settings }: Pick<Folder, 'settings'>): boolean {
    return isWriter(this.deps, settings.definition, this.deps.self);
  }

  sign({ settings }: Pick<Folder, 'settings'>, changes: Bytes): Promise<Bytes> {
    return signedBatch(this.deps, settings.id, changes);
  }

  onStored({ settings }: Pick<Folder, 'settings'>): void {
    for (const connection of this.connections.values()) connection.onStored(settings.id);
  }

  onTurnEnded({ settings }: Pick<Folder, 'settings'>): void {
    for (const connection of this.connections.values()) connection.onTurnEnded(settings.id);
    this.#checkBundlesOf(settings.id);
    this.#onChanged();
  }

  onAnnounced(device: string): void {
    const body = this.deps.isNewToChat?.(device) ? undefined : this.deps.announced().get(device);
    const read = body && readKnownFolders(body);
    const idOf = (definition: FolderDefinition) => toHex(folderIdOf(this.deps.pool, definition));
    if (read) this.announced.set(device, new Map(read.known.map((it) => [idOf(it), it])));
    else this.announced.delete(device);
    this.newerDevices[read?.hasNewer ? 'add' : 'delete'](device);
    if (read?.hasNewer) this.#onChanged();
    const peer = this.deps.peers.get(device);
    if (peer !== undefined) this.#updateConnection(peer);
    if (this.#folders.size > 0) this.deps.onWantedChanged();
  }

  onPeer(peer: LivePeer): void {
    // [CHAT-7] A device that is new to a former private chat gets no folders, because nothing records when a folder was
    // shared, so any folder may date from the time of the chat.
    if (this.deps.isNewToChat?.(peer.device)) return;
    const onNewer = (folder: Folder) => this.#onNewer(folder);
    const limits = this.#limits;
    this.connections.set(
      peer,
      new FolderExchange(this.deps, peer, this.#folders, { limits, onNewer }),
    );
    this.#updateConnection(peer);
  }

  onPeerClosed(peer: LivePeer): void {
    this.connections.get(peer)?.close();
    this.connections.delete(peer);
  }

  onFrame(peer: LivePeer, body: Bytes): void {
    const frame = readFolderFrame(body);
    const connection = this.connections.get(peer);
    if (!frame.ok || connection === undefined || !this.deps.device(peer.device)) return;
    const [{ value }, previewed] = [frame, this.#preview?.index];
    connection.onFrame(value);
    if (value.type === 'progress') this.#checkBundlesOf(toHex(value.folder));
    if (value.type === 'ids' && toHex(value.folder) === previewed?.id)
      this.deps.log.spawn(previewed.onIds(connection, value), 'A shared folder was not listed.');
  }

  onBulk(peer: LivePeer, frame: Bytes): boolean {
    const pieces = readFolderPieces(frame);
    for (const piece of pieces ?? []) this.connections.get(peer)?.requests.onPiece(piece);
    return pieces !== undefined;
  }

  onBulkReady(peer: LivePeer): void {
    this.connections.get(peer)?.answers.send();
  }

  onExtraClosed(peer: LivePeer): void {
    this.connections.get(peer)?.requests.askAgain();
    this.onBulkReady(peer);
  }

  onMembersChanged(): void {
    if (!this.#isStopped || this.deps.device(this.deps.self) === undefined) return;
    this.#isStopped = false;
    this.update();
  }

  /**
   * Returns the devices to connect to. For each folder, these are the online devices that follow this device in id
   * order, so that all devices form a ring.
   */
  wanted(): readonly string[] {
    const { self, isOnline } = this.deps;
    const devices = [...this.announced.keys()].filter(isOnline).sort();
    const ring = [...devices.filter((it) => it > self), ...devices.filter((it) => it < self)];
    const ids = [...this.#folders.keys(), ...(this.#preview ? [this.#preview.index.id] : [])];
    const each = Math.max(1, Math.floor(WANTED_DEVICES_MAX / ids.length));
    const wanted = ids.flatMap((id) => {
      return ring.filter((device) => this.announced.get(device)?.has(id)).slice(0, each);
    });
    return [...new Set(wanted)];
  }

  stop(): void {
    this.#isStopped = true;
    this.#endPreview();
    this.update();
  }

  #updateConnection(peer: LivePeer): void {
    this.connections.get(peer)?.update(new Set(this.announced.get(peer.device)?.keys()));
  }
}
