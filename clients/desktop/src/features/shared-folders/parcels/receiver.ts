// [FOLD-19] Takes the parcels for one folder: stores their batches, lends their content to downloads, and confirms them.

import {
  acceptedChanges,
  decoded,
  isWriter,
  type Parcel,
  type ParcelContent,
} from '@rockpool/client-core/folders';
import type { FolderChange } from '@rockpool/protocol/live';
import type { ReplacedBatch } from '../batches.ts';
import { PARCELS, VERSIONS_MAX } from '../limits.ts';
import { keepOutranked } from './outranked.ts';
import type { ParcelsDeps } from './sender.ts';

interface Taking {
  /** Set once this device has all its batches. */
  files?: readonly FolderChange[] | undefined;
  content?: ParcelContent | undefined;
}

export class ParcelReceiver {
  readonly #deps: ParcelsDeps;
  readonly #taking = new Map<Parcel, Taking>();

  constructor(deps: ParcelsDeps) {
    this.#deps = deps;
  }

  /** The parcels with changes that the index lacks. One that the mailbox has dropped counts while its sender may still return. */
  awaited(): readonly Parcel[] {
    const { folder, mail, topic } = this.#deps;
    const { batches } = folder.context.ledger;
    const mayCome = (it: Parcel) =>
      !mail.parcels.isOld(it) || topic.device(topic.describe(it.device).id) !== undefined;
    const isHere = (it: Parcel) =>
      this.#taking.get(it)?.files || it.batches.every((id) => batches.has(id));
    return this.#forThisCopy().filter((it) => !isHere(it) && mayCome(it));
  }

  async receive(): Promise<void> {
    const { folder, mail } = this.#deps;
    const parcels = this.#forThisCopy();
    for (const [parcel, { content }] of this.#taking) {
      if (parcels.includes(parcel)) continue;
      this.#taking.delete(parcel);
      if (content) folder.context.parcels.delete(content);
      await mail.parcels.discard(parcel);
    }
    const fresh = parcels.filter((it) => !this.#taking.has(it));
    const replaced = fresh.length > 0 ? await folder.context.ledger.batches.replaced() : new Map();
    for (const it of fresh) this.#taking.set(it, { files: this.#storedFiles(it, replaced) });
    for (const [parcel, taking] of this.#taking) await this.#take(parcel, taking);
  }

  #forThisCopy(): readonly Parcel[] {
    const { folder, mail, topic } = this.#deps;
    const { id, writer: copy, definition } = folder.settings;
    const senders = new Set(this.#deps.computers().map(({ device }) => device));
    return mail.parcels.all(id).filter((parcel) => {
      const [{ to, device, size }, receipts] = [parcel, mail.parcels.receiptsOf(parcel)];
      const sender = topic.describe(device);
      if (sender.isRemoved && !mail.parcels.isBeforeEnd(parcel)) return false;
      if (to === undefined) return receipts.size === 0 && isWriter(topic, definition, device);
      const isPossible = senders.has(sender.id) && size <= PARCELS.bytesMax;
      return isPossible && to.includes(copy) && !receipts.has(copy);
    });
  }

  async #take(parcel: Parcel, taking: Taking): Promise<void> {
    const { folder, mail } = this.#deps;
    const { context, puller } = folder;
    // A connected computer may be sending the same files.
    if (taking.files && puller.isBusy) return;
    if (taking.files && parcel.to === undefined) await keepOutranked(folder, taking.files);
    if (taking.files && !this.#needs(parcel, taking)) return this.#confirm(parcel, taking.files);
    if (taking.content === undefined) {
      taking.content = await mail.parcels.open(parcel);
      if (taking.content === undefined) return;
      context.parcels.add(taking.content);
      puller.retry('unavailable');
      context.wake();
    }
    taking.files ??= await this.#store(parcel, taking.content);
  }

  /** Undefined unless this device has had all batches of the parcel. */
  #storedFiles(parcel: Parcel, replaced: ReadonlyMap<string, ReplacedBatch>): Taking['files'] {
    const { batches } = this.#deps.folder.context.ledger;
    const found = parcel.batches.flatMap((id) => batches.get(id) ?? replaced.get(id)?.bytes ?? []);
    if (found.length < parcel.batches.length) return undefined;
    return found.flatMap((bytes) => decoded(bytes).changes).filter(({ kind }) => kind === 'file');
  }

  /** Undefined if a batch may count later. */
  async #store(parcel: Parcel, content: ParcelContent): Promise<Taking['files']> {
    const { folder, topic, mail, onNewer } = this.#deps;
    const { device, timeMs } = parcel;
    const { ledger, clock, wake } = folder.context;
    const { settings } = folder;
    // [FOLD-21] The file was fixed while its sender was a member, so this device can vouch for it.
    const isVouchedFor = parcel.to === undefined && mail.parcels.isBeforeEnd(parcel);
    const sender = isVouchedFor ? topic.self : device;
    const read = await Promise.all(
      content.batches.map((bytes) => acceptedChanges(topic, settings, sender, bytes)),
    );
    if (read.includes('newer')) onNewer();
    if (read.some((it) => typeof it === 'string') || ledger.index.size >= VERSIONS_MAX)
      return undefined;
    const nowMs = Math.floor(clock.nowMs());
    // [FOLD-14] Times count only from writers.
    const madeMs = isWriter(topic, settings.definition, device) ? Math.min(nowMs, timeMs) : nowMs;
    wake();
    return content.batches.flatMap((bytes, at) => {
      const changes = read[at];
      if (typeof changes !== 'object') return [];
      ledger.addBatch(bytes, changes, { madeMs });
      return changes.filter(({ kind }) => kind === 'file');
    });
  }

  /** Whether the parcel may have content that this device still needs. Of a guest's files it may have the only copy. */
  #needs({ to }: Parcel, { files = [], content }: Taking): boolean {
    const { context, puller } = this.#deps.folder;
    const { ledger } = context;
    const hashes = new Set(content?.files.keys() ?? files.map(({ data }) => data));
    const isWaiting = ([path, reason]: readonly [string, string]) =>
      reason !== 'unsupported' && hashes.has(ledger.index.target(path)?.data ?? '');
    if (puller.isBusy || [...puller.problems].some(isWaiting)) return true;
    const lacked = new Set([...hashes].filter((hash) => !ledger.has(hash)));
    if (to !== undefined || lacked.size === 0) return false;
    const isLacked = (path: string) =>
      ledger.index.versions(path).some((it) => lacked.has(it.data));
    return files.some(({ path }) => isLacked(path)) || [...ledger.index.paths()].some(isLacked);
  }

  async #confirm(parcel: Parcel, files: readonly FolderChange[]): Promise<void> {
    const { folder, mail } = this.#deps;
    const { ledger, save, mayWrite } = folder.context;
    // A computer that only reads makes no conflict copy if another file takes the name.
    if (parcel.to === undefined && !mayWrite()) return;
    const misses = files.some(({ path }) => folder.puller.problems.get(path) === 'unavailable');
    // The guest may be gone before the other computers are on.
    for (const id of parcel.to ? [] : parcel.batches)
      if (ledger.batches.has(id)) ledger.owed.add(id);
    await folder.enqueue(save);
    await mail.parcels.confirm(parcel, folder.settings.writer, {
      ...ledger.lacked,
      misses: misses ? 1 : 0,
    });
  }
}
