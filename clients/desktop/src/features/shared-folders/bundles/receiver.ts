// [FOLD-19] Receives the bundles for one folder: stores their batches, makes their content available to downloads, and
// confirms each bundle.

import {
  acceptedChanges,
  type Bundle,
  type BundleContent,
  decodeStoredBatch,
  isWriter,
} from '@rockpool/client-core/folders';
import type { FolderChange } from '@rockpool/protocol/live';
import type { ReplacedBatch } from '../batches.ts';
import { BUNDLES, VERSIONS_MAX } from '../limits.ts';
import { keepOutranked } from './outranked.ts';
import type { BundlesDeps } from './sender.ts';

interface Download {
  /** `files` is set once this device has all batches of the bundle. */
  files?: readonly FolderChange[] | undefined;
  content?: BundleContent | undefined;
}

export class BundleReceiver {
  readonly #deps: BundlesDeps;
  readonly #download = new Map<Bundle, Download>();

  constructor(deps: BundlesDeps) {
    this.#deps = deps;
  }

  /**
   * Returns the bundles with changes that the index lacks. A bundle that the mailbox has dropped still counts while its
   * sender may return.
   */
  awaited(): readonly Bundle[] {
    const { folder, mail, topic } = this.#deps;
    const { batches } = folder.context.ledger;
    const mayCome = (it: Bundle) =>
      !mail.bundles.isOld(it) || topic.device(topic.describe(it.device).id) !== undefined;
    const isHere = (it: Bundle) =>
      this.#download.get(it)?.files || it.batches.every((id) => batches.has(id));
    return this.#forThisCopy().filter((it) => !isHere(it) && mayCome(it));
  }

  async receive(): Promise<void> {
    const { folder, mail } = this.#deps;
    const bundles = this.#forThisCopy();
    for (const [bundle, { content }] of this.#download) {
      if (bundles.includes(bundle)) continue;
      this.#download.delete(bundle);
      if (content) folder.context.bundles.delete(content);
      await mail.bundles.discard(bundle);
    }
    const fresh = bundles.filter((it) => !this.#download.has(it));
    const replaced = fresh.length > 0 ? await folder.context.ledger.batches.replaced() : new Map();
    for (const it of fresh) this.#download.set(it, { files: this.#storedFiles(it, replaced) });
    for (const [bundle, download] of this.#download) await this.#fetchBundle(bundle, download);
  }

  #forThisCopy(): readonly Bundle[] {
    const { folder, mail, topic } = this.#deps;
    const { id, writer: copy, definition } = folder.settings;
    const senders = new Set(this.#deps.computers().map(({ device }) => device));
    return mail.bundles.all(id).filter((bundle) => {
      const [{ to, device, size }, receipts] = [bundle, mail.bundles.receiptsOf(bundle)];
      const sender = topic.describe(device);
      if (sender.isRemoved && !mail.bundles.isBeforeEnd(bundle)) return false;
      if (to === undefined) return receipts.size === 0 && isWriter(topic, definition, device);
      const isPossible = senders.has(sender.id) && size <= BUNDLES.bytesMax;
      return isPossible && to.includes(copy) && !receipts.has(copy);
    });
  }

  async #fetchBundle(bundle: Bundle, download: Download): Promise<void> {
    const { folder, mail } = this.#deps;
    const { context, puller } = folder;
    // The bundle waits while the puller is busy, because a connected computer may be sending the same files.
    if (download.files && puller.isBusy) return;
    if (download.files && bundle.to === undefined) await keepOutranked(folder, download.files);
    if (download.files && !this.#needs(bundle, download))
      return this.#confirm(bundle, download.files);
    if (download.content === undefined) {
      download.content = await mail.bundles.open(bundle);
      if (download.content === undefined) return;
      context.bundles.add(download.content);
      puller.retry('unavailable');
      context.wake();
    }
    download.files ??= await this.#store(bundle, download.content);
  }

  /** Returns the file changes of the bundle's batches, or undefined if this device has not received all of those batches. */
  #storedFiles(bundle: Bundle, replaced: ReadonlyMap<string, ReplacedBatch>): Download['files'] {
    const { batches } = this.#deps.folder.context.ledger;
    const found = bundle.batches.flatMap((id) => batches.get(id) ?? replaced.get(id)?.bytes ?? []);
    if (found.length < bundle.batches.length) return undefined;
    return found
      .flatMap((bytes) => decodeStoredBatch(bytes).changes)
      .filter(({ kind }) => kind === 'file');
  }

  /**
   * Stores the bundle's batches, and returns their file changes. Returns undefined if a batch cannot be accepted yet
   * but may be accepted later.
   */
  async #store(bundle: Bundle, content: BundleContent): Promise<Download['files']> {
    const { folder, topic, mail, onNewer } = this.#deps;
    const { device, timeMs } = bundle;
    const { ledger, clock, wake } = folder.context;
    const { settings } = folder;
    // [FOLD-21] The bundle's content was fixed while its sender was still a member, so this device can vouch for the
    // bundle.
    const isVouchedFor = bundle.to === undefined && mail.bundles.isBeforeEnd(bundle);
    const sender = isVouchedFor ? topic.self : device;
    const read = await Promise.all(
      content.batches.map((bytes) => acceptedChanges(topic, settings, sender, bytes)),
    );
    if (read.includes('newer')) onNewer();
    if (read.some((it) => typeof it === 'string') || ledger.index.size >= VERSIONS_MAX)
      return undefined;
    const nowMs = Math.floor(clock.nowMs());
    // [FOLD-14] The bundle's time is trusted only if the sender may write to the folder.
    const madeMs = isWriter(topic, settings.definition, device) ? Math.min(nowMs, timeMs) : nowMs;
    wake();
    return content.batches.flatMap((bytes, at) => {
      const changes = read[at];
      if (typeof changes !== 'object') return [];
      ledger.addBatch(bytes, changes, { madeMs });
      return changes.filter(({ kind }) => kind === 'file');
    });
  }

  /**
   * Returns true if the bundle may have content that this device still needs. A bundle from an on-demand device may
   * have the only copy of its files.
   */
  #needs({ to }: Bundle, { files = [], content }: Download): boolean {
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

  async #confirm(bundle: Bundle, files: readonly FolderChange[]): Promise<void> {
    const { folder, mail } = this.#deps;
    const { ledger, save, mayWrite } = folder.context;
    // A read-only computer does not confirm an on-demand device's bundle, because such a computer makes no conflict
    // copy if another file takes the name.
    if (bundle.to === undefined && !mayWrite()) return;
    const misses = files.some(({ path }) => folder.puller.problems.get(path) === 'unavailable');
    // This computer takes over the delivery of an on-demand device's batches, because that device may be gone before
    // the other computers come online.
    for (const id of bundle.to ? [] : bundle.batches)
      if (ledger.batches.has(id)) ledger.owed.add(id);
    await folder.enqueue(save);
    await mail.bundles.confirm(bundle, folder.settings.writer, {
      ...ledger.lacked,
      misses: misses ? 1 : 0,
    });
  }
}
