// Manages all shared folders of an agent: the folders that the agent has joined, and the folders that other devices
// offer.

import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { SerialQueue } from '@rockpool/async/serial-queue';
import type {
  ProgramTopic,
  ProgramTopicDeps,
  StorePort,
  TransferLimitPort,
} from '@rockpool/client-core';
import type { FolderMail } from '@rockpool/client-core/folders';
import { encodeCbor, toHex } from '@rockpool/protocol';
import { type FolderDefinition, folderIdOf, readAnnouncedFolders } from '@rockpool/protocol/live';
import { renameSync } from '@rockpool/system/files';
import { AgentError } from '../../platform/agent-errors.ts';
import { BATCH_ROWS } from './batches.ts';
import { BIN_ROWS } from './bin.ts';
import type { BundleExchange } from './bundles/bundle-exchange.ts';
import { Folder } from './folder.ts';
import {
  drawWriter,
  type FolderSettings,
  loadSettings,
  saveSettings,
  settingsKey,
} from './folder-settings.ts';
import { FolderTopic } from './folder-topic.ts';
import type { Following } from './following.ts';
import { removeMarkers } from './generation.ts';
import { FOLDER_TIMING, type Timing } from './limits.ts';
import { reasonOf } from './problem.ts';
import { Rows } from './rows.ts';
import { Tree } from './tree.ts';

export interface SharedFoldersOptions {
  readonly store: StorePort;
  /** A shared folder may neither contain this directory nor lie inside it, except in `keptDirectory`. */
  readonly dataDirectory: string;
  /** An always-on device stores its automatically joined folders in this directory. */
  readonly keptDirectory?: string;
  readonly transferLimits?: TransferLimitPort;
  readonly timing?: Timing;
  openTree?(root: string, writer: number): Tree;
}

export type Joining = Omit<FolderSettings, 'id' | 'writer' | 'isEmptied'>;

export interface OfferedFolder {
  readonly id: string;
  readonly pool: string;
  readonly definition: FolderDefinition;
  /** Lists the other devices that have the folder and are online. */
  readonly devices: string[];
}

type Named = Pick<OfferedFolder, 'definition'>;

export class SharedFolders {
  readonly joined = new Map<string, Folder>();
  /** Called when a folder may have started or stopped needing the person's attention. */
  onChanged: (() => void) | undefined;
  /** Called when a pool's records about its folders may have changed. */
  onRecords: (() => void) | undefined;
  readonly #options: SharedFoldersOptions;
  readonly #unwatch: (() => void) | undefined;
  /** The map's keys are pool ids in hex. */
  readonly #topics = new Map<string, FolderTopic>();
  /** Joining and leaving are serialised, so that their checks stay valid until each operation ends. */
  readonly #changes = new SerialQueue();
  /**
   * Maps each folder id to the copy number that this run last reported to the pool. The value is undefined if the run
   * reported leaving the folder.
   */
  readonly #told = new Map<string, number | undefined>();
  #isClosed = false;

  private constructor(options: SharedFoldersOptions) {
    this.#options = options;
    this.#unwatch = options.transferLimits?.watch(() => {
      for (const { connections } of this.#topics.values())
        for (const connection of connections.values()) connection.onLimitsReady();
    });
  }

  static async load(options: SharedFoldersOptions): Promise<SharedFolders> {
    const folders = new SharedFolders(options);
    for (const settings of await loadSettings(options.store)) await folders.#open(settings);
    return folders;
  }

  /** This member implements `PlatformWithTopics`. */
  readonly topics = {
    folders: (deps: ProgramTopicDeps): ProgramTopic => {
      const pool = toHex(deps.pool);
      const joined = () => (this.#topics.get(pool) === topic ? this.#inPool(pool) : []);
      const topic: FolderTopic = new FolderTopic(deps, joined, this.#options.transferLimits, () =>
        this.onChanged?.(),
      );
      this.#topics.set(pool, topic);
      setImmediate(() => topic.update());
      return topic;
    },
  };

  /** This member implements `PlatformWithFolders`. */
  readonly onFolderMail = (mail: FolderMail) => {
    const topic = this.#topics.get(mail.pool);
    if (topic !== undefined) topic.mail = mail;
    return () => this.#onPoolChanged(mail.pool);
  };

  #onPoolChanged(pool: string): void {
    const topic = this.#topics.get(pool);
    if (this.#isClosed || topic === undefined || !topic.mail?.bundles.isRead) return;
    const telling = this.#changes.run(() => this.#updatePoolRecords(topic));
    topic.deps.log.spawn(telling, 'The pool was not told which folders this device keeps.');
    topic.checkBundles();
    this.onRecords?.();
  }

  /** [FOLD-17] Brings the pool's records in line with the folders that this device has joined. */
  async #updatePoolRecords({ mail, deps, isStopped }: FolderTopic): Promise<void> {
    if (this.#isClosed || isStopped || !mail?.records.mayWrite) return;
    const recorded = mail.records.folders();
    const joined = this.#inPool(mail.pool).map(({ settings }) => [settings.id, settings] as const);
    for (const [id, { definition }] of new Map<string, Named>([...recorded, ...joined])) {
      const folder = this.joined.get(id);
      const number = folder?.settings.writer;
      const said = recorded.get(id)?.computers.find(({ device }) => device === deps.self)?.number;
      // Each report is sent once per run, because a device whose records do not count, such as a borrowed device, would
      // otherwise repeat the report for ever.
      if (said === number || (this.#told.has(id) && this.#told.get(id) === number)) continue;
      await mail.records.tell(definition, folder && copyOf(folder));
      this.#told.set(id, number);
    }
    // Bundles of folders that this computer has left are withdrawn, because no device accepts such bundles.
    const { bundles } = mail;
    const orphans = bundles.all().filter((it) => bundles.isOwn(it) && !this.joined.has(it.folder));
    await Promise.all(orphans.map((it) => bundles.withdraw(it)));
  }

  mailOf(pool: string): FolderMail | undefined {
    const topic = this.#topics.get(pool);
    return topic?.isStopped ? undefined : topic?.mail;
  }

  bundlesOf(folder: Folder): BundleExchange | undefined {
    return this.#topics.get(folder.settings.pool)?.bundles.get(folder);
  }

  previewOf({ id, pool, definition }: OfferedFolder) {
    return this.#topics.get(pool)?.preview(id, definition);
  }

  /** Returns the folders that the backup or other devices have, whether or not those devices are online. */
  offered(): readonly OfferedFolder[] {
    const offered = new Map<string, OfferedFolder>();
    for (const [pool, { announced, deps }] of this.#topics) {
      for (const [id, { definition, computers }] of this.mailOf(pool)?.records.folders() ?? []) {
        const isBackedUp = this.mailOf(pool)?.records.isBackedUp(id);
        const isElsewhere = isBackedUp || computers.some(({ device }) => device !== deps.self);
        if (isElsewhere) offered.set(id, { id, pool, definition, devices: [] });
      }
      for (const [device, definitions] of announced) {
        if (deps.isBlocked(device) || !deps.isReachable(device)) continue;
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
    return [...(topic?.newerDevices ?? [])].some((device) => !topic?.deps.isBlocked(device));
  }

  hasNewerChanges(folder: Folder): boolean {
    return this.#topics.get(folder.settings.pool)?.newerFolders.has(folder) === true;
  }

  /** Returns one `Following` for each connected device that has the folder. */
  followings({ settings }: Folder): readonly Following[] {
    return this.#topics.get(settings.pool)?.followings(settings.id) ?? [];
  }

  depsOf({
    settings,
  }: {
    readonly settings: Pick<FolderSettings, 'pool'>;
  }): ProgramTopicDeps | undefined {
    return this.#topics.get(settings.pool)?.deps;
  }

  /** Joins a folder. The device that shares a new folder calls this too. Rejects with AgentError. */
  join(joining: Joining): Promise<Folder> {
    return this.#changes.run(async () => {
      const { pool, definition } = joining;
      const id = toHex(folderIdOf(Buffer.from(pool, 'hex'), definition));
      const present = this.joined.get(id)?.settings.root;
      if (present !== undefined) throw new AgentError('SHARED_FOLDER_JOINED', present);
      // The folder may already have rows, because the index stays when a folder is left.
      await new Rows(this.#options.store, id).requireKnownVersion();
      const all = [...this.#inPool(pool).map(({ settings }) => settings.definition), definition];
      if (!readAnnouncedFolders(encodeCbor(all)).ok)
        throw new AgentError('SHARED_FOLDERS_TOO_MANY');
      const [writer, root] = [drawWriter(), this.#checkedRoot(joining.root)];
      const settings = { ignoresLitter: true, ...joining, id, root, writer, isEmptied: false };
      const tree = this.#treeOf(settings);
      try {
        await tree.writeMarker(writer);
        removeMarkers(tree);
      } catch (error) {
        throw new AgentError('SHARED_FOLDER_UNUSABLE', `${root}: ${reasonOf(error)}`);
      }
      await saveSettings(this.#options.store, settings);
      const folder = await this.#open(settings);
      this.#topics.get(pool)?.update();
      this.#onPoolChanged(pool);
      return folder;
    });
  }

  /**
   * Leaves the folder, but keeps the files and the bin. The index is kept too, so that a later join recognises the
   * files that were here.
   */
  leave(folder: Folder): Promise<void> {
    return this.#changes.run(async () => {
      const { id } = folder.settings;
      if (this.joined.get(id) !== folder) return;
      await this.#close(folder);
      await folder.context.ledger.rows.erase([...BATCH_ROWS, BIN_ROWS], settingsKey(id));
      folder.context.tree.removeMarker();
      this.#onPoolChanged(folder.settings.pool);
    });
  }

  /** Moves the directory to `to`, unless the person has already moved or copied the directory there. Rejects with AgentError. */
  move(folder: Folder, to: string): Promise<Folder> {
    return this.#changes.run(async () => {
      const root = this.#checkedRoot(to, folder);
      await this.#close(folder);
      let { settings } = folder;
      try {
        if (!this.#treeOf({ ...settings, root }).hasMarker())
          moveDirectory(folder.context.tree, root);
        await saveSettings(this.#options.store, { ...settings, root });
        settings = { ...settings, root };
      } finally {
        folder = await this.#open(settings);
        this.#topics.get(settings.pool)?.update();
      }
      return folder;
    });
  }

  /** Closes the folder and stores what is still unsaved, such as the progress of the other devices. */
  async #close(folder: Folder): Promise<void> {
    const closed = folder.close();
    this.joined.delete(folder.settings.id);
    this.#topics.get(folder.settings.pool)?.update();
    await closed;
    // A failed save is ignored, because the next start finds the unsaved changes again.
    if (folder.failure === undefined) await folder.context.save().catch(reasonOf);
    await folder.context.ledger.close();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#unwatch?.();
    await this.#changes.settled();
    await Promise.all([...this.joined.values()].map((folder) => this.#close(folder)));
  }

  #inPool(pool: string): readonly Folder[] {
    return [...this.joined.values()].filter(({ settings }) => settings.pool === pool);
  }

  #checkedRoot(given: string, moving?: Folder): string {
    const root = resolved(given);
    const others = [...this.joined.values()].filter((it) => it !== moving);
    const roots = others.map(({ settings }) => settings.root);
    const contains = (outer: string, inner: string) =>
      join(inner, sep).startsWith(join(outer, sep));
    const { dataDirectory, keptDirectory } = this.#options;
    const isKept = keptDirectory !== undefined && dirname(root) === resolved(keptDirectory);
    const other = [...(isKept ? [] : [resolved(dataDirectory)]), ...roots].find((it) => {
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
    const folder = await Folder.open(settings, { store, timing, tree: this.#treeOf(settings) });
    this.joined.set(settings.id, folder);
    return folder;
  }
}

function copyOf({ settings, context }: Folder) {
  const ms = Math.floor(Math.max(0, Math.min(context.tree.markedMs, context.clock.nowMs())));
  return { number: settings.writer, ms, writes: settings.isReadOnly ? 0 : 1 } as const;
}

function moveDirectory(tree: Tree, to: string): void {
  try {
    if (!tree.hasMarker())
      throw new AgentError('SHARED_FOLDER_NOT_MOVED', `${to} is not its directory`);
    if (to.startsWith(join(tree.root, sep)))
      throw new AgentError('SHARED_FOLDER_NOT_MOVED', `${to} is inside the folder`);
    mkdirSync(dirname(to), { recursive: true });
    renameSync(tree.root, to);
  } catch (error) {
    if (error instanceof AgentError) throw error;
    const why = { blocked: 'is not empty', EXDEV: 'is on another disk' }[String(reasonOf(error))];
    throw new AgentError(
      'SHARED_FOLDER_NOT_MOVED',
      `${to} ${why ?? `fails with ${reasonOf(error)}`}`,
    );
  }
}

/** Resolves the symbolic links in a path, even if its last parts do not exist yet. */
export function resolved(path: string): string {
  // On Windows even the root may be missing, if the drive letter does not exist.
  if (dirname(path) === path) return path;
  return existsSync(path)
    ? realpathSync.native(path)
    : join(resolved(dirname(path)), basename(path));
}
