// [BKP-1] Manages the backups of all pools: answers devices' requests, builds the index from the stored objects, and
// regularly sweeps out the objects that are due to be erased.

import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { KeyedQueues, SerialQueue } from '@rockpool/async/serial-queue';
import { ConcurrencyLimit } from '@rockpool/cluster';
import { BACKUP_PERSON_BYTES_MAX, MAILBOX_PUT_BYTES_MAX } from '@rockpool/protocol/limits';
import type { BackupAnswer, BackupRequest } from '@rockpool/protocol/mailbox';
import { shortageOf } from '@rockpool/storage';
import { Refusal } from '../refusal.ts';
import { type Asker, BACKUP_READ_ITEMS_MAX, chooseToRead, hex } from '../requests.ts';
import type { BackupSettings, FreeMin } from '../settings.ts';
import type { StoreOptions } from '../store.ts';
import { CheckedObjects } from './checked-objects.ts';
import { Journal } from './journal.ts';
import type { Item } from './listings.ts';
import { type Mirror, MirroredObjects } from './mirror.ts';
import { parseName, ROOT, withoutNames } from './names.ts';
import { DirectoryObjects, type Objects } from './objects.ts';
import { PoolBackup, type PoolDeps } from './pool-backup.ts';
import { readScrubFile, Scrub } from './scrub.ts';
import { isPersonal, Usage } from './usage.ts';

const POOLS_MAX = 200_000;
const WAITING_CHANGES_MAX = 256;
const POOLS_LOADED_AT_ONCE = 16;
const SWEEP_EVERY_MS = 60_000;
const RETRY_AFTER_MS = 5_000;
/** Mail is served after this time even if the index of backups is still loading. */
const INDEX_WAIT_MS = 2_000;

interface Options extends BackupSettings, Pick<StoreOptions, 'log' | 'nowMs'> {
  readonly freeMin: FreeMin;
  /** This directory stores the progress of the weekly integrity check, and the names of damaged objects. */
  readonly dataDir: string;
  readonly hasStandbys?: boolean;
  readonly mirror?: Mirror | undefined;
  /** Starts a comparison with the other mailboxes, which then send the objects that are missing or damaged here. */
  compareAgain?(): void;
  /** Resolves with whether the object has a tombstone, which means that some mailbox has erased it on purpose. */
  isErased?(name: string): Promise<boolean>;
}

export class Backups {
  readonly usage: Usage;
  /** The journal reports changes to the standbys. There is none without standbys, or for a bucket, which they share. */
  readonly journal: Journal | undefined;
  readonly scrub: Scrub;
  keepsVersions = false;
  readonly #options: Options;
  readonly #deps: PoolDeps & { readonly objects: Objects };
  readonly #store: Objects;
  readonly #checked: CheckedObjects;
  readonly #pools = new Map<string, PoolBackup>();
  readonly #queues = new KeyedQueues();
  /** The objects of these pools are about to be listed again, because a read found an object missing. */
  readonly #poolsToReload = new Set<string>();
  #isLoaded = false;
  #isPaused = true;
  /**
   * These kinds of work failed at their last attempt. Kinds are tracked separately because a store may list and read
   * well, yet refuse every write.
   */
  readonly #failing = new Set<'sweep' | 'read' | 'write'>();
  #freeBytes = Infinity;
  #timer: NodeJS.Timeout | undefined;
  readonly #sweeps = new SerialQueue();

  private constructor(options: Options, store: Objects) {
    const { dataDir, log, nowMs, mirror, hasStandbys, freeMin } = options;
    const saved = readScrubFile(dataDir, log);
    const checked = new CheckedObjects(store, {
      ...{ damage: saved.damage, nowMs, spare: async (name) => mirror?.get(name) },
      onDamage: () => this.scrub.mendSoon(),
    });
    const directory = store instanceof DirectoryObjects ? store : undefined;
    this.#options = options;
    [this.#store, this.#checked] = [store, checked];
    this.journal =
      hasStandbys && directory ? new Journal(checked, directory, freeMin.all) : undefined;
    this.usage = new Usage(options);
    const objects = this.journal ?? checked;
    this.#deps = { objects, usage: this.usage, nowMs, newId: () => randomInt(2 ** 47) };
    this.scrub = new Scrub(saved, {
      ...{ ...options, checked, directory },
      mend: () => this.#repairDamaged(),
      findLosses: (pool) => this.#findLosses(pool),
      pools: () => [...this.#pools.keys()],
    });
    if (mirror) mirror.onSurplus = (name) => this.#restoreFromCopy(name);
  }

  /** The returned instance refuses requests until `resume` has read the index. */
  static async open(options: Options): Promise<Backups> {
    const { place, mirror } = options;
    if (typeof place === 'string') {
      const store = mirror ? new MirroredObjects(place, mirror) : new DirectoryObjects(place);
      return new Backups(options, store);
    }
    // The module is imported on demand because the S3 client is large.
    return new Backups(options, (await import('./bucket-objects.ts')).bucketObjects(place));
  }

  /**
   * Counts the objects that were found damaged or missing in the last 7 days and are not yet repaired, uploaded again
   * or deleted. Failing over to a standby would not help, because standbys already send the objects that they have.
   */
  get damaged(): number {
    return this.#checked.reported().length;
  }

  /** Returns whether files would be refused for lack of free disk space. */
  get lacksSpace(): boolean {
    return this.scrub.freeBytes - MAILBOX_PUT_BYTES_MAX < this.#options.freeMin.files;
  }

  /**
   * Returns whether writes to the store's directory fail. Returns false for a bucket: all mailboxes share it, so
   * failing over to a standby would not help.
   */
  get cannotWrite(): boolean {
    return this.#store instanceof DirectoryObjects && this.#checked.cannotWrite;
  }

  /** A standby always counts as up, because it does not use its store and so knows of no failure. */
  get isUp(): boolean {
    return this.#isPaused || (this.#isLoaded && this.#failing.size === 0);
  }

  get poolCount(): number {
    return this.#pools.size;
  }

  /** Returns the used percentage of the quota, or of the space that the disk can offer if that is smaller. */
  get usedPercent(): number {
    const { quotaBytes, freeMin } = this.#options;
    const [bytes, freeBytes] = [this.usage.of('bytes'), this.#freeBytes - freeMin.files];
    return freeBytes <= 0
      ? 100
      : Math.min(100, Math.floor((100 * bytes) / Math.min(quotaBytes, bytes + freeBytes)));
  }

  /** [BKP-18] Returns the ids, in hex, of the pools whose backups have the given `ending`. A standby returns none. */
  pools(ending: NonNullable<PoolBackup['ending']>): readonly string[] {
    return [...this.#pools].flatMap(([pool, backup]) => (backup.ending === ending ? pool : []));
  }

  list({ pool, user }: Asker, request: BackupRequest<'look'>): BackupAnswer<'look'> {
    const answer = this.#backupOf(hex(pool)).list(hex(user), request);
    if (answer.room === undefined) return answer;
    const onDisk = this.#freeBytes - this.#options.freeMin.files;
    return { ...answer, room: Math.max(0, Math.floor(Math.min(answer.room, onDisk))) };
  }

  /** Calls `reserve` with the size of the answer before reading any item. `reserve` may throw. */
  async read(
    { pool, user }: Asker,
    { parts }: BackupRequest<'read'>,
    reserve: (bytes: number) => void,
  ): Promise<BackupAnswer<'read'>> {
    const backup = this.#backupOf(hex(pool));
    const { chosen, bytes, more } = chooseToRead(parts, BACKUP_READ_ITEMS_MAX, (part) =>
      backup.find(hex(user), part),
    );
    reserve(bytes);
    const items = chosen.map(async ([place, item]) =>
      (await this.#dataOf(hex(pool), item)).map(
        (data) => [place, item.from, item.to, data] as const,
      ),
    );
    return { v: 1, items: (await Promise.all(items)).flat(), more };
  }

  async people(asker: Asker, { users }: BackupRequest<'people'>): Promise<BackupAnswer<'people'>> {
    const people = [...new Map(users.map((it) => [hex(it), it]))].flatMap(([pool, user]) =>
      this.#backupOf(pool)
        .personItems(hex(asker.user))
        .filter(({ bytes }) => bytes <= BACKUP_PERSON_BYTES_MAX)
        .map(async (item) => (await this.#dataOf(pool, item)).map((data) => [user, data] as const)),
    );
    return { v: 1, people: (await Promise.all(people)).flat() };
  }

  async put(asker: Asker, { items }: BackupRequest<'put'>, bytes: number): Promise<void> {
    const user = hex(asker.user);
    if (items.some(isPersonal) && hex(asker.pool) !== user) throw new Refusal('forbidden');
    const freeMin =
      this.#options.freeMin[items.some(({ kind }) => kind === 'file') ? 'files' : 'all'];
    if (this.#freeBytes - bytes < freeMin) throw new Refusal('full');
    await this.change(asker, (backup) => backup.put(user, items));
    this.#freeBytes -= bytes;
  }

  async drop(asker: Asker, { parts }: BackupRequest<'drop'>): Promise<void> {
    const user = hex(asker.user);
    if (!asker.owner && parts.some(({ account }) => hex(account) !== user))
      throw new Refusal('forbidden');
    await this.change(asker, (it) =>
      it.delete(parts.values().flatMap((part) => it.find(user, part, true))),
    );
  }

  change(asker: Pick<Asker, 'pool'>, work: (backup: PoolBackup) => Promise<void>): Promise<void> {
    const pool = hex(asker.pool);
    if ((this.#queues.busy.get(pool)?.length ?? 0) >= WAITING_CHANGES_MAX)
      throw new Refusal('tooMany', RETRY_AFTER_MS);
    return this.#queues.run(pool, () => {
      if (!this.#pools.has(pool) && this.#pools.size >= POOLS_MAX) throw new Refusal('full');
      const backup = this.#backupOf(pool);
      this.#pools.set(pool, backup);
      return this.#trackStoreFailure('write', work(backup));
    });
  }

  /** Runs a write from a standby. It bypasses the index, so the caller must call `reload` after the last one. */
  adopt(pool: string, write: () => Promise<void>): Promise<void> {
    if (!this.#isLoaded) throw new Refusal('noStore');
    return this.#queues.run(pool, () => this.#trackStoreFailure('write', write()));
  }

  async reload(pool: string): Promise<void> {
    if (!this.#isLoaded) throw new Refusal('noStore');
    await this.#queues.run(pool, () => this.#trackStoreFailure('read', this.#load(pool)));
  }

  async resume(): Promise<void> {
    this.#isPaused = false;
    await Promise.race([this.sweep(), sleep(INDEX_WAIT_MS, undefined, { ref: false })]);
  }

  /** Drops the index and stops using the store, so that another mailbox can take over the objects. */
  async pause(): Promise<void> {
    this.#isPaused = true;
    clearTimeout(this.#timer);
    await this.#sweeps.settled();
    this.#isLoaded = false;
    await Promise.all(this.#queues.busy.values().map((queue) => queue.settled()));
    for (const backup of this.#pools.values()) backup.unload();
    this.#pools.clear();
    this.#failing.clear();
  }

  /** Loads the index if necessary, and erases what is due. The sweep never rejects, and repeats until `pause` is called. */
  sweep(): Promise<void> {
    return this.#sweeps.run(async () => {
      const pauseMs = await this.#trackStoreFailure('sweep', this.#sweep()).then(
        () => SWEEP_EVERY_MS,
        () => RETRY_AFTER_MS,
      );
      clearTimeout(this.#timer);
      if (!this.#isPaused) this.#timer = setTimeout(() => void this.sweep(), pauseMs);
    });
  }

  async close(): Promise<void> {
    this.#isPaused = true;
    clearTimeout(this.#timer);
    this.#store.close?.();
    await Promise.all([this.#sweeps.settled(), this.scrub.close()]);
    await this.#options.mirror?.close();
  }

  async #sweep(): Promise<void> {
    this.#freeBytes = await this.#deps.objects.freeBytes();
    // The write failure is cleared as soon as the directory accepts a test write. Otherwise it would be reported until
    // the next upload, which may never come.
    if (this.#store instanceof DirectoryObjects && !this.cannotWrite && !this.lacksSpace)
      this.#failing.delete('write');
    if (!this.#isLoaded) {
      const unknown = await this.#load();
      this.#isLoaded = true;
      const counts = { pools: this.#pools.size, items: this.usage.of('items'), unknown };
      this.#options.log.info(counts, 'the backups are loaded');
      this.#options.mirror?.compareSoon();
    }
    for (const pool of [...this.#pools.keys()]) {
      for (let hasMore = true; hasMore && !this.#isPaused; )
        hasMore = await this.#queues.run(pool, () => this.#backupOf(pool).sweep());
      // The loop yields here, because a sweep that erases nothing never waits for I/O and would block all requests.
      await new Promise(setImmediate);
    }
    for (const pool of new Set(this.#checked.reported().map(poolOf)))
      for (const name of this.#pools.get(pool)?.superseded() ?? [])
        this.#checked.stopReporting(name);
    this.keepsVersions = (await this.#store.keepsVersions?.()) ?? false;
  }

  /** [BKP-20] Repairs damaged and lost objects from the operator's backup folder, and brings the index up to date. */
  async #repairDamaged(): Promise<void> {
    await this.#sweeps.settled();
    for (const [pool, names] of Map.groupBy(this.#checked.unlisted(ROOT), poolOf))
      await this.#queues.run(pool, async () => {
        try {
          for (const name of names) {
            // A damaged object with a tombstone is deleted here. The comparison between mailboxes would miss it,
            // because a standby leaves damaged objects out of its listing.
            if (await this.#options.isErased?.(name)) await this.#checked.remove(name);
            const data = await this.#checked.mend(name);
            if (data) this.journal?.listener?.changed(name, data);
          }
        } finally {
          if (this.#isLoaded) await this.#load(pool);
        }
      });
  }

  #findLosses(pool: string): Promise<void> {
    return this.#queues.run(pool, async () => {
      if (!this.#isLoaded) return;
      const listed = new Set(await Array.fromAsync(this.#store.list(`${ROOT}${pool}/`)));
      if (
        this.#pools
          .get(pool)
          ?.names()
          .some((name) => !listed.has(name))
      )
        await this.#load(pool);
    });
  }

  /**
   * [BKP-20] Handles an object that is in the operator's backup folder but not in the store. Unless it was erased on
   * purpose, it is marked as lost, which starts its repair.
   */
  async #restoreFromCopy(name: string): Promise<'erased' | undefined> {
    if (await this.#options.isErased?.(name)) return 'erased';
    // Only the active mailbox tracks the loss. A standby gets the object from the active mailbox.
    if (this.#isLoaded && !this.#options.mirror?.isErasing(name)) this.#checked.trackLoss(name);
    return undefined;
  }

  /** Reads the index of one pool, or of all pools. Resolves with the number of objects whose names are not recognised. */
  async #load(only?: string): Promise<number> {
    const found = new Map(only ? [[only, new PoolBackup(this.#deps, only)]] : []);
    const [prefix, listed] = [only ? `${ROOT}${only}/` : ROOT, new Set<string>()];
    let unknown = 0;
    const add = (name: string, isDamaged: boolean) => {
      const object = parseName(name);
      unknown += Number(object === undefined);
      if (object === undefined) return;
      const backup = found.get(object.pool) ?? new PoolBackup(this.#deps, object.pool);
      found.set(object.pool, backup);
      backup.found(object, isDamaged);
    };
    try {
      const unlisted = new Set(this.#checked.unlisted(prefix));
      for await (const name of this.#store.list(prefix)) {
        if (this.#isPaused) throw new Refusal('noStore');
        if (only) listed.add(name);
        if (unlisted.delete(name)) this.#checked.trackPresence(name);
        add(name, this.#checked.isUnlisted(name));
      }
      for (const name of unlisted) add(name, true);
      // An object that has vanished from the store stays in the index, marked as damaged. It can then be restored from
      // another copy of the backup, and deleting the object still deletes it from that copy.
      for (const name of this.#pools.get(only ?? '')?.names() ?? [])
        if (!listed.has(name) && !unlisted.has(name) && !(await this.#options.isErased?.(name))) {
          this.#checked.trackLoss(name);
          add(name, true);
        }
      const queue = new ConcurrencyLimit(POOLS_LOADED_AT_ONCE);
      const loads = [...found.values()].map((backup) => queue.run(() => backup.load()));
      await Promise.allSettled(loads);
      await Promise.all(loads);
    } catch (error) {
      for (const backup of found.values()) backup.unload();
      throw error;
    }
    for (const [pool, backup] of found) {
      this.#pools.get(pool)?.unload();
      this.#pools.set(pool, backup);
    }
    return unknown;
  }

  /**
   * Reads an item's data. If its object is missing, others may be too, so the pool's index is rebuilt from the store.
   * Devices upload a lost item again only once the index stops listing it.
   */
  async #dataOf(pool: string, item: Item): Promise<readonly Uint8Array[]> {
    const backup = this.#backupOf(pool);
    const data = await this.#trackStoreFailure('read', backup.dataOf(item));
    if (data === 'missing' && !this.#poolsToReload.has(pool) && this.#pools.get(pool) === backup) {
      this.#poolsToReload.add(pool);
      await this.reload(pool).finally(() => this.#poolsToReload.delete(pool));
    }
    return typeof data === 'string' ? [] : [data];
  }

  #backupOf(pool: string): PoolBackup {
    if (!this.#isLoaded) throw new Refusal('noStore');
    return this.#pools.get(pool) ?? new PoolBackup(this.#deps, pool);
  }

  /** Turns a failure of the store into a refusal, and logs only the first of consecutive failures. */
  async #trackStoreFailure<T>(kind: 'sweep' | 'read' | 'write', work: Promise<T>): Promise<T> {
    try {
      const result = await work;
      this.#failing.delete(kind);
      return result;
    } catch (err) {
      if (err instanceof Refusal) throw err;
      if (!this.#failing.has(kind) && !this.#isPaused)
        this.#options.log.warn({ cause: withoutNames(err), kind }, 'the store of backups fails');
      this.#failing.add(kind);
      throw new Refusal(kind === 'write' && shortageOf(err) ? 'full' : 'noStore');
    }
  }
}

function poolOf(name: string): string {
  return parseName(name)?.pool ?? '';
}
