// Mirrors the directory of pool backups (the store) into the operator's backup folder (the copy), in the background.
// An object is deleted from the copy only if the store was seen to delete it, never because the store merely lacks it.
// Otherwise losing the store would empty the copy too.

import { appendFileSync, existsSync } from 'node:fs';
import { access, open, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { crc32 } from 'node:zlib';
import { SerialQueue } from '@rockpool/async/serial-queue';
import type { FastifyBaseLogger } from 'fastify';
import { MIRROR_FAULT_FILE, MIRROR_FOLDER, STILL_COPYING } from '../../backup/mirror-names.ts';
import type { MailboxSettings } from '../settings.ts';
import { Manifest } from './manifest.ts';
import { parseName, ROOT, withoutNames } from './names.ts';
import { isIntact } from './notes.ts';
import { DirectoryObjects, isUnreadable, type Objects } from './objects.ts';

/** An object that is replaced within this delay is never copied. */
const DELAY_MS = 5_000;
const RETRY_AFTER_MS = 60_000;
const COMPARE_EVERY_MS = 24 * 3600 * 1000;
/** At most this many objects are queued for copying. A full comparison of store and copy finds the rest. */
const WAITING_COPIES_MAX = 10_000;

type Options = Pick<MailboxSettings, 'dataDir' | 'freeMin' | 'peer'> & {
  readonly log: Pick<FastifyBaseLogger, 'info' | 'warn'>;
};

/** This store reports each of its changes to the mirror. */
export class MirroredObjects extends DirectoryObjects {
  readonly #mirror: Mirror;

  constructor(dir: string, mirror: Mirror) {
    super(dir);
    this.#mirror = mirror;
  }

  override put(name: string, data: Uint8Array): Promise<void> {
    return this.#mirror.onPut(name, () => super.put(name, data));
  }

  override remove(name: string): Promise<void> {
    return this.#mirror.onRemove(name, () => super.remove(name));
  }

  override async move(name: string, to: string): Promise<void> {
    await this.#mirror.beforeMove(name, to);
    await super.move(name, to);
  }
}

export class Mirror {
  /** The callback is called for an object that only the copy has. */
  onSurplus: ((name: string) => Promise<'erased' | undefined>) | undefined;
  readonly #options: Options;
  readonly #storeDir: string;
  readonly #folder: string;
  readonly #store: Objects;
  readonly #copy: DirectoryObjects;
  readonly #manifest: Manifest;
  readonly #toCopy = new Set<string>();
  /** These objects are being written to the store. A comparison may list them before their writes have finished. */
  readonly #storing = new Set<string>();
  /** This file names the deleted objects that may still be in the copy, so that a restart does not forget them. */
  readonly #erasuresFile: string;
  /** The names of these deleted objects could not be appended to `#erasuresFile`, for example on a full disk. */
  readonly #unrecordedErasures = new Set<string>();
  /** The store is still erasing these objects. */
  readonly #erasing = new Set<string>();
  /** The store has finished erasing these objects since the latest update began. */
  readonly #erased = new Set<string>();
  #compareAtMs = 0;
  #isFailing = false;
  #isClosed = false;
  #timer: NodeJS.Timeout | undefined;
  #timerAtMs = Infinity;
  readonly #updates = new SerialQueue();

  /**
   * Returns undefined if there is nothing to copy. A bucket is never mirrored: it may be larger than any local disk,
   * and standbys do not see which of its objects are deleted.
   */
  static of(options: Options & Pick<MailboxSettings, 'backup' | 'backupDir'>): Mirror | undefined {
    const [place, folder] = [options.backup?.place, options.backupDir];
    if (typeof place !== 'string' || folder === undefined) return undefined;
    return resolve(place) === resolve(folder, MIRROR_FOLDER)
      ? undefined
      : new Mirror(place, folder, options);
  }

  private constructor(place: string, folder: string, options: Options) {
    this.#options = options;
    this.#storeDir = place;
    this.#folder = folder;
    this.#store = new DirectoryObjects(place);
    // The mailboxes of several machines may share the folder.
    const writer = `${crc32(options.peer?.address ?? '')}-`;
    this.#copy = new DirectoryObjects(join(folder, MIRROR_FOLDER), writer);
    this.#erasuresFile = join(options.dataDir, 'erased-objects');
    this.#manifest = new Manifest(join(folder, MIRROR_FOLDER), writer);
    this.#runIn(0);
  }

  /** Runs the store's `put`, and then queues the object for copying. */
  async onPut(name: string, put: () => Promise<void>): Promise<void> {
    this.#storing.add(name);
    try {
      await put();
      this.#copyLater(name);
    } finally {
      this.#storing.delete(name);
    }
  }

  /** Records the erasure for the copy, and then runs the store's `remove`. */
  async onRemove(name: string, remove: () => Promise<void>): Promise<void> {
    this.#trackErasure(name);
    this.#erasing.add(name);
    try {
      await remove();
      this.#erased.add(name);
      this.#changed();
    } finally {
      this.#erasing.delete(name);
    }
  }

  /** Moves the object in the copy too. Otherwise the store would seem to have lost the object, and it would be restored. */
  async beforeMove(name: string, to: string): Promise<void> {
    if ((await this.#sizeOf(name)) === undefined) return;
    await this.#manifest.note('-', name);
    await this.#copy.move(name, to);
  }

  /** Resolves with undefined unless the copy has the object intact. */
  get(name: string): Promise<Uint8Array | undefined> {
    // The error can be dropped, because the next update reports a failing folder.
    return intactIn(this.#copy, name).catch(() => void this.compareSoon());
  }

  /** Reads an object from the copy, and queues it for copying again unless it is intact. */
  async check(name: string): Promise<void> {
    if ((await this.get(name)) === undefined) this.#copyLater(name);
  }

  /** Returns true if the object is being erased from the store, or is erased there but not yet in the operator's copy. */
  isErasing(name: string): boolean {
    return this.#erasing.has(name) || this.#erased.has(name);
  }

  compareSoon(): void {
    this.#compareAtMs = 0;
    this.#changed();
  }

  /** Brings the copy up to date. The update never rejects, and repeats until `close` is called. */
  update(): Promise<void> {
    return this.#updates.run(async () => {
      const faultFile = join(this.#folder, MIRROR_FAULT_FILE);
      try {
        if (await this.#update()) await rm(faultFile, { force: true });
        this.#isFailing = false;
      } catch (error) {
        const words = `The backups of pools cannot be copied into ${this.#folder}: ${withoutNames(error).replace(/^Error: /, '')}.`;
        const [{ log }, isFirst] = [this.#options, !this.#isFailing];
        if (isFirst) log.warn({}, words);
        this.#isFailing = true;
        await writeFile(faultFile, words).catch((err: unknown) => {
          if (isFirst) log.warn({ err }, 'the node cannot be told that the copy fails');
        });
      }
      this.#runIn(this.#isFailing ? RETRY_AFTER_MS : this.#compareAtMs - performance.now());
    });
  }

  /** Applies the pending changes to the copy, and abandons any comparison. */
  close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    return this.update();
  }

  /** Resolves with whether the copy is known to be complete. */
  async #update(): Promise<boolean> {
    this.#erased.clear();
    // A missing folder may be an unmounted disk, so the folder is never created.
    await access(this.#folder);
    if (!this.#manifest.exists) this.#compareAtMs = 0;
    try {
      // New objects are copied before old ones are deleted, because they may be the replacements of the old ones.
      for (const name of [...this.#toCopy]) {
        await this.#copyOne(name);
        this.#toCopy.delete(name);
      }
    } finally {
      await this.#erase();
    }
    if (performance.now() < this.#compareAtMs) return true;
    this.#compareAtMs = performance.now() + COMPARE_EVERY_MS;
    let isWhole = false;
    try {
      isWhole = await this.#compare();
      return isWhole;
    } finally {
      if (!isWhole) this.#compareAtMs = 0;
    }
  }

  /** Copies the missing objects and rewrites the manifest. Resolves with whether the comparison ran to the end. */
  async #compare(): Promise<boolean> {
    const entries = new Set<string>();
    let copied = 0;
    for await (const name of this.#store.list(ROOT)) {
      if (this.#isClosed) return false;
      const object = parseName(name);
      if (object === undefined || this.#toCopy.has(name) || this.#storing.has(name)) continue;
      const size = await this.#sizeOf(name);
      if (size === undefined || size !== (object.facts?.bytes ?? size)) {
        // The name is queued first, so that after a failure the next attempt begins with this object and does not list
        // the whole store in vain.
        this.#toCopy.add(name);
        const isCopied = await this.#copyOne(name);
        this.#toCopy.delete(name);
        if (!isCopied) continue;
        if (copied++ === 0) await writeFile(join(this.#folder, MIRROR_FAULT_FILE), STILL_COPYING);
      }
      entries.add(Manifest.entryOf(name));
    }
    for await (const name of this.#copy.list(ROOT)) {
      if (this.#isClosed) return false;
      if (entries.has(Manifest.entryOf(name)) || !parseName(name)) continue;
      const isSurplus = !this.#toCopy.has(name) && !this.#isStored(name);
      if (isSurplus && (await this.onSurplus?.(name)) === 'erased') await this.#eraseOne(name);
      else entries.add(Manifest.entryOf(name));
    }
    await this.#manifest.replace(entries);
    if (copied > 0) this.#options.log.info({ copied }, 'the folder of backups has all objects');
    return true;
  }

  /** Resolves with false if the store has lost or erased the object. */
  async #copyOne(name: string): Promise<boolean> {
    const data = await intactIn(this.#store, name);
    if (data === undefined) return false;
    await putIfSpace(this.#copy, name, data, this.#options.freeMin.files);
    await this.#manifest.note('+', name);
    return true;
  }

  /**
   * Deletes the objects that `#erasuresFile` names from the copy. The file may not fit into memory, so it is read line
   * by line. It is renamed first, so that later deletions are written to a new file.
   */
  async #erase(): Promise<void> {
    const taken = `${this.#erasuresFile}.taken`;
    const eraseTaken = async () => {
      const file = await open(taken);
      try {
        for await (const name of file.readLines()) await this.#eraseOne(name);
      } finally {
        await file.close();
      }
      await rm(taken);
    };
    if (existsSync(taken)) await eraseTaken();
    if (existsSync(this.#erasuresFile)) await rename(this.#erasuresFile, taken).then(eraseTaken);
    for (const name of [...this.#unrecordedErasures]) {
      await this.#eraseOne(name);
      this.#unrecordedErasures.delete(name);
    }
  }

  async #eraseOne(name: string): Promise<void> {
    if (!parseName(name) || (!this.#erasing.has(name) && this.#isStored(name))) return;
    // Deleting must work on a full disk, where the manifest cannot grow. So a failure only schedules a full comparison,
    // which rewrites the manifest or reports why it cannot.
    await this.#manifest.note('-', name).catch(() => this.compareSoon());
    await this.#copy.remove(name);
  }

  #trackErasure(name: string): void {
    try {
      // The line break comes first, because a crash may have truncated the last line.
      appendFileSync(this.#erasuresFile, `\n${name}`, { mode: 0o600 });
    } catch {
      // Erasing must work on a full disk, so the erasure is kept in memory instead.
      this.#unrecordedErasures.add(name);
    }
  }

  #copyLater(name: string): void {
    if (this.#toCopy.size < WAITING_COPIES_MAX) this.#toCopy.add(name);
    else this.#compareAtMs = 0;
    this.#changed();
  }

  #isStored(name: string): boolean {
    return existsSync(join(this.#storeDir, name));
  }

  #sizeOf(name: string): Promise<number | undefined> {
    return stat(join(this.#folder, MIRROR_FOLDER, name)).then(
      ({ size }) => size,
      // An unreadable object counts as missing. The attempt to write it will report the cause.
      () => undefined,
    );
  }

  #changed(): void {
    if (!this.#isFailing) this.#runIn(DELAY_MS);
  }

  #runIn(delayMs: number): void {
    const atMs = performance.now() + delayMs;
    if (this.#isClosed || atMs >= this.#timerAtMs) return;
    clearTimeout(this.#timer);
    this.#timerAtMs = atMs;
    const run = () => {
      this.#timerAtMs = Infinity;
      void this.update();
    };
    this.#timer = setTimeout(run, Math.max(0, delayMs)).unref();
  }
}

async function intactIn(objects: Objects, name: string): Promise<Uint8Array | undefined> {
  const data = await objects.get(name).catch((error): undefined => {
    if (!isUnreadable(error)) throw error;
  });
  return data && isIntact(name, data) ? data : undefined;
}

export async function putIfSpace(
  to: Objects,
  name: string,
  data: Uint8Array,
  freeBytesMin: number,
) {
  if ((await to.freeBytes()) - data.length < freeBytesMin)
    throw new Error(`less than ${Math.round(freeBytesMin / 1e6)} MB would be free on the disk`);
  await to.put(name, data);
}
