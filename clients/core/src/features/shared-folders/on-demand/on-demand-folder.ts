// Represents one shared folder that an on-demand device has opened. The folder's batches stay in the store, so that it
// can be listed at once, even while no computer is online.

import { SerialQueue } from '@rockpool/async/serial-queue';
import type { Bytes } from '@rockpool/protocol';
import { BUNDLE_BATCHES_MAX } from '@rockpool/protocol/limits';
import {
  encodeFolderChanges,
  type FolderChange,
  type FolderDefinition,
  isFolderPath,
} from '@rockpool/protocol/live';
import { succeeded } from '../../../base/result.ts';
import { rowKeys } from '../../../base/store/row-keys.ts';
import { portableFileName } from '../../../base/text/safe-file-name.ts';
import type { FileSource } from '../../../blocks/files/file-source.ts';
import type { AsyncActionResult } from '../../../engine/feature.ts';
import {
  failed,
  type OnDemandDeletion,
  type OnDemandListing,
  type OnDemandPage,
  type OnDemandRow,
  type OnDemandVersion,
} from '../api.ts';
import { decodeStoredBatch, inBatches, signedBatch } from '../batch-rules.ts';
import type { BundleContent } from '../bundle-file.ts';
import type { Bundle } from '../bundles.ts';
import { originOf } from '../conflict-origin.ts';
import { bytesOf } from '../file-chunks.ts';
import {
  conflictCopyChanges,
  freeConflictPaths,
  isConflictCopy,
  namesOfConflict,
} from '../folder-index/conflict-names.ts';
import type { Deletion } from '../folder-index/deleted-files.ts';
import { findFileByLink, linkOf } from '../folder-index/file-links.ts';
import { overridingChange, type Version } from '../folder-index/folder-index.ts';
import {
  childrenIn,
  inListOrder,
  listed,
  matchesIn,
  totalOf,
  versionsIn,
} from '../folder-index/listing.ts';
import {
  adding,
  deleting,
  type IfTaken,
  makingDirectory,
  renaming,
  restoredPathOf,
} from '../folder-index/on-demand-changes.ts';
import { isLitter, nameOf } from '../folder-index/paths.ts';
import {
  CONNECTION_WAIT_MS,
  DELETIONS_LISTED_MAX,
  FOR_ON_DEMAND_DEVICES,
  MANIFEST_BYTES_MAX,
} from '../limits.ts';
import { ChunkMissing, type GetChunk, hashed, readerOf } from './file-content.ts';
import { OnDemandBackup, type OnDemandDeps } from './on-demand-backup.ts';
import { OnDemandIndex } from './on-demand-index.ts';
import { UploadedBundles } from './uploaded-bundles.ts';

const REFUSALS = {
  invalid: 'FOLDER_NAME_INVALID',
  unknown: 'FOLDER_PATH_UNKNOWN',
  taken: 'FOLDER_NAME_TAKEN',
  lost: 'FOLDER_NOT_KEPT',
} as const;
const POLL_MS = 100;

type Carried = Pick<BundleContent, 'files' | 'get'>;

export class OnDemandFolder {
  readonly index: OnDemandIndex;
  readonly uploaded: UploadedBundles;
  readonly backup: OnDemandBackup;
  readonly #deps: OnDemandDeps;
  /** Changes run in order, because two files could get the same name if a change did not see the previous change. */
  readonly #changes = new SerialQueue();
  /** A computer has sent a chunk of each of these deleted files, which shows that it can still supply them. */
  readonly #restorableFromComputer = new WeakSet<Version>();

  /** Remembers the index revision and the backup items that `keepOutranked` last checked. */
  #lastConflictCheck: readonly [revision: number, there: object] | undefined;

  private constructor(deps: OnDemandDeps, id: string, definition: FolderDefinition) {
    const { openPool, topic } = deps;
    this.#deps = deps;
    this.index = new OnDemandIndex(id, definition, {
      topic: topic.deps,
      after: (delayMs, run) => openPool.scope.after(delayMs, run),
      onBatch: (batch, bytes) =>
        openPool.deps.writer.putUnawaited(
          rowKeys.folderBatches(openPool.ref[1], id) + batch,
          bytes,
        ),
      onChanged: openPool.changed,
    });
    this.uploaded = new UploadedBundles(this.index, topic, deps.bundles);
    this.backup = new OnDemandBackup(deps, this.index);
  }

  static async open(deps: OnDemandDeps, id: string, definition: FolderDefinition) {
    const { openPool, topic, bundles } = deps;
    const folder = new OnDemandFolder(deps, id, definition);
    const prefix = rowKeys.folderBatches(openPool.ref[1], id);
    for (const [key, bytes] of await openPool.deps.platform.store.list(prefix))
      folder.index.add(bytes, decodeStoredBatch(bytes).changes, key.slice(prefix.length));
    // The page may have stopped after storing a bundle but before storing the rows of the bundle's batches.
    for (const bundle of folder.#waiting()) {
      for (const bytes of (await bundles.open(bundle))?.batches ?? [])
        folder.index.add(bytes, decodeStoredBatch(bytes).changes);
    }
    await folder.backup.stored.load();
    topic.open(folder.index);
    return folder;
  }

  /** Returns whether a connected computer has listed all its files, or the whole backup has been read. */
  get isCurrent(): boolean {
    return this.index.isCurrent || (this.backup.isOn && this.backup.reading === 'done');
  }

  /**
   * [FOLD-20] Returns whether the index must be rebuilt, because it has changes that neither the backup nor the
   * connected computer has. Their author's computer may be lost, and they would hide the versions that still exist.
   */
  get isOutlived(): boolean {
    const [{ index, backup }, { records, bundles }] = [this, this.#deps];
    if (!backup.isOn || backup.reading !== 'done' || index.isPartial) return false;
    if (!index.isCurrent && records.computersOf(index.id).length > 0) return false;
    const own = bundles.all(index.id).filter((it) => bundles.isOwn(it));
    const [sent, there] = [new Set(own.flatMap(({ batches }) => batches)), backup.stored.items()];
    return index.unlisted().some((id) => !there.has(id) && !sent.has(id));
  }

  close(): void {
    this.backup.close();
    this.index.follow(undefined);
  }

  get #isReadingBackup(): boolean {
    const state = this.backup.state();
    return state?.reading === 'coming' && state.error !== 'unreachable';
  }

  /**
   * [FOLD-25] Turns files that lost a conflict into conflict copies. While no computer is online, no other device would
   * do so.
   */
  async keepOutranked(): Promise<void> {
    const [{ topic, openPool }, { id, index, revision }] = [this.#deps, this.index];
    if (!this.backup.isOn || this.backup.reading !== 'done' || topic.computersOf(id).length > 0)
      return;
    const there = this.backup.stored.items();
    if (this.#lastConflictCheck?.[0] === revision && this.#lastConflictCheck[1] === there) return;
    this.#lastConflictCheck = [revision, there];
    await openPool.deps.writer.settled();
    for (const file of await this.backup.stored.outranked()) {
      const batch = await openPool.deps.platform.store.get(
        rowKeys.folderBatches(openPool.ref[1], id) + file.batch,
      );
      const origin = originOf(
        file,
        topic.deps.describe(batch ? decodeStoredBatch(batch).author : openPool.deviceId),
      );
      await this.#change((writer) => {
        const [to] = index.versions(file.path).includes(file)
          ? freeConflictPaths(index, file, origin)
          : [];
        return to ? conflictCopyChanges(index, file, to, writer) : [];
      });
    }
  }

  async readUploaded(): Promise<void> {
    if (await this.uploaded.read()) this.#deps.openPool.changed();
  }

  list({ path = '', words = '', link, count }: OnDemandListing): OnDemandPage {
    const [{ index }, saved] = [this.index, this.backup.state()];
    const isCurrent = this.isCurrent && !this.isOutlived;
    const isPartial =
      this.index.isPartial ||
      (!isCurrent && (this.uploaded.isPartial || saved?.reading === 'missing'));
    const top = childrenIn(index, '');
    const found = () =>
      words ? matchesIn(index, words) : path === '' ? top : childrenIn(index, path);
    const all =
      link === undefined ? found() : [findFileByLink(index, link) ?? []].flat().map(listed);
    const isDirectory = path === '' || index.target(path)?.kind === 'folder';
    const isFetching = this.uploaded.isFetching || (!isCurrent && this.#isReadingBackup);
    const [waiting, there] = [this.#waitingBatches(), this.backup.stored.items()];
    const isLacked = ({ size, data, batch }: Version) =>
      size > 0 && !there.has(data) && !waiting.has(batch);
    const isAlone = !isFetching && this.#deps.topic.computersOf(this.index.id).length === 0;
    const uploaded = this.uploaded.contents();
    const marked = (plain: OnDemandRow): OnDemandRow => {
      const [version] = index.versions(plain.path);
      const row = version && plain.kind !== 'folder' ? { ...plain, ...factsOf(version) } : plain;
      if (version && waiting.has(version.batch)) return { ...row, isWaiting: true };
      const isAway =
        isAlone &&
        row.kind === 'file' &&
        version &&
        isLacked(version) &&
        !uploaded.some(({ files }) => files.has(version.data));
      return isAway ? { ...row, isAway } : row;
    };
    const rows = inListOrder(all).slice(0, count).map(marked);
    const state = { isDirectory, isCurrent, isPartial, isFetching };
    const page = { rows, total: all.length, ...totalOf(top), ...state };
    if (saved?.reading !== 'done' || this.backup.hasUnnamed) return page;
    const lacked = [...versionsIn(index, '')].filter((it) => isLacked(it) && !isLitter(it.path));
    return { ...page, notBackedUp: lacked.length };
  }

  async openFile(path: string, isEarlier = false): AsyncActionResult<FileSource> {
    const newest = this.index.index.target(path);
    if (newest?.kind !== 'file') return failed('FOLDER_PATH_UNKNOWN');
    const file = isEarlier ? await this.#earlierSavedVersion(newest) : newest;
    if (file === undefined) return failed('FOLDER_FILE_AWAY');
    const { crypto } = this.#deps.openPool.deps.platform;
    const own = await this.#localChunkSources(file.data);
    try {
      const read = await readerOf(crypto, file, () => this.#chunkSources(file.data, own));
      return succeeded({ name: nameOf(path), size: file.size, mediaType: '', read });
    } catch (cause) {
      if (cause instanceof ChunkMissing) return failed('FOLDER_FILE_AWAY');
      throw cause;
    }
  }

  async add(
    directory: string,
    source: FileSource,
    modifiedMs: number | undefined,
    ifTaken: IfTaken = 'keepBoth',
  ): AsyncActionResult<'isThere' | undefined> {
    const { platform, session } = this.#deps.openPool.deps;
    const { size } = source;
    const { data, get } = await hashed(platform.crypto, source);
    const timeMs = Math.max(0, Math.floor(modifiedMs ?? session.nowMs()));
    const content = { kind: 'file', size, data, isExecutable: false, modifiedMs: timeMs } as const;
    const { index } = this.index;
    // An identical file in the index makes the upload unnecessary only if it surely still exists. If the index is stale
    // it may have been deleted, and if the backup lacks it, it may be lost with its computer.
    const isSure = ({ path }: FolderChange) =>
      (this.backup.isOn ? this.isCurrent && (size === 0 || this.#isSaved(data)) : this.isCurrent) ||
      this.#waitingBatches().has(index.versions(path)[0]?.batch ?? '');
    const mayBeLost = (batch: string) =>
      this.backup.isOn &&
      !this.backup.stored.items().has(batch) &&
      !this.#waitingBatches().has(batch);
    const place = { directory, name: source.name, ifTaken, isSure, mayBeLost };
    const carried = { files: new Map([[data, size]]), get };
    let isThere = false;
    const added = await this.#change((writer) => {
      const changes = adding(index, place, content, writer);
      isThere =
        typeof changes !== 'string' &&
        changes.every(({ path }) => index.target(path)?.data === data);
      return changes;
    }, carried);
    return added.ok ? succeeded(isThere ? 'isThere' : undefined) : added;
  }

  async makeDirectory(directory: string, typed: string): AsyncActionResult {
    const name = typed.normalize('NFC').trim();
    if (name !== portableFileName(name)) return failed('FOLDER_NAME_INVALID');
    return this.#change((writer) => makingDirectory(this.index.index, directory, name, writer));
  }

  async rename(path: string, typed: string): AsyncActionResult {
    const name = typed.normalize('NFC').trim();
    if (name !== portableFileName(name)) return failed('FOLDER_NAME_INVALID');
    await this.#waitWhile(() => !this.isCurrent && this.#isReadingBackup, CONNECTION_WAIT_MS);
    // Only files that are known to still exist may be renamed. One from a stale index may be gone from all computers,
    // and they would then wait for the renamed file's content for ever.
    const [{ index }, { isCurrent }, own] = [this.index, this, this.#waitingBatches()];
    const there = this.backup.stored.items();
    const isKnown = ({ batch }: Version) =>
      this.index.isCurrent || own.has(batch) || (isCurrent && there.has(batch));
    if (![...versionsIn(index, path)].every(isKnown)) return failed('FOLDER_FILE_AWAY');
    return this.#change((writer) => renaming(this.index.index, path, name, writer));
  }

  /**
   * If the file has not been delivered yet, its upload is cancelled. The deletion is sent even then, because a computer
   * may already have seen the file.
   */
  async delete(path: string): AsyncActionResult {
    const [{ index }, { bundles }] = [this.index, this.#deps];
    const hashes = new Set([...versionsIn(index, path)].map(({ data }) => data));
    const nowMs = Math.floor(this.#deps.openPool.deps.session.nowMs());
    const deleted = await this.#change((writer) => deleting(index, path, writer, nowMs));
    if (!deleted.ok) return deleted;
    for (const { data } of versionsIn(index, '')) hashes.delete(data);
    for (const bundle of this.#waiting()) {
      const [hash = ''] = (await bundles.open(bundle))?.files.keys() ?? [];
      if (hash !== '' && hashes.has(hash)) await bundles.withdraw(bundle);
    }
    return deleted;
  }

  /**
   * Lists the deletions that can be undone. Computers are asked for only one file of each, as there may be thousands.
   */
  async listDeleted(path: string | undefined): AsyncActionResult<readonly OnDemandDeletion[]> {
    const { deleted } = this.index;
    const found = path === undefined ? deleted.all() : [deleted.at(path) ?? []].flat();
    const isConnected = this.#deps.topic.connectionsOf(this.index.id).length > 0;
    const contents = await this.#contents();
    const listing = found.slice(0, DELETIONS_LISTED_MAX).map(async (deletion) => {
      const files = deletion.versions.filter(({ size }) => size > 0);
      const isKnown = (it: Version) =>
        this.#isSaved(it.data) ||
        (isConnected && this.#restorableFromComputer.has(it)) ||
        contents.some((content) => content.files.has(it.data));
      const isKept = !files[0] || files.some(isKnown) || (await this.#isKeptByComputer(files[0]));
      return isKept ? [rowOf(deletion)] : [];
    });
    return succeeded((await Promise.all(listing)).flat());
  }

  /** Restores only the files whose content can still be found, or else all computers would wait for it for ever. */
  async restore(top: string, deletedMs: number | undefined): AsyncActionResult<number> {
    const { index, deleted } = this.index;
    const versions = deleted.at(top, deletedMs)?.versions ?? [];
    if (versions.length === 0) return failed('FOLDER_PATH_UNKNOWN');
    const contents = await this.#contents();
    const sourceOf = async (it: Version) =>
      it.size === 0 || this.#isSaved(it.data) || (await this.#isKeptByComputer(it))
        ? 'kept'
        : contents.find(({ files }) => files.has(it.data));
    const sources = await Promise.all(versions.map(sourceOf));
    const lost = sources.filter((it) => it === undefined).length;
    const files = versions.filter(({ size }) => size > 0).length;
    if (lost > 0 && lost === files) return failed('FOLDER_NOT_KEPT');
    const pathOf = restoredPathOf(index, top);
    const isFree = (path: string) =>
      isFolderPath(path) && (index.versions(path)[0]?.kind ?? 'deleted') === 'deleted';
    const bringBack = (some: readonly Version[], carried?: Carried) =>
      this.#change(
        (writer) =>
          some
            .filter((it) => isFree(pathOf(it.path)))
            .map((it) => overridingChange(index, pathOf(it.path), it, writer)),
        carried,
      );
    const named = await bringBack(versions.filter((_, at) => sources[at] === 'kept'));
    if (!named.ok) return named;
    // Like an added file, each restored file gets its own bundle, which is withdrawn if the file is deleted.
    for (const [at, version] of versions.entries()) {
      const source = sources[at];
      if (typeof source !== 'object') continue;
      const files = new Map([[version.data, version.size]]);
      const sent = await bringBack([version], { files, get: source.get }).catch((cause) => {
        // If the backup has received the file in the meantime, the file's bundle has been withdrawn and is not needed.
        if (this.#isSaved(version.data)) return bringBack([version]);
        throw cause;
      });
      if (!sent.ok) return sent;
    }
    return succeeded(lost);
  }

  async listVersions(path: string): AsyncActionResult<readonly OnDemandVersion[]> {
    const earlier = await this.#earlier(path);
    return succeeded(
      earlier.map(({ data, size, modifiedMs }) => ({ hash: data, size, modifiedMs })),
    );
  }

  async restoreVersion(path: string, hash: string): AsyncActionResult {
    const { index } = this.index;
    const version = (await this.#earlier(path)).find(({ data }) => data === hash);
    return this.#change((writer) => {
      const now = index.target(path);
      if (now?.kind !== 'file') return 'unknown';
      if (now.data === hash) return [];
      return version ? [overridingChange(index, path, version, writer)] : 'lost';
    });
  }

  /** [FOLD-21] Returns the file's earlier versions, newest first and without duplicate contents. */
  async #earlier(path: string): Promise<readonly FolderChange[]> {
    await this.#waitWhile(() => this.#isReadingBackup, CONNECTION_WAIT_MS);
    const newest = this.index.index.target(path);
    if (newest?.kind !== 'file') return [];
    const before = (await this.backup.stored.past())(newest).filter((it) => this.#isSaved(it.data));
    return [...Map.groupBy(before.toReversed(), ({ data }) => data).values()].flatMap(
      ([last]) => last ?? [],
    );
  }

  /**
   * [FOLD-25] If the backup lacks the newest version, returns the last one that it has. That is a fallback for when the
   * computer with the newest version never comes back.
   */
  async #earlierSavedVersion(newest: FolderChange): Promise<FolderChange | undefined> {
    if (!this.backup.isOn || this.#isSaved(newest.data)) return undefined;
    const before = await this.backup.stored.past();
    return before(newest).findLast((it) => this.#isSaved(it.data));
  }

  /**
   * Returns whether the backup has this content. Until it is fully read, the answer is no, as it may have deleted it.
   */
  #isSaved(hash: string): boolean {
    return (
      this.backup.isOn && this.backup.reading === 'done' && this.backup.stored.items().has(hash)
    );
  }

  async #isKeptByComputer(version: Version): Promise<boolean> {
    const { crypto } = this.#deps.openPool.deps.platform;
    try {
      await readerOf(crypto, version, () => this.#chunkSources(version.data, []));
      this.#restorableFromComputer.add(version);
    } catch (cause) {
      if (!(cause instanceof ChunkMissing)) throw cause;
      this.#restorableFromComputer.delete(version);
    }
    return this.#restorableFromComputer.has(version);
  }

  /** Returns the contents of the bundles that are stored on this device. */
  async #contents(): Promise<readonly BundleContent[]> {
    const own = await Promise.all(this.#waiting().map((it) => this.#deps.bundles.open(it)));
    return [...own.flatMap((it) => it ?? []), ...this.uploaded.contents()];
  }

  #change(
    changesBy: (writer: number) => readonly FolderChange[] | keyof typeof REFUSALS,
    carried: Carried = { files: new Map(), get: async () => undefined },
  ): AsyncActionResult {
    const { openPool, topic, bundles } = this.#deps;
    return this.#changes.run(async () => {
      const drawn = openPool.deps.platform.random.bytes(4);
      const changes = changesBy(drawn.reduce((number, byte) => number * 256 + byte, 0));
      if (typeof changes === 'string') return failed(REFUSALS[changes]);
      const groups = inBatches(changes);
      const batches = await Promise.all(
        groups.map((it) => signedBatch(topic.deps, this.index.id, encodeFolderChanges(it))),
      );
      if (!fitsBundle(batches)) return failed('FOLDER_CHANGE_TOO_LARGE');
      if (batches.length > 0) await bundles.send(this.index.id, { ...carried, batches });
      for (const [at, bytes] of batches.entries()) this.index.add(bytes, groups[at] ?? []);
      openPool.changed();
      return succeeded();
    });
  }

  /** Returns this device's bundles that neither a computer nor the backup has received. */
  waiting(): readonly Bundle[] {
    const saved = this.backup.saved();
    return this.#waiting().filter((it) => !saved.has(it));
  }

  #waiting(): readonly Bundle[] {
    return this.#deps.bundles.untaken(this.index.id);
  }

  #waitingBatches(): ReadonlySet<string> {
    return new Set(this.waiting().flatMap(({ batches }) => batches));
  }

  async #localChunkSources(hash: string): Promise<readonly GetChunk[]> {
    const own = await Promise.all(this.#waiting().map((it) => this.#deps.bundles.open(it)));
    const find = () => [...own, ...this.uploaded.contents()].find((it) => it?.files.has(hash));
    const isComing = () => this.uploaded.isFetching || this.#isReadingBackup;
    const isFound = () => find() || this.backup.stored.items().has(hash) || this.index.isCurrent;
    await this.#waitWhile(() => !isFound() && isComing(), FOR_ON_DEMAND_DEVICES.waitMs);
    const content = find();
    // The read fails if a computer has received the bundle meanwhile, because this device then deletes it. The chunk is
    // then requested from that computer.
    return content ? [(part) => content.get(hash, part).catch(() => undefined)] : [];
  }

  async #chunkSources(hash: string, own: readonly GetChunk[]): Promise<readonly GetChunk[]> {
    const [{ topic }, { id }] = [this.#deps, this.index];
    const isComing = () => topic.connectionsOf(id).length === 0 && topic.computersOf(id).length > 0;
    const isSaved = this.backup.stored.items().has(hash);
    if (own.length === 0 && !isSaved) await this.#waitWhile(isComing, CONNECTION_WAIT_MS);
    const computers = topic.connectionsOf(id).map(({ requests }): GetChunk => {
      return (part, length) => requests.get(bytesOf(id), hash, part, length);
    });
    return [...own, ...computers, (part) => this.backup.get(hash, part)];
  }

  async #waitWhile(holds: () => boolean, msMax: number): Promise<void> {
    const { clock } = this.#deps.openPool.deps.platform;
    for (let ms = 0; holds() && ms < msMax; ms += POLL_MS)
      await new Promise<void>((resolve) => clock.after(POLL_MS, resolve));
  }
}

function factsOf(version: Version): Pick<OnDemandRow, 'link' | 'conflictWith'> {
  const { path } = version;
  const conflict = isConflictCopy(path) && { conflictWith: namesOfConflict(path).original };
  return { link: linkOf(version), ...conflict };
}

function rowOf({ path, deletedMs, versions }: Deletion): OnDemandDeletion {
  const only = versions.find((it) => it.path === path && it.kind !== 'folder');
  return {
    path,
    kind: only?.kind === 'link' ? 'link' : only ? 'file' : 'folder',
    size: versions.reduce((sum, { size }) => sum + size, 0),
    files: versions.filter(({ kind }) => kind === 'file').length,
    modifiedMs: only?.modifiedMs ?? 0,
    deletedMs,
  };
}

function fitsBundle(batches: readonly Bytes[]): boolean {
  const bytes = batches.reduce((sum, { length }) => sum + length, 0);
  return batches.length <= BUNDLE_BATCHES_MAX && bytes < MANIFEST_BYTES_MAX / 2;
}
