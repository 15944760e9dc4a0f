// Manages the shared folders of one pool on a device that cannot keep a directory, such as a browser.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { encodeCbor, toHex } from '@rockpool/protocol';
import { FOLDER_WRITERS_MAX, folderIdOf, readAnnouncedFolders } from '@rockpool/protocol/live';
import { logOf } from '../../../base/log.ts';
import { succeeded } from '../../../base/result.ts';
import { Soon } from '../../../base/soon.ts';
import { rowKeys } from '../../../base/store/row-keys.ts';
import { portableFileName } from '../../../base/text/safe-file-name.ts';
import type { AsyncActionResult, PoolPluginOf } from '../../../engine/feature.ts';
import type { Peer } from '../../../net/mesh/peer.ts';
import type { OpenPool } from '../../../pool/open-pool.ts';
import type { PluginPeerHandlers } from '../../../pool/pool-plugin.ts';
import type { RecordReader } from '../../../records/readers.ts';
import type { Id } from '../../../view/entries.ts';
import type { PoolView } from '../../../view/pool.ts';
import { depsOf } from '../../program-topics/program-topics.ts';
import { failed, type OnDemandFolderView, type sharedFolders } from '../api.ts';
import { BackupBundles } from '../backup/backup-bundles.ts';
import { isWriter } from '../batch-rules.ts';
import { type Bundle, Bundles } from '../bundles.ts';
import { bytesOf } from '../file-chunks.ts';
import { FolderRecords } from '../folder-records.ts';
import { WITHDRAWALS } from '../limits.ts';
import type { OnDemandFolder } from './on-demand-folder.ts';
import { OnDemandTopic } from './on-demand-topic.ts';

const NONCE_BYTES = 16;

type Plugin = PoolPluginOf<typeof sharedFolders>;

export class OnDemandFolders implements Plugin {
  readonly actions: Plugin['actions'] = {
    foldersOnlyOn: async (device) => succeeded(await this.#records.onlyOn(device)),
    startFolder: (name, isReadOnly) => this.#starts.run(() => this.#start(name, isReadOnly)),
    setFolderBackup: (id, isOn) => this.#records.changeBackup(id, isOn),
    listFolder: (id, listing) => this.#withFolder(id, async (it) => succeeded(it.list(listing))),
    openFolderFile: (id, path, isEarlier) =>
      this.#withFolder(id, (it) => it.openFile(path, isEarlier)),
    addToFolder: (id, directory, file, modifiedMs, ifTaken) =>
      this.#withWritableFolder(id, (it) => it.add(directory, file, modifiedMs, ifTaken)),
    makeSubfolder: (id, directory, name) =>
      this.#withWritableFolder(id, (it) => it.makeDirectory(directory, name)),
    listDeletedInFolder: (id, path) => this.#withFolder(id, (it) => it.listDeleted(path)),
    restoreInFolder: (id, path, deletedMs) =>
      this.#withWritableFolder(id, (it) => it.restore(path, deletedMs)),
    listFolderVersions: (id, path) => this.#withFolder(id, (it) => it.listVersions(path)),
    restoreFolderVersion: (id, path, hash) =>
      this.#withWritableFolder(id, (it) => it.restoreVersion(path, hash)),
    renameInFolder: (id, path, name) => this.#withWritableFolder(id, (it) => it.rename(path, name)),
    deleteInFolder: (id, path) => this.#withWritableFolder(id, (it) => it.delete(path)),
  };
  readonly readers: readonly RecordReader[];
  readonly #openPool: OpenPool;
  readonly #topic: OnDemandTopic;
  readonly #records: FolderRecords;
  readonly #bundles: Bundles;
  readonly #backup: BackupBundles;
  readonly #changed: () => void;
  readonly #folders = new Map<string, Promise<OnDemandFolder>>();
  readonly #opened = new Map<string, OnDemandFolder>();
  readonly #tidying: Soon;
  readonly #queue = new SerialQueue();
  /** Folders are created one at a time, so that a double tap cannot create two with the same name. */
  readonly #starts = new SerialQueue();
  #erasing: Promise<unknown> = Promise.resolve();
  /** The ids of the folders that existed at the last `#tidy`, which erases those that have disappeared since. */
  #recorded: readonly string[] = [];
  #view: Partial<PoolView> = {};

  constructor(openPool: OpenPool) {
    const log = logOf(openPool.deps.platform, 'folders');
    const changed = () => {
      openPool.changed();
      this.#tidying.request();
    };
    this.#openPool = openPool;
    this.#tidying = new Soon(openPool.scope, 0, () =>
      log.spawn(
        this.#queue.run(() => this.#tidy()),
        'What a shared folder needs no more was not deleted.',
      ),
    );
    this.#topic = openPool.topics.add(
      'folders',
      (deps) => new OnDemandTopic(depsOf(openPool, deps)),
    );
    this.#records = new FolderRecords(openPool, changed);
    this.#bundles = new Bundles(openPool, this.#records, changed);
    this.#bundles.isOnDemandDevice = true;
    this.#bundles.isCovered = (bundle) => this.#isCovered(bundle);
    this.#backup = new BackupBundles(openPool, this.#records, changed);
    this.#changed = changed;
    this.readers = [this.#bundles, this.#backup];
    openPool.events.on('published', () => this.#onPublished());
  }

  onPeer(peer: Peer): PluginPeerHandlers {
    return {
      onBulk: (frame) => this.#topic.onBulk(peer, frame),
      onExtraClosed: () => this.#topic.onExtraClosed(peer),
    };
  }

  /** Checks the open folders when the pool's view changes, since a computer may have left or a bundle arrived. */
  #onPublished(): void {
    this.#backup.check();
    for (const folder of this.#opened.values()) {
      this.#topic.deps.log.spawn(folder.readUploaded(), 'A parcel for guests was not read.');
      folder.backup.check();
      if (folder.isOutlived) this.#tidying.request();
    }
  }

  /** Returns whether this device has a change that the backup still lacks and is able to accept. */
  hasUnsent(): boolean {
    return this.#bundles.untaken().some(({ folder }) => {
      const opened = this.#opened.get(folder);
      const isDue = opened ? opened.waiting().length > 0 && !opened.backup.state()?.error : true;
      return isDue && this.#records.isBackedUp(folder) && this.#records.mayWrite;
    });
  }

  /** The pool stays open while the backup is unreachable, because nothing would wake the pool when the backup returns. */
  hasWork(): boolean {
    const isAway = (it: OnDemandFolder) =>
      it.backup.state()?.error === 'unreachable' && it.waiting().length > 0;
    return this.hasUnsent() || [...this.#opened.values()].some(isAway);
  }

  view(pool: PoolView): Partial<PoolView> {
    const folders = this.#all(pool).sort((a, b) => (a.name < b.name ? -1 : 1));
    const names = [...new Set(folders.map(({ name }) => name))];
    const view = folders.length > 0 ? { sharedFolders: names, onDemandFolders: folders } : {};
    if (JSON.stringify(view) !== JSON.stringify(this.#view)) this.#view = view;
    return { ...this.#view, ...this.#records.view() };
  }

  #definitions() {
    const recorded = [...this.#records.folders()].map(([id, it]) => [id, it.definition] as const);
    return new Map([...recorded, ...this.#topic.announcedFolders()]);
  }

  #all(pool: PoolView): OnDemandFolderView[] {
    const [topic, bundles] = [this.#topic, this.#bundles];
    return [...this.#definitions()].map(([id, definition]) => {
      const [opened, online] = [topic.opened.get(id), topic.computersOf(id)];
      const folder = this.#opened.get(id);
      const [uploaded, saved, isBackedUp] = [
        folder?.uploaded,
        folder?.backup.state(),
        this.#records.isBackedUp(id),
      ];
      const listed = [opened?.revision, opened?.isCurrent, opened?.isPartial];
      const computers = this.#records.computersOf(id);
      // Only computers with write access apply the bundles that this device sends.
      const takers = computers.filter(({ writes }) => writes);
      const mayWrite =
        this.#records.mayWrite && isWriter(topic.deps, definition, this.#openPool.deviceId);
      const waiting = folder?.waiting() ?? bundles.untaken(id);
      const isStuck = ({ id }: Bundle) =>
        !pool.mailbox?.isOn || ['tooLarge', 'noRoom'].includes(pool.mailbox.files[id]?.state ?? '');
      const isSaving = isBackedUp && saved?.error === undefined;
      const isDownloaderOnline = takers.some(({ device }) => online.includes(device));
      const elsewhere =
        !isSaving && !isDownloaderOnline && (takers.length === 0 || waiting.some(isStuck))
          ? 'here'
          : 'leaving';
      return {
        id,
        name: definition.name,
        isOnline: online.length > 0,
        mayWrite: mayWrite && (isBackedUp || takers.length > 0),
        ...(computers.length + online.length === 0 && { hasNoComputer: true }),
        ...(isBackedUp && { isBackedUp }),
        ...(isBackedUp &&
          this.#records.mayWrite &&
          this.#records.mayEnd(id, definition) && { mayEnd: true }),
        ...(saved?.error && { backupError: saved.error }),
        waiting: waiting.length,
        waitsIn: waiting.every((it) => bundles.isUploaded(it, pool)) ? 'mailbox' : elsewhere,
        revision: [
          ...listed,
          uploaded?.unreadCount,
          saved?.reading,
          saved?.error,
          saved && folder?.backup.stored.listed().length,
          saved && folder?.backup.stored.listed().at(-1)?.key,
          saved && folder?.backup.hasUnnamed,
          online.length,
          pool.mailbox?.listed?.length,
          waiting.length,
        ].join(),
      };
    });
  }

  async #withFolder<T>(
    id: string,
    run: (folder: OnDemandFolder) => AsyncActionResult<T>,
  ): AsyncActionResult<T> {
    await this.#openPool.allEntries();
    const definition = this.#definitions().get(id);
    if (definition === undefined) return failed('FOLDER_UNKNOWN');
    const deps = {
      ...{ openPool: this.#openPool, topic: this.#topic, bundles: this.#bundles },
      ...{ records: this.#records, backup: this.#backup, onChanged: this.#changed },
    };
    // The module is loaded lazily, because most people never open a folder.
    const open = async () =>
      (await import('./on-demand-folder.ts')).OnDemandFolder.open(deps, id, definition);
    const opening = this.#folders.get(id) ?? this.#erasing.then(open);
    this.#folders.set(id, opening);
    const folder = await opening.catch((cause: unknown) => {
      this.#folders.delete(id);
      throw cause;
    });
    if (!this.#opened.has(id) && this.#folders.get(id) === opening) {
      this.#opened.set(id, folder);
      this.#onPublished();
      this.#tidying.request();
    }
    return run(folder);
  }

  async #start(typed: string, isReadOnly = false): AsyncActionResult<Id> {
    const [{ deps, ref, userId }, name] = [this.#openPool, typed.normalize('NFC').trim()];
    const owners = this.#openPool.view().members.filter(({ role }) => role === 'owner');
    const writers = [...new Set([userId, ...owners.map((it) => it.userId)])];
    const definition = {
      name,
      nonce: deps.platform.random.bytes(NONCE_BYTES),
      starter: bytesOf(userId),
      gitignore: 1 as const,
      ...(isReadOnly && { writers: writers.slice(0, FOLDER_WRITERS_MAX).map(bytesOf) }),
    };
    if (!this.#records.mayWrite) return failed('FOLDER_READ_ONLY');
    const refusal = this.#records.refusalToStart();
    if (refusal) return refusal;
    if (!this.#backup.isOn) return failed('FOLDER_NEEDS_BACKUP');
    if (name !== portableFileName(name) || !readAnnouncedFolders(encodeCbor([definition])).ok)
      return failed('FOLDER_NAME_INVALID');
    await this.#openPool.allEntries();
    if ([...this.#definitions().values()].some((it) => it.name === name))
      return failed('FOLDER_NAME_TAKEN');
    await this.#records.setBackup(definition, true);
    return succeeded(toHex(folderIdOf(ref[1], definition)));
  }

  /** [FOLD-26] Returns whether the computers get the bundle's changes from the backup. */
  #isCovered({ folder }: Bundle): boolean {
    const error = this.#opened.get(folder)?.backup.state()?.error;
    return this.#records.isBackedUp(folder) && error === undefined;
  }

  /**
   * [FOLD-25] Returns the bundles that can be deleted: those whose changes are in the backup. If the backup is off or
   * failing, a computer's receipt is enough.
   */
  #deliveredBundles(own: readonly Bundle[]): readonly Bundle[] {
    return [...Map.groupBy(own, ({ folder }) => folder)].flatMap(([id, all]) => {
      const backup = this.#opened.get(id)?.backup;
      const saved = backup?.saved();
      const isSaving = this.#records.isBackedUp(id) && backup?.state()?.error === undefined;
      return all.filter((it) =>
        this.#bundles.receiptsOf(it).size > 0 ? !isSaving || saved?.has(it) : saved?.has(it),
      );
    });
  }

  #withWritableFolder<T>(
    id: string,
    run: (folder: OnDemandFolder) => AsyncActionResult<T>,
  ): AsyncActionResult<T> {
    return this.#withFolder(id, async (folder) =>
      this.#mayWrite(id) ? run(folder) : failed('FOLDER_READ_ONLY'),
    );
  }

  #mayWrite(id: string): boolean {
    return this.#openPool.view().onDemandFolders?.find((it) => it.id === id)?.mayWrite === true;
  }

  /** A batch cannot be removed from an index, so the folder is erased and all its batches are fetched again. */
  async #resetFolder(id: string): Promise<void> {
    await this.#forget(id);
    await this.#withFolder(id, async () => succeeded());
    this.#openPool.changed();
  }

  async #forget(id: string): Promise<void> {
    this.#opened.get(id)?.close();
    for (const map of [this.#folders, this.#opened, this.#topic.opened]) map.delete(id);
    const erasing = this.#erase(id);
    // `#erasing` never rejects, because the `await` below reports a failure.
    this.#erasing = Promise.allSettled([erasing]);
    await erasing;
  }

  async #erase(id: string): Promise<void> {
    const { ref, deps } = this.#openPool;
    await deps.writer.settled();
    const prefixes = [rowKeys.folderHeads, rowKeys.folderBatches].map((it) => it(ref[1], id));
    const rows = await Promise.all(prefixes.map((it) => deps.platform.store.list(it)));
    await Promise.all(rows.flat().map(([key]) => deps.writer.erase(key)));
  }

  /**
   * Deletes this device's delivered bundles, sends those again that will soon expire in the mailbox, and erases the
   * indexes of folders that no longer exist.
   */
  async #tidy(): Promise<void> {
    const [openPool, bundles] = [this.#openPool, this.#bundles];
    const { platform } = openPool.deps;
    await openPool.allEntries();
    const gone = this.#recorded.filter((id) => !this.#records.folders().has(id));
    this.#recorded = [...this.#records.folders().keys()];
    for (const id of gone) await this.#forget(id);
    for (const [id, folder] of [...this.#opened])
      if (folder.isOutlived) await this.#resetFolder(id);
    if (!this.#records.mayWrite || openPool.scope.isClosed) return;
    const own = bundles.all().filter((it) => bundles.isOwn(it));
    for (const id of new Set([...own.map(({ folder }) => folder), ...this.#opened.keys()])) {
      if (!this.#records.isBackedUp(id)) continue;
      await this.#withFolder(id, async (folder) => {
        await folder.backup.update();
        if (this.#mayWrite(id)) await folder.keepOutranked();
        return succeeded();
      });
    }
    const taken = this.#deliveredBundles(own);
    const untaken = bundles.untaken().filter((it) => !taken.includes(it));
    await Promise.all(taken.slice(0, WITHDRAWALS.atOnce).map((it) => bundles.withdraw(it)));
    if (taken.length > WITHDRAWALS.atOnce)
      await new Promise<void>((resolve) => platform.clock.after(WITHDRAWALS.pauseMs, resolve));
    const old = untaken.filter((it) => bundles.isOld(it) && this.#recorded.includes(it.folder));
    for (const bundle of openPool.view().mailbox?.isOn ? old : []) {
      const content = await bundles.open(bundle);
      if (!content?.batches.length || openPool.scope.isClosed) continue;
      await bundles.send(bundle.folder, content);
      await bundles.withdraw(bundle);
    }
  }
}
