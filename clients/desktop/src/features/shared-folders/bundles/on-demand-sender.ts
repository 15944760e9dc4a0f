// [FOLD-22] Uploads a folder's file list and its newest small files to the mailbox, so that on-demand devices can read
// them while all of the folder's computers are offline.

import {
  type Bundle,
  FOR_ON_DEMAND_DEVICES,
  type FolderBackup,
  type FolderIndex,
} from '@rockpool/client-core/folders';
import { BundlePace } from './bundle-pace.ts';
import { contentOf, pack } from './packing.ts';
import type { BundlesDeps } from './sender.ts';

/** This estimate covers the bytes that a small file adds to a bundle beyond its content. */
const FILE_OVERHEAD_BYTES = 600;

export class OnDemandBundleSender {
  readonly pace: BundlePace;
  readonly #deps: BundlesDeps;
  readonly #backup: FolderBackup;
  /** The set has this device's bundles whose current batches must be sent again in a new bundle. */
  readonly #retired = new WeakSet<Bundle>();

  constructor(deps: BundlesDeps, backup: FolderBackup) {
    this.#deps = deps;
    this.#backup = backup;
    this.pace = new BundlePace(deps.folder, FOR_ON_DEMAND_DEVICES.pauseMs);
  }

  /** Returns true if a bundle is due or is still being uploaded to the mailbox. */
  get isSending(): boolean {
    const { folder, mail } = this.#deps;
    const { obstacle, files } = mail.mailbox();
    if (obstacle !== undefined || mail.fileBytesMax() === undefined) return false;
    const isOnItsWay = (it: Bundle) =>
      !this.#retired.has(it) && !this.#isUploaded(it) && files[it.id]?.state !== 'noRoom';
    return (
      this.pace.isWaiting || mail.bundles.forOnDemandDevices(folder.settings.id).some(isOnItsWay)
    );
  }

  async send(): Promise<void> {
    const { folder, mail } = this.#deps;
    const { bundles } = mail;
    const bytesMax = mail.fileBytesMax();
    const isWanted =
      bytesMax !== undefined && !this.#backup.isOn && mail.onDemandDevices().length > 0;
    const current = new Set(isWanted ? this.#listed(bytesMax || Infinity) : []);
    const all = bundles.forOnDemandDevices(folder.settings.id);
    const own = all.filter((it) => bundles.isOwn(it));
    const isUseless = ({ batches }: Bundle) => !batches.some((id) => current.has(id));
    this.#retire(own, isUseless);
    const usable = all.filter((it) =>
      own.includes(it) ? !this.#retired.has(it) : !this.#isOutdated(it) && bundles.canCome(it),
    );
    const uploaded = new Set(usable.flatMap(({ batches }) => batches));
    // A `bytesMax` of 0 means that the mailbox is nearly full or has not answered yet.
    const due = bytesMax ? this.#ownShareOf([...current.difference(uploaded)].reverse()) : [];
    if (due.length === 0) this.pace.onNothingDue();
    else if (bytesMax && this.pace.isTime()) return this.#upload(due, bytesMax);
    // Retired bundles stay until their replacements are in the mailbox, because an old file list is better for
    // on-demand devices than no list.
    const isAwaited = (this.#backup.state()?.files ?? 0) > 0 && !isWanted;
    const isReplaced =
      !isAwaited && bytesMax !== 0 && due.length === 0 && usable.every(this.#isUploaded);
    const isMuch =
      bytesOf(own) >= 2 * FOR_ON_DEMAND_DEVICES.bytesMax ||
      own.length >= 2 * FOR_ON_DEMAND_DEVICES.countMax;
    const mayGo = (it: Bundle) => isReplaced || isMuch || (bytesMax === 0 && isUseless(it));
    const gone = own.filter((it) => this.#retired.has(it) && mayGo(it));
    await Promise.all(gone.map((it) => bundles.withdraw(it)));
  }

  readonly #isUploaded = (bundle: Bundle) => {
    const { bundles } = this.#deps.mail;
    return !bundles.isOwn(bundle) || bundles.isUploaded(bundle);
  };

  #isOutdated(bundle: Bundle): boolean {
    const { bundles } = this.#deps.mail;
    return (
      bundles.isOld(bundle, FOR_ON_DEMAND_DEVICES.lifeShare) || bundles.isHiddenFromSomebody(bundle)
    );
  }

  /** Returns the ids of the stored batches, oldest first, or no ids if the batches are too large in total. */
  #listed(bytesMax: number): readonly string[] {
    const { batches } = this.#deps.folder.context.ledger;
    const { ids } = batches.list(0, Infinity);
    const bytes = ids.reduce((sum, id) => sum + (batches.summaryOf(id)?.size ?? 0), 0);
    return bytes <= Math.min(bytesMax, FOR_ON_DEMAND_DEVICES.listBytes) ? ids : [];
  }

  #retire(own: readonly Bundle[], isUseless: (bundle: Bundle) => boolean): void {
    const used = own.filter((it) => !this.#retired.has(it));
    const isFull =
      used.length >= FOR_ON_DEMAND_DEVICES.countMax ||
      bytesOf(used) >= FOR_ON_DEMAND_DEVICES.bytesMax;
    for (const it of used)
      if (isFull || isUseless(it) || this.#isOutdated(it)) this.#retired.add(it);
  }

  /**
   * Returns the batches that this computer should send. A batch is sent by its author if the author is an online
   * computer, and otherwise by the online computer with the lowest number.
   */
  #ownShareOf(ids: readonly string[]): readonly string[] {
    const { folder, mail, topic, computers } = this.#deps;
    const on = computers().filter(
      (it) => it.device === topic.self || !mail.bundles.isAway(it.device),
    );
    const [first] = on.toSorted((a, b) => b.writes - a.writes || a.number - b.number);
    return ids.filter((id) => {
      const author = topic.describe(folder.context.ledger.batches.authorOf(id) ?? '').id;
      return (on.find(({ device }) => device === author) ?? first)?.device === topic.self;
    });
  }

  async #upload(ids: readonly string[], bytesMax: number): Promise<void> {
    const { folder, mail } = this.#deps;
    const { ledger, stop, wake } = folder.context;
    const chosen = newestContent(
      ledger.index,
      Math.min(bytesMax, FOR_ON_DEMAND_DEVICES.contentBytes),
    );
    const had = { has: (hash: string) => !chosen.has(hash) };
    const packed = await pack(ledger, { ids, stop, had, bytesMax, freeBytesFor: () => bytesMax });
    this.pace.onSending(packed.batches.length > 0 && packed.batches.length < ids.length);
    if (packed.batches.length === 0) return;
    await mail.bundles.send(folder.settings.id, contentOf(folder.context, packed), { to: [] });
    wake();
  }
}

function bytesOf(bundles: readonly Bundle[]): number {
  return bundles.reduce((sum, { size }) => sum + size, 0);
}

/**
 * Returns the hashes of the newest small files that fit into `bytesMax`. The same content counts once for each of its
 * paths, because each path may be sent in a different bundle.
 */
function newestContent(index: FolderIndex, bytesMax: number): ReadonlySet<string> {
  const small = [...index.paths()]
    .flatMap((path) => index.versions(path))
    .filter(({ kind, size }) => kind === 'file' && size <= FOR_ON_DEMAND_DEVICES.fileBytes)
    .sort((a, b) => b.modifiedMs - a.modifiedMs);
  const chosen = new Set<string>();
  let freeBytes = bytesMax;
  for (const [hash, files] of Map.groupBy(small, ({ data }) => data)) {
    const bytes = files.reduce((sum, { size }) => sum + size + FILE_OVERHEAD_BYTES, 0);
    if (bytes > freeBytes) continue;
    chosen.add(hash);
    freeBytes -= bytes;
  }
  return chosen;
}
