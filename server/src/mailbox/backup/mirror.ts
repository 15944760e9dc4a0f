// Keeps a copy of a directory store in the operator's folder of backups. It repeats the erasures that it has seen, and never
// mere absence, because a lost store would otherwise empty it. Requests never wait for it.

import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { access, rm, stat, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { crc32 } from 'node:zlib';
import { decodeCbor, type Shape } from '@rockpool/protocol';
import type { FastifyBaseLogger } from 'fastify';
import { MIRROR_FAULT_FILE, MIRROR_FOLDER, STILL_COPYING } from '../../backup/mirror-names.ts';
import type { MailboxSettings } from '../settings.ts';
import { OBJECT_BYTES_MAX, parseName, ROOT, withoutNames } from './names.ts';
import { DirectoryObjects, type Objects } from './objects.ts';
import { deletedShape, stateShape } from './pool-backup.ts';

/** What is replaced within this time is never copied. */
const DELAY_MS = 5_000;
const RETRY_AFTER_MS = 60_000;
const COMPARE_EVERY_MS = 24 * 3600 * 1000;
/** Further ones are found by a comparison. */
const WAITING_COPIES_MAX = 10_000;
const WAITING_ERASURES_MAX = 200_000;

type Options = Pick<MailboxSettings, 'dataDir' | 'freeMin' | 'peer'> & {
  readonly log: Pick<FastifyBaseLogger, 'info' | 'warn'>;
};

export class Mirror {
  readonly #options: Options;
  readonly #folder: string;
  readonly #store: Objects;
  readonly #copy: Objects;
  readonly #toCopy = new Set<string>();
  readonly #toErase: Set<string>;
  /** Lists the erasures that the copy may lack, so that they outlast a restart. */
  readonly #erasuresFile: string;
  #erasing = 0;
  #compareAtMs = 0;
  #isFailing = false;
  #isClosed = false;
  #timer: NodeJS.Timeout | undefined;
  #timerAtMs = Infinity;
  #running: Promise<void> = Promise.resolve();

  /** Undefined if there is nothing to copy. A bucket may be larger than any disk here, and standbys do not see its erasures. */
  static of(options: Options & Pick<MailboxSettings, 'backup' | 'backupDir'>): Mirror | undefined {
    const [place, folder] = [options.backup?.place, options.backupDir];
    if (typeof place !== 'string' || folder === undefined) return undefined;
    return resolve(place) === resolve(folder, MIRROR_FOLDER)
      ? undefined
      : new Mirror(place, folder, options);
  }

  private constructor(place: string, folder: string, options: Options) {
    this.#options = options;
    this.#folder = folder;
    this.#store = new DirectoryObjects(place);
    // The mailboxes of several machines may share the folder.
    const writer = `${crc32(options.peer?.address ?? '')}-`;
    this.#copy = new DirectoryObjects(join(folder, MIRROR_FOLDER), writer);
    this.#erasuresFile = join(options.dataDir, 'erased-objects');
    const noted = existsSync(this.#erasuresFile) ? readFileSync(this.#erasuresFile, 'utf8') : '';
    this.#toErase = new Set(noted.split('\n').filter((name) => parseName(name)));
    this.#runIn(0);
  }

  /** Changes `store` itself, so that it keeps its other methods, and no change can go around the mirror. */
  follow(store: Objects): void {
    const [put, remove] = [store.put.bind(store), store.remove.bind(store)];
    store.put = async (name, data) => {
      await put(name, data);
      this.#toErase.delete(name);
      if (this.#toCopy.size < WAITING_COPIES_MAX) this.#toCopy.add(name);
      else this.#compareAtMs = 0;
      this.#changed();
    };
    store.remove = async (name) => {
      const isNoted = this.#noteErasure(name);
      this.#erasing += 1;
      try {
        await remove(name);
        if (isNoted) this.#toErase.add(name);
        this.#changed();
      } finally {
        this.#erasing -= 1;
      }
    };
  }

  /** Brings the copy up to date. It never rejects, and repeats itself until `close`. */
  update(): Promise<void> {
    this.#running = this.#running.then(async () => {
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
    return this.#running;
  }

  /** Repeats the changes that wait, and gives up a comparison. */
  close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    return this.update();
  }

  /** Resolves with whether the copy is known to be complete. */
  async #update(): Promise<boolean> {
    // A missing folder may be a disk that is not mounted, so it is never made.
    await access(this.#folder);
    if ((await this.#sizeOf(ROOT)) === undefined) this.#compareAtMs = 0;
    try {
      // These go first, because they may replace what is erased.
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

  /** Copies what is missing. Resolves with whether it came to the end. */
  async #compare(): Promise<boolean> {
    let copied = 0;
    for await (const name of this.#store.list(ROOT)) {
      if (this.#isClosed) return false;
      const object = parseName(name);
      if (object === undefined || this.#toCopy.has(name)) continue;
      const size = await this.#sizeOf(name);
      if (size !== undefined && size === (object.facts?.bytes ?? size)) continue;
      // If it fails, the next attempt begins with it, and so does not list everything in vain.
      this.#toCopy.add(name);
      if ((await this.#copyOne(name)) && copied++ === 0)
        await writeFile(join(this.#folder, MIRROR_FAULT_FILE), STILL_COPYING);
      this.#toCopy.delete(name);
    }
    if (copied > 0) this.#options.log.info({ copied }, 'the folder of backups has all objects');
    return true;
  }

  /** False if the store has lost or erased it. */
  async #copyOne(name: string): Promise<boolean> {
    const data = await this.#store.get(name);
    if (data === undefined || !isIntact(name, data)) return false;
    await putIfRoom(this.#copy, name, data, this.#options.freeMin.files);
    return true;
  }

  async #erase(): Promise<void> {
    for (const name of [...this.#toErase]) {
      if (!this.#toErase.has(name)) continue;
      await this.#copy.remove(name);
      this.#toErase.delete(name);
    }
    if (this.#toErase.size + this.#erasing === 0) rmSync(this.#erasuresFile, { force: true });
  }

  #noteErasure(name: string): boolean {
    if (this.#toErase.size >= WAITING_ERASURES_MAX) return false;
    try {
      // The line break comes first, because a crash may have cut the last line.
      appendFileSync(this.#erasuresFile, `\n${name}`, { mode: 0o600 });
    } catch {
      // Erasing must work on a full disk, and the name is also kept in memory.
    }
    return true;
  }

  #sizeOf(name: string): Promise<number | undefined> {
    return stat(join(this.#folder, MIRROR_FOLDER, name)).then(
      ({ size }) => size,
      // If it cannot be read for another reason, writing it will say why.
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

/** An item has its checksum in its name. The other objects have only their shape. */
export function isIntact(name: string, data: Uint8Array): boolean {
  const { facts, note } = parseName(name) ?? {};
  if (facts) return facts.bytes === data.length && facts.crc === crc32(data);
  const shape: Shape<unknown> = note === 'state' ? stateShape : deletedShape;
  return note !== undefined && decodeCbor(data, shape, OBJECT_BYTES_MAX).ok;
}

export async function putIfRoom(to: Objects, name: string, data: Uint8Array, freeBytesMin: number) {
  if ((await to.freeBytes()) - data.length < freeBytesMin)
    throw new Error(`less than ${Math.round(freeBytesMin / 1e6)} MB would be free on the disk`);
  await to.put(name, data);
}
