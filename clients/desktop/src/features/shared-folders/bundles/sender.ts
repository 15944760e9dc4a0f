// [FOLD-19] Sends one folder's changes in bundles to the folder's offline computers, and withdraws the bundles that are
// no longer needed.

import type {
  Bundle,
  Computer,
  FolderBackup,
  FolderMail,
  isWriter,
} from '@rockpool/client-core/folders';
import { BUNDLE_RECIPIENTS_MAX } from '@rockpool/protocol/limits';
import type { Folder } from '../folder.ts';
import type { UnsentReason } from '../folder-rows.ts';
import type { Following } from '../following.ts';
import { BUNDLES } from '../limits.ts';
import { BundlePace } from './bundle-pace.ts';
import { contentOf, movedContent, pack, tooLargeFiles } from './packing.ts';

export interface BundlesDeps {
  readonly folder: Folder;
  readonly mail: FolderMail;
  readonly topic: Parameters<typeof isWriter>[0] & { readonly self: string };
  /** Returns the folder's computers, including this computer. */
  computers(): readonly Computer[];
  followings(): readonly Following[];
  /** Called when a bundle has a batch that only a newer release can read. */
  onNewer(): void;
}

/**
 * Says how far a batch has come on its way to a computer, or why the batch is not sent. `left` means uploaded, and
 * `byBackup` means that the backup is about to have the batch.
 */
export type Delivery = 'left' | 'sending' | 'byBackup' | UnsentReason;

export class BundleSender {
  readonly pace: BundlePace;
  readonly #deps: BundlesDeps;
  readonly #backup: FolderBackup;
  /**
   * Describes the last attempt that found no space. `basis` identifies the attempt's inputs, and `revision` is the
   * revision of the owed batches at that time.
   */
  #withoutSpace: { readonly basis: string; readonly revision: number } | undefined;
  /** The set has this device's bundles whose batches must be sent again, merged into one bundle. */
  readonly #merged = new WeakSet<Bundle>();

  constructor(deps: BundlesDeps, backup: FolderBackup) {
    this.#deps = deps;
    this.#backup = backup;
    this.pace = new BundlePace(deps.folder, BUNDLES.pauseMs);
  }

  /** Returns true if the mailbox or the backup has every batch that this device owes to the computer. */
  hasUploadedAllFor(computer: Computer): boolean {
    const deliveries = this.#deliveriesTo(computer);
    return deliveries.size > 0 && deliveries.values().every((it) => it === 'left');
  }

  /** Maps each other computer's device id (hex) to the delivery status of the batches owed to that computer, by batch id. */
  deliveries(): ReadonlyMap<string, ReadonlyMap<string, Delivery>> {
    const copies = this.#deps.folder.context.ledger.owed.copies();
    const known = this.#others().filter(({ number }) => copies.includes(number));
    return new Map(known.map((it) => [it.device, this.#deliveriesTo(it)]));
  }

  /** Returns how many files of the batch are too large for any bundle. Returns 0 while the mailbox is off. */
  tooLargeFiles(id: string): number {
    const { folder, mail } = this.#deps;
    const bytesMax = largestBundle(mail.mailbox().limitBytes ?? Infinity);
    const count = tooLargeFiles(folder.context.ledger, id, bytesMax);
    return count > 0 && mail.fileBytesMax() !== undefined ? count : 0;
  }

  #deliveriesTo({ device, number }: Computer): ReadonlyMap<string, Delivery> {
    const { folder, mail } = this.#deps;
    const { owed } = folder.context.ledger;
    if (owed.to(number).size === 0) return new Map();
    const { obstacle, files } = mail.mailbox();
    const isByMail = mail.fileBytesMax() !== undefined && mail.bundles.isAway(device);
    const packed = isByMail ? (obstacle ?? 'sending') : 'needsComputer';
    // If the budget is used up, the computer must first download the bundles that are waiting for it.
    const isOverBudget = this.#withoutSpace?.revision === owed.revision;
    const unpacked = packed === 'sending' && isOverBudget ? 'needsComputer' : packed;
    const all = new Map<string, Delivery>([...owed.to(number)].map((id) => [id, unpacked]));
    for (const bundle of this.#addressedTo(number)) {
      const isUploaded = mail.bundles.isUploaded(bundle);
      const isRefused = isByMail && files[bundle.id]?.state === 'noRoom';
      for (const id of bundle.batches.filter((it) => all.has(it) && all.get(it) !== 'left'))
        all.set(id, isUploaded ? 'left' : isRefused ? 'noRoom' : packed);
    }
    for (const [id, it] of all)
      if (it === 'left' && this.tooLargeFiles(id) > 0) all.set(id, 'tooLarge');
    if (!this.#backup.isOn) return all;
    const [lacked, covers] = [this.#backup.lacked(), this.#backup.covers()];
    for (const [id, it] of all) {
      if (lacked?.has(id) === false) all.set(id, 'left');
      else if (it !== 'left' && covers(id)) all.set(id, 'byBackup');
    }
    return all;
  }

  /**
   * Updates which batches are owed to which computer. The method is synchronous, because a connection may close at any
   * moment.
   */
  takeStock(): void {
    const { ledger, wake } = this.#deps.folder.context;
    const [{ owed }, others] = [ledger, this.#others()];
    const [known, { revision }] = [owed.copies(), owed];
    for (const copy of known) if (!others.some(({ number }) => number === copy)) owed.end(copy);
    for (const computer of others) {
      const { number } = computer;
      if (!known.includes(number)) owed.begin(number, this.#initiallyOwedBatches(computer));
      if (this.#isInSync(computer)) owed.settle(number, owed.to(number));
      this.#readReceipts(computer);
    }
    if (owed.revision !== revision) wake();
  }

  async send(): Promise<void> {
    const { folder, mail } = this.#deps;
    const fileBytesMax = mail.fileBytesMax();
    this.#mergeIfMany();
    const unneeded = fileBytesMax === undefined ? this.#own() : this.#unneeded();
    await Promise.all(unneeded.map((it) => mail.bundles.withdraw(it)));
    const due = fileBytesMax ? this.#due() : new Map<Computer, readonly string[]>();
    if (due.size === 0) this.pace.onNothingDue();
    if (!fileBytesMax || due.size === 0 || !this.pace.isTime()) return;
    const budget = 2 * largestBundle(fileBytesMax);
    const freeBytes = this.#current().reduce((remaining, { size }) => remaining - size, budget);
    const [computers, { ledger, stop, wake }] = [[...due.keys()], folder.context];
    const to = computers.map(({ number }) => number);
    const { revision } = ledger.owed;
    const basis = [revision, freeBytes, fileBytesMax, ...to].join();
    if (basis === this.#withoutSpace?.basis) return;
    const madeMsOf = (id: string) => ledger.batches.madeMsOf(id);
    const ids = [...new Set([...due.values()].flat())].sort((a, b) => madeMsOf(b) - madeMsOf(a));
    const joinedMs = Math.max(...computers.map(({ ms }) => ms));
    const hadMs = Math.min(...computers.map((it) => this.#inStepMs(it)));
    const wasWrong = this.#own().some((it) =>
      to.some((copy) => this.#omittedNeededContent(it, copy)),
    );
    const had = await movedContent(ledger, ids, wasWrong ? 0 : hadMs, stop);
    const packed = await pack(ledger, {
      ...{ ids, stop, had, bytesMax: largestBundle(fileBytesMax) },
      // Batches from before a new computer joined may use only half of the budget, so that space remains for new
      // changes.
      freeBytesFor: (id) => (madeMsOf(id) < joinedMs ? freeBytes - budget / 2 : freeBytes),
    });
    this.#withoutSpace = packed.batches.length === 0 ? { basis, revision } : undefined;
    if (packed.batches.length === 0) return;
    this.pace.onSending(packed.batches.length < ids.length);
    await mail.bundles.send(folder.settings.id, contentOf(folder.context, packed), {
      to,
      ...(had.size > 0 && { thin: 1 }),
    });
    wake();
  }

  #others(): readonly Computer[] {
    return this.#deps.computers().filter(({ device }) => device !== this.#deps.topic.self);
  }

  #own(): readonly Bundle[] {
    const { folder, mail } = this.#deps;
    const forComputers = mail.bundles.all(folder.settings.id).filter(({ to }) => to?.length !== 0);
    return forComputers.filter((it) => mail.bundles.isOwn(it));
  }

  /**
   * Returns the batches that are owed to a newly seen computer. A computer that joined after this device is owed the
   * batches of all authors, because those authors may be gone.
   */
  #initiallyOwedBatches(computer: Computer): readonly string[] {
    const { folder, topic, computers } = this.#deps;
    const { batches } = folder.context.ledger;
    const isLater = computers().some((it) => it.device === topic.self && it.ms <= computer.ms);
    const isOwn = (id: string) => topic.describe(batches.authorOf(id) ?? '').id === topic.self;
    const inStepMs = this.#inStepMs(computer);
    return batches.ids().filter((id) => batches.madeMsOf(id) >= inStepMs && (isLater || isOwn(id)));
  }

  /** Returns the time at which the computer's copy last had all files of this device, or 0 if the copy never had them all. */
  #inStepMs({ device, ms }: Computer): number {
    const { folder, topic } = this.#deps;
    const records = folder.devices.all().filter(([id]) => topic.describe(id).id === device);
    const inStepMs = Math.max(0, ...records.map(([, it]) => it.inStepMs ?? 0));
    return inStepMs > ms ? inStepMs : 0;
  }

  #isInSync({ device }: Computer): boolean {
    const progress = this.#deps.followings().find((it) => it.device === device)?.progress;
    return progress?.files === 0 || progress?.isBehind === 0;
  }

  #readReceipts({ device, number }: Computer): void {
    const { folder, mail } = this.#deps;
    const { ledger, clock } = folder.context;
    const all = mail.bundles.all(folder.settings.id);
    const receiptOf = (bundle: Bundle) => mail.bundles.receiptsOf(bundle).get(number);
    for (const bundle of ledger.owed.to(number).size > 0 ? all : []) {
      const receipt = receiptOf(bundle);
      if (!receipt || this.#omittedNeededContent(bundle, number)) continue;
      if (!ledger.owed.settle(number, bundle.batches) || ledger.owed.to(number).size > 0) continue;
      // The computer is not in sync with this device while it still awaits the changes of a third device.
      const awaited = all.filter((it) => it.to?.includes(number) && !receiptOf(it));
      if (awaited.some((it) => !mail.bundles.isOwn(it))) continue;
      folder.devices.track(device, receipt, Math.floor(clock.nowMs()));
      folder.devices.flush();
    }
  }

  /**
   * Returns true if the bundle omitted content that the recipient turned out to lack. The bundle's batches then stay
   * owed, and are sent again with all their content.
   */
  #omittedNeededContent(bundle: Bundle, copy: number): boolean {
    return bundle.isThin && this.#deps.mail.bundles.receiptsOf(bundle).get(copy)?.misses === 1;
  }

  /** Returns this device's bundles that deliver something to the given copy. */
  #addressedTo(copy: number, bundles = this.#own()): readonly Bundle[] {
    return bundles.filter((it) => it.to?.includes(copy) && !this.#omittedNeededContent(it, copy));
  }

  /** Returns this device's bundles that contain an owed batch and need no replacement. */
  #current(): readonly Bundle[] {
    const [{ owed }, { bundles }] = [this.#deps.folder.context.ledger, this.#deps.mail];
    const isOwed = ({ to, batches }: Bundle) =>
      to?.some((copy) => batches.some((id) => owed.to(copy).has(id)));
    return this.#own().filter((it) => !this.#merged.has(it) && !bundles.isOld(it) && isOwed(it));
  }

  /** If there are too many bundles, the smaller half is sent again as one bundle. */
  #mergeIfMany(): void {
    const current = this.#current().toSorted((a, b) => b.size - a.size);
    if (current.length < BUNDLES.countMax) return;
    for (const it of current.slice(BUNDLES.countMax / 2)) this.#merged.add(it);
  }

  /**
   * Returns the bundles to withdraw. An outdated bundle stays until its replacement is uploaded, because an outdated
   * bundle is better for a computer than none. Outdated bundles have separate limits, so that they never block their
   * replacements. Beyond those limits, the oldest bundles are withdrawn.
   */
  #unneeded(): readonly Bundle[] {
    const { folder, mail } = this.#deps;
    const current = this.#current();
    const outdated = this.#own().filter((it) => !current.includes(it));
    if (outdated.length === 0) return [];
    const uploaded = current.filter((it) => mail.bundles.isUploaded(it));
    const waits = ({ number }: Computer) => {
      const brought = new Set(this.#addressedTo(number, uploaded).flatMap((it) => it.batches));
      const lacked = this.#backup.lacked();
      const owed = folder.context.ledger.owed.to(number);
      return !(lacked ? owed.intersection(lacked) : owed).isSubsetOf(brought);
    };
    const waiting = this.#others()
      .filter(waits)
      .map(({ number }) => number);
    // An old bundle is still useful even if the mailbox has dropped its file, because its record tells the recipients
    // that they lack something.
    const isOfUse = (it: Bundle) =>
      (mail.bundles.isUploaded(it) || mail.bundles.isOld(it)) &&
      waiting.some((copy) => it.to?.includes(copy) && !mail.bundles.receiptsOf(it).has(copy));
    let freeBytes = 2 * largestBundle(mail.mailbox().limitBytes ?? Infinity);
    const kept = outdated
      .filter(isOfUse)
      .reverse()
      .filter(({ size }, at) => {
        freeBytes -= size;
        return freeBytes >= 0 && at < BUNDLES.countMax;
      });
    return outdated.filter((it) => !kept.includes(it));
  }

  /** Maps each offline computer to the batches that it lacks and that no bundle in the mailbox or the backup delivers to it. */
  #due(): ReadonlyMap<Computer, readonly string[]> {
    const { folder, mail } = this.#deps;
    const { owed, batches } = folder.context.ledger;
    const current = this.#current();
    const due = this.#others().flatMap((computer) => {
      const { device, number } = computer;
      if (owed.to(number).size === 0 || !mail.bundles.isAway(device)) return [];
      const sent = new Set(this.#addressedTo(number, current).flatMap((it) => it.batches));
      const covers = this.#backup.covers();
      const ids = [...owed.to(number)].filter(
        (id) => !sent.has(id) && batches.isStored(id) && !covers?.(id),
      );
      return ids.length > 0 ? [[computer, ids] as const] : [];
    });
    return new Map(due.slice(0, BUNDLE_RECIPIENTS_MAX));
  }
}

function largestBundle(fileBytesMax: number): number {
  return Math.min(fileBytesMax, BUNDLES.bytesMax / 2);
}
