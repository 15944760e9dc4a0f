// [FOLD-18] Tracks, sends and downloads the bundles of one pool. Each bundle is a file of the pool without a timeline
// entry, so connections and the mailbox carry it like any other file.

import { type Bytes, sha256Bytes, toHex } from '@rockpool/protocol';
import { MAILBOX_ITEM_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import { logOf } from '../../base/log.ts';
import { fileId } from '../../blocks/files/shared-file.ts';
import { FREE_BYTES_RESERVED } from '../../blocks/limits.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { deviceOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { RecordReader } from '../../records/readers.ts';
import type { PoolView } from '../../view/pool.ts';
import { type BundleContent, packBundle, unpackBundle } from './bundle-file.ts';
import { bytesOf } from './file-chunks.ts';
import type { FolderRecords } from './folder-records.ts';
import { BUNDLE_LIFE_SHARE, FOR_ON_DEMAND_DEVICES } from './limits.ts';

const DAY_MS = 86_400_000;

export interface Receipt {
  /** `files` and `bytes` count the folder's content that the computer still lacked when it wrote the receipt. */
  readonly files: number;
  readonly bytes: number;
  /** The value is 1 if the computer needs a file whose change is in the bundle, but whose content is not. */
  readonly misses: 0 | 1;
}

export interface Bundle {
  /** The id that the bundle's record would have as a timeline entry. */
  readonly id: string;
  readonly recordId: Bytes;
  /** `folder`, `device` and `batches` are ids in hex. */
  readonly folder: string;
  readonly device: string;
  readonly batches: readonly string[];
  readonly root: Bytes;
  readonly size: number;
  readonly timeMs: number;
  /**
   * The recipients, as the numbers that identify the computers' copies of the folder. The list is empty in a bundle for
   * on-demand devices, such as browsers. It is undefined in a bundle from one, which any computer may apply.
   */
  readonly to: readonly number[] | undefined;
  /**
   * This is true if the bundle omits content that its recipients probably have already, such as that of renamed files.
   */
  readonly isThin: boolean;
  /** Keeps every receipt that a device has written for the bundle. `receiptsOf` returns only the valid receipts. */
  readonly claims: Map<string, Receipt & { readonly device: string; readonly copy: number }>;
}

export class Bundles implements RecordReader {
  readonly #openPool: OpenPool;
  readonly #records: FolderRecords;
  readonly #changed: () => void;
  isOnDemandDevice = false;
  /** [FOLD-26] Returns whether the backup delivers the changes in an on-demand device's bundle to the computers. */
  isCovered: (bundle: Bundle) => boolean = () => false;
  /** The map's keys are record ids in hex. A bundle is added to `#ready` once its stored receipts have been read. */
  readonly #known = new Map<string, Bundle>();
  readonly #ready = new Set<Bundle>();

  constructor(openPool: OpenPool, records: FolderRecords, changed: () => void) {
    this.#openPool = openPool;
    this.#records = records;
    this.#changed = changed;
  }

  get isRead(): boolean {
    return this.#openPool.isRead && this.#ready.size === this.#known.size;
  }

  /** Returns the bundles of `folder`, or of all folders if it is omitted, oldest first. */
  all(folder?: string): readonly Bundle[] {
    const found = [...this.#ready].filter((it) => folder === undefined || it.folder === folder);
    return found.sort((a, b) => a.timeMs - b.timeMs);
  }

  /** [FOLD-22] Returns the bundles that computers have uploaded for devices such as browsers, newest first. */
  forOnDemandDevices(folder: string): readonly Bundle[] {
    const found = this.all(folder).filter(({ to }) => to?.length === 0);
    const senders = found.length > 0 ? this.#records.computersOf(folder) : [];
    const isFromComputer = ({ device }: Bundle) =>
      senders.some((it) => it.device === this.#openPool.members.newestId(device));
    return found
      .filter((it) => isFromComputer(it) && it.size <= FOR_ON_DEMAND_DEVICES.bytesMax)
      .reverse();
  }

  isOwn({ device, to, root, size }: Bundle): boolean {
    const { members, deviceId, authors, userId, deps } = this.#openPool;
    if (members.newestId(device) === deviceId) return true;
    // The bundle may be from this device's former id, which cannot be linked to its new one after a sign-in months
    // later. Having the file proves that, because an on-demand device never downloads the bundles of another one.
    const mayBeOwn = this.isOnDemandDevice && to === undefined && authors.userOf(device) === userId;
    return mayBeOwn && deps.swarm.file(fileId(root, size))?.complete === true;
  }

  /**
   * Returns the valid receipts, by the number of the folder copy that has applied the bundle. A receipt must come from
   * the computer that has this copy. For a bundle from an on-demand device, that copy must also be writable.
   */
  receiptsOf({ folder, to, claims }: Bundle): ReadonlyMap<number, Receipt> {
    const computers = claims.size === 0 ? [] : this.#records.computersOf(folder);
    const counted = [...claims.values()].filter(({ device, copy }) => {
      const id = this.#openPool.members.newestId(device);
      return computers.some((it) => it.device === id && it.number === copy && (to || it.writes));
    });
    return new Map(counted.map((it) => [it.copy, it]));
  }

  /** Returns the bundles that this on-demand device has sent and that no computer has confirmed yet. */
  untaken(folder?: string): readonly Bundle[] {
    return this.all(folder).filter((it) => this.isOwn(it) && this.receiptsOf(it).size === 0);
  }

  /** [POOL-15] Returns whether the sender is out of the pool, and its log was ended after the bundle's record. */
  isBeforeEnd({ id }: Bundle): boolean {
    const [log, seq] = positionOfEntry(id);
    const { chainEnds, logs } = this.#openPool;
    return seq < (chainEnds.endOf(log)?.count ?? 0) && !logs.isUnconfirmed([log, seq]);
  }

  /**
   * Returns whether a member who gets no history has joined since the bundle was sent. Such a member has no key for the
   * bundle.
   */
  isHiddenFromSomebody({ timeMs }: Bundle): boolean {
    const { members, keeping } = this.#openPool;
    return [...members.all().keys()].some((user) => timeMs < (keeping.hiddenBeforeMs(user) ?? 0));
  }

  /** Returns whether `open` has started the bundle's download. No download starts while the device lacks space. */
  isRequested({ id }: Bundle): boolean {
    return this.#openPool.files.ofEntry(id) !== undefined;
  }

  /** Returns whether the bundle is so old that the mailbox will soon delete it. */
  isOld({ timeMs }: Bundle, lifeShare = BUNDLE_LIFE_SHARE): boolean {
    const { rules, deps } = this.#openPool;
    const lifeMs = Math.min(MAILBOX_ITEM_LIFE_MAX_MS, rules.current.keptDays * DAY_MS || Infinity);
    return deps.session.nowMs() > timeMs + lifeMs * lifeShare;
  }

  add(record: StoredRecord): void {
    if (record.header.kind === 'parcelTaken') this.#addReceipt(record);
    const body = record.header.kind === 'parcel' ? secondBodyOf(record) : undefined;
    if (body?.kind !== 'parcel' || this.#known.has(toHex(record.id))) return;
    const { logKey, header } = record;
    const bundle: Bundle = {
      ...{ id: entryId(logKey, header.seq), recordId: record.id, device: deviceOf(logKey) },
      ...{ folder: toHex(body.folder), batches: body.batches.map(toHex), to: body.to },
      ...{
        root: body.root,
        size: body.size,
        timeMs: header.ms,
        isThin: body.thin === 1,
        claims: new Map(),
      },
    };
    this.#known.set(toHex(record.id), bundle);
    if (this.isOwn(bundle)) this.#offer(bundle);
    const read = async () => {
      for (const note of await this.#openPool.logs.messages.relationsTo(record.id))
        this.#addReceipt(note);
      if (this.#known.get(toHex(record.id)) === bundle) this.#ready.add(bundle);
      this.#changed();
    };
    read().catch(this.#openPool.onReadFailed);
  }

  remove(record: StoredRecord): void {
    const body = record.header.kind === 'parcel' ? secondBodyOf(record) : undefined;
    if (body?.kind !== 'parcel') return;
    this.#forget(toHex(record.id));
    if (!this.#openPool.logs.isDeleted(record)) return;
    // All entries are loaded first, because a bundle that has not been read yet may have the same file.
    const deleting = this.#openPool.allEntries().then(() => this.#deleteFile(body));
    logOf(this.#openPool.deps.platform, 'folders').spawn(deleting, 'A parcel was not deleted.');
  }

  cut(logKey: string, length: number): void {
    for (const [key, { id }] of this.#known) {
      const [log, seq] = positionOfEntry(id);
      if (log === logKey && seq >= length) this.#forget(key);
    }
  }

  /** Resolves once the bundle and its record are durable. */
  async send(
    folder: string,
    content: BundleContent,
    address?: { readonly to: readonly number[]; readonly thin?: 1 },
  ): Promise<void> {
    const { deps, id: pool } = this.#openPool;
    const file = await deps.swarm.importFile(packBundle(content));
    const { root, size } = file;
    const batches = content.batches.map((batch) => sha256Bytes(batch));
    try {
      await deps.swarm.whileOffering(file.id, async () => {
        await deps.swarm.shareFile([pool], file);
        await deps.swarm.setKept(file.id, true);
        const body = { v: 1, folder: bytesOf(folder), root, size, batches } as const;
        await this.#openPool.writeSecond('parcel', { ...body, ...address });
      });
    } catch (cause) {
      await this.#deleteFile(file);
      throw cause;
    }
  }

  /**
   * Starts the bundle's download, and returns undefined until the download is complete. A bundle that cannot be decoded
   * is treated as empty.
   */
  async open(bundle: Bundle): Promise<BundleContent | undefined> {
    const { files, deps } = this.#openPool;
    const { size } = bundle;
    const id = fileId(bundle.root, size);
    if (files.ofEntry(bundle.id) === undefined) {
      // [FILE-8] This download is automatic, so it must leave FREE_BYTES_RESERVED of the disk free.
      if (((await deps.platform.blobs.freeBytes()) ?? Infinity) < size + FREE_BYTES_RESERVED)
        return undefined;
      this.#offer(bundle);
      await files.fetch(bundle.id);
      // The bundle is pinned in the cache until it has been applied. One for on-demand devices is not, because nothing
      // would unpin it: they only read from it, and its sender may never withdraw it.
      if (bundle.to?.length !== 0) await deps.swarm.setKept(id, true);
    } else if (deps.swarm.transferFacts(id)?.state === 'failed') await files.fetch(bundle.id);
    if (!files.hasCome(bundle.id)) return undefined;
    const read = (offset: number, length: number) => deps.swarm.read(id, offset, length);
    const empty = { batches: [], files: new Map(), get: async () => undefined };
    try {
      return (await unpackBundle({ size, read })) ?? empty;
    } catch (cause) {
      if (files.hasCome(bundle.id)) throw cause;
      // A bundle is withdrawn once the backup or a computer has it, which may happen during this read.
      return undefined;
    }
  }

  /** Returns whether the bundle's sender is online or the mailbox has the bundle. */
  canCome({ id, device }: Bundle): boolean {
    return !this.isAway(device) || this.#openPool.view().mailbox?.listed?.includes(id) === true;
  }

  /**
   * Returns whether the mailbox has the record and the file of a bundle from this device. A bundle for on-demand
   * devices needs only its file there, because devices that were online got the record directly.
   */
  isUploaded({ id, to }: Bundle, { mailbox }: PoolView = this.#openPool.view()): boolean {
    const [log, seq] = positionOfEntry(id);
    const hasRecord =
      mailbox?.uploaded[log]?.some(([from, to]) => from <= seq && seq < to) === true;
    return (hasRecord || to?.length === 0) && mailbox?.files[id]?.state === 'left';
  }

  isAway(device: string): boolean {
    const { deps, id, members } = this.#openPool;
    return ['offline', 'unreachable'].includes(deps.mesh.path(id, members.newestId(device)).path);
  }

  /** Writes the receipt, and deletes this device's copy of the bundle. */
  async confirm(bundle: Bundle, copy: number, receipt: Receipt): Promise<void> {
    await this.#openPool.writeSecond('parcelTaken', {
      v: 1,
      of: bundle.recordId,
      copy,
      ...receipt,
    });
    await this.discard(bundle);
  }

  /** Deletes this device's copy of another device's bundle. */
  async discard(bundle: Bundle): Promise<void> {
    this.#openPool.files.remove(bundle.id);
    await this.#deleteFile(bundle);
  }

  /** Deletes a bundle that this device sent from all devices and from the mailbox. */
  withdraw({ id }: Bundle): Promise<void> {
    return this.#openPool.retract(id);
  }

  #offer(bundle: Bundle): void {
    const { files, authors, people, userId } = this.#openPool;
    const { id, root, size, timeMs, device: deviceId } = bundle;
    const user = authors.userOf(deviceId) ?? '';
    const entry = { id, deviceId, timeMs, mine: user === userId, author: people.person(user) };
    files.addUnshown({ ...entry, recipients: () => this.#recipientsOf(bundle) }, { root, size });
  }

  #recipientsOf(bundle: Bundle): readonly string[] | 'anybody' {
    const { folder, to } = bundle;
    if (to?.length === 0) return 'anybody';
    const [computers, receipts] = [this.#records.computersOf(folder), this.receiptsOf(bundle)];
    // An on-demand device's bundle is addressed to all computers with write access, because the one that happens to be
    // online may not want the file in it.
    const waiting = computers.filter(({ number, writes }) =>
      to ? to.includes(number) && !receipts.has(number) : writes && receipts.size === 0,
    );
    return this.isCovered(bundle) ? [] : waiting.map(({ device }) => device);
  }

  #addReceipt(record: StoredRecord): void {
    const body = secondBodyOf(record);
    if (body?.kind !== 'parcelTaken') return;
    const [bundle, device] = [this.#known.get(toHex(body.of)), deviceOf(record.logKey)];
    const key = `${device} ${body.copy}`;
    if (bundle === undefined || bundle.claims.has(key)) return;
    bundle.claims.set(key, { ...body, device });
    this.#changed();
  }

  #forget(key: string): void {
    const bundle = this.#known.get(key);
    if (bundle === undefined) return;
    this.#known.delete(key);
    this.#ready.delete(bundle);
    this.#openPool.files.remove(bundle.id);
    this.#changed();
  }

  #deleteFile({ root, size }: Pick<Bundle, 'root' | 'size'>): Promise<void> {
    return this.#openPool.files.withdraw(fileId(root, size), undefined);
  }
}
