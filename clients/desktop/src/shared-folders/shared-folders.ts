// All shared folders of an agent: those that it has joined, and those that other devices offer.

import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import type {
  ProgramTopic,
  ProgramTopicHost,
  StorePort,
  TransferLimitPort,
} from '@rockpool/client-core';
import { encodeCbor, toHex } from '@rockpool/protocol';
import { type FolderDefinition, folderIdOf, readAnnouncedFolders } from '@rockpool/protocol/live';
import { AgentError } from '../agent-errors.ts';
import { Folder } from './folder.ts';
import {
  drawWriter,
  type FolderSettings,
  loadSettings,
  saveSettings,
  settingsKey,
} from './folder-settings.ts';
import { FolderTopic } from './folder-topic.ts';
import { Ledger } from './ledger.ts';
import { FOLDER_TIMING, type Timing } from './limits.ts';
import { reasonOf } from './problem.ts';
import { Tree } from './tree.ts';

export interface SharedFoldersOptions {
  readonly store: StorePort;
  /** No folder may contain it or be in it. */
  readonly dataDirectory: string;
  readonly transferLimits?: TransferLimitPort;
  readonly timing?: Timing;
  openTree?(root: string, writer: number): Tree;
}

export type Joining = Omit<FolderSettings, 'id' | 'writer' | 'isEmptied'>;

export interface OfferedFolder {
  readonly id: string;
  readonly pool: string;
  readonly definition: FolderDefinition;
  /** The other devices that have it and are online. */
  readonly devices: string[];
}

export class SharedFolders {
  readonly joined = new Map<string, Folder>();
  /** Called when a device has sent something that only a newer version can read. */
  onNewer: (() => void) | undefined;
  readonly #options: SharedFoldersOptions;
  readonly #unwatch: (() => void) | undefined;
  /** By pool. */
  readonly #topics = new Map<string, FolderTopic>();
  /** Joining and leaving happen one after another, so that their checks hold. */
  #changes: Promise<unknown> = Promise.resolve();

  private constructor(options: SharedFoldersOptions) {
    this.#options = options;
    this.#unwatch = options.transferLimits?.watch(() => {
      for (const { links } of this.#topics.values())
        for (const link of links.values()) link.onLimitsReady();
    });
  }

  static async load(options: SharedFoldersOptions): Promise<SharedFolders> {
    const folders = new SharedFolders(options);
    for (const settings of await loadSettings(options.store)) await folders.#open(settings);
    return folders;
  }

  /** For `PlatformWithTopics`. */
  readonly topics = {
    folders: (host: ProgramTopicHost): ProgramTopic => {
      const pool = toHex(host.pool);
      const joined = () => (this.#topics.get(pool) === topic ? this.#inPool(pool) : []);
      const topic: FolderTopic = new FolderTopic(host, joined, this.#options.transferLimits, () =>
        this.onNewer?.(),
      );
      this.#topics.set(pool, topic);
      setImmediate(() => topic.update());
      return topic;
    },
  };

  offered(): readonly OfferedFolder[] {
    const offered = new Map<string, OfferedFolder>();
    for (const [pool, { announced, host }] of this.#topics) {
      for (const [device, definitions] of announced) {
        if (host.isBlocked(device) || !host.isReachable(device)) continue;
        for (const [id, definition] of definitions) {
          const folder = offered.get(id) ?? { id, pool, definition, devices: [] };
          offered.set(id, folder);
          folder.devices.push(device);
        }
      }
    }
    return [...offered.values()];
  }

  hasNewerOffer(pool: string): boolean {
    const topic = this.#topics.get(pool);
    return [...(topic?.newerDevices ?? [])].some((device) => !topic?.host.isBlocked(device));
  }

  hasNewerChanges(folder: Folder): boolean {
    return this.#topics.get(folder.settings.pool)?.newerFolders.has(folder) === true;
  }

  /** For each connected device of the folder, whether this one has all changes that it has named. */
  caughtUp({ settings }: Folder): readonly boolean[] {
    const links = [...(this.#topics.get(settings.pool)?.links.values() ?? [])];
    return links.flatMap((link) => link.hasCaughtUp(settings.id) ?? []);
  }

  /** Also for the device that shares a new folder. Rejects with AgentError. */
  join(joining: Joining): Promise<Folder> {
    return this.#inOrder(async () => {
      const { pool, definition } = joining;
      const id = toHex(folderIdOf(Buffer.from(pool, 'hex'), definition));
      const present = this.joined.get(id)?.settings.root;
      if (present !== undefined) throw new AgentError('SHARED_FOLDER_JOINED', present);
      const all = [...this.#inPool(pool).map(({ settings }) => settings.definition), definition];
      if (!readAnnouncedFolders(encodeCbor(all)).ok)
        throw new AgentError('SHARED_FOLDERS_TOO_MANY');
      const [writer, root] = [drawWriter(), this.#checkedRoot(joining.root)];
      const settings = { ...joining, id, root, writer, isEmptied: false };
      await this.#treeOf(settings)
        .writeMarker(writer)
        .catch((error: unknown) => {
          throw new AgentError('SHARED_FOLDER_UNUSABLE', `${root}: ${reasonOf(error)}`);
        });
      await saveSettings(this.#options.store, settings);
      const folder = await this.#open(settings);
      this.#topics.get(pool)?.update();
      return folder;
    });
  }

  /** The files and the bin stay. */
  leave(folder: Folder): Promise<void> {
    return this.#inOrder(async () => {
      const { id, pool } = folder.settings;
      if (this.joined.get(id) !== folder) return;
      const closed = folder.close();
      this.joined.delete(id);
      this.#topics.get(pool)?.update();
      await closed;
      await folder.parts.ledger.erase(settingsKey(id));
      folder.parts.tree.removeMarker();
    });
  }

  async close(): Promise<void> {
    this.#unwatch?.();
    await this.#changes;
    const closed = [...this.joined.values()].map((folder) => folder.close());
    this.joined.clear();
    for (const topic of this.#topics.values()) topic.update();
    await Promise.all(closed);
  }

  #inOrder<T>(change: () => Promise<T>): Promise<T> {
    const result = this.#changes.then(change);
    this.#changes = result.catch(() => {});
    return result;
  }

  #inPool(pool: string): readonly Folder[] {
    return [...this.joined.values()].filter(({ settings }) => settings.pool === pool);
  }

  #checkedRoot(given: string): string {
    const root = resolved(given);
    const roots = [...this.joined.values()].map(({ settings }) => settings.root);
    const contains = (outer: string, inner: string) =>
      join(inner, sep).startsWith(join(outer, sep));
    const other = [resolved(this.#options.dataDirectory), ...roots].find((it) => {
      return contains(it, root) || contains(root, it);
    });
    if (other !== undefined) throw new AgentError('SHARED_FOLDER_OVERLAPS', other);
    return root;
  }

  #treeOf({ root, writer }: FolderSettings): Tree {
    return this.#options.openTree?.(root, writer) ?? new Tree(root, writer);
  }

  async #open(settings: FolderSettings): Promise<Folder> {
    const { store, timing = FOLDER_TIMING } = this.#options;
    const [tree, ledger] = [this.#treeOf(settings), await Ledger.load(store, settings.id)];
    const folder = new Folder(settings, { store, timing, tree, ledger });
    this.joined.set(settings.id, folder);
    return folder;
  }
}

/** Without symbolic links, also if its end does not exist yet. */
function resolved(path: string): string {
  return existsSync(path)
    ? realpathSync.native(path)
    : join(resolved(dirname(path)), basename(path));
}
