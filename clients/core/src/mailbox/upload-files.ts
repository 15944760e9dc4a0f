// [BOX-17] Uploads the files that an offline recipient lacks. The namespace's listing says where an upload resumes.

import { BLOCK_BYTES, toHex } from '@rockpool/protocol';
import { type Range, rangesWithout } from '@rockpool/protocol/mailbox';
import type { MailboxFile } from '../view/mailbox.ts';
import { FileRecipients } from './file-recipients.ts';
import { type BackupRoute, blocksIn, covers, pointerOf } from './file-routes.ts';
import { HelperTurns } from './helper-turns.ts';
import {
  BACKUP_WAIT_MS,
  ERROR_SHOWN_MS,
  POINTER_SCANS_MAX,
  POINTERS_AT_ONCE,
  PUT_BLOCKS_MAX,
} from './limits.ts';
import { isRecent, type OfferedFile, type Offers, Pace } from './offers.ts';
import type { OwnItems } from './own-items.ts';
import type { DeviceStatus, Statuses } from './statuses.ts';
import { NotNow } from './task.ts';
import { uploadBlocks } from './upload-blocks.ts';
import type { UploadCounts } from './upload-counts.ts';
import { lifeOf, type UploadDeps } from './upload-records.ts';

export interface FileUploadDeps extends UploadDeps {
  readonly statuses: Statuses;
  readonly offers: Offers;
  fileBytesMax(): number;
  readonly ownItems: OwnItems;
  backup(): BackupRoute;
}

/**
 * Says who lacks a file: nobody (`none`), only devices that can get it directly (`online`), or an offline recipient,
 * who needs it uploaded (`away`).
 */
type Demand = 'none' | 'online' | 'away';

interface Plan {
  readonly offer: OfferedFile;
  readonly demand: Demand;
  /**
   * [BOX-24] Says what the mailbox gets: the file's `blocks`, a `pointer` to the backup, or nothing while the file is
   * going to the `backup`.
   */
  readonly route: 'blocks' | 'pointer' | 'backup';
}

export class FileUploader {
  /** The set has the entries whose blocks are being uploaded to the mailbox. */
  uploading: ReadonlySet<string> = new Set();
  /**
   * This is true if one of this device's files is not in the mailbox, and must be uploaded unless its recipients fetch
   * it directly.
   */
  hasUndecided = false;
  readonly #deps: FileUploadDeps;
  readonly #counts: UploadCounts;
  readonly #pace: Pace;
  readonly #turns: HelperTurns;
  /** Maps an entry id to the time at which the mailbox refused the entry's file for lack of space. */
  readonly #refusedMs = new Map<string, number>();
  /** The time since which a file has been waiting for the first read of the backup. */
  #waitingSinceMs: number | undefined;

  constructor(deps: FileUploadDeps) {
    const { clock } = deps.openPool.deps.platform;
    this.#deps = deps;
    this.#counts = deps.counts.files;
    this.#turns = new HelperTurns(deps.openPool);
    this.#pace = new Pace(clock, PUT_BLOCKS_MAX);
  }

  onStatus({ failed }: DeviceStatus): void {
    if (failed.size === 0) return;
    for (const { entry, tagHex } of this.#deps.offers.all())
      if (failed.has(tagHex)) this.#counts.distrust(entry.id);
  }

  /**
   * Makes one request. `waiting` means that nothing is due now, but an upload becomes due if a recipient goes offline
   * or the mailbox has space again.
   */
  async uploadSome(): Promise<'uploaded' | 'waiting' | 'done'> {
    const { ownItems, openPool, backup } = this.#deps;
    const offers = this.#deps.offers.all();
    this.#countReceipts(offers);
    this.#trackEvictions(offers);
    const plans = this.#plan(offers);
    ownItems.updateFiles(Object.fromEntries(plans.flatMap((plan) => this.#stateOf(plan))));
    const open = plans.filter(
      (it) =>
        it.demand !== 'none' && this.#isWithinSizeLimit(it.offer) && this.#missing(it).length > 0,
    );
    const undecided = open.filter(({ demand }) => demand === 'online');
    this.hasUndecided = undecided.some(({ offer }) => offer.entry.deviceId === openPool.deviceId);
    const due = open.filter((it) => it.demand === 'away' && !this.#staysEvicted(it.offer));
    const forMail = due.filter(
      ({ offer, route }) => route !== 'backup' && !this.#wasRefused(offer),
    );
    const begun = this.#turns.choose(
      new Map(forMail.map((it) => [it.offer, blocksIn(this.#missing(it))])),
    );
    const { blocks: mailed = [], pointer: pointers = [] } = Object.groupBy(
      forMail.filter(({ offer }) => begun.has(offer.entry.id)),
      ({ route }) => route,
    );
    this.uploading = new Set(mailed.map(({ offer }) => offer.entry.id));
    const saving = due.filter(({ route }) => route === 'backup');
    if (saving.length > 0) backup().uploadSoon();
    // If the mailbox already has a pointer, the backup has lost the file since. The pointer must be written again after
    // the new upload, because only a change in the mailbox wakes the recipients.
    for (const { offer } of saving)
      if (covers(this.#listed(offer), pointerOf(offer))) this.#counts.distrust(offer.entry.id);
    // The smallest file goes first, so that a photo does not wait behind a film.
    const smallest = mailed.sort((a, b) => a.offer.file.size - b.offer.file.size).slice(0, 1);
    const next = pointers.length > 0 ? pointers.slice(0, POINTERS_AT_ONCE) : smallest;
    if (next.length === 0) return due.length + undecided.length > 0 ? 'waiting' : 'done';
    await this.#upload(next).catch((cause: unknown) => {
      if (!(cause instanceof NotNow && cause.reason === 'full')) throw cause;
      const nowMs = openPool.deps.platform.clock.nowMs();
      for (const { offer } of next) this.#refusedMs.set(offer.entry.id, nowMs);
    });
    // While many files are going to the backup, this returns 'waiting' to batch their pointers. Calling again at once
    // would scan all offers to find only one more finished file.
    const isBehindBackup = saving.length > POINTER_SCANS_MAX && next.length === forMail.length;
    return isBehindBackup && mailed.length === 0 ? 'waiting' : 'uploaded';
  }

  /** Omits other people's files that nobody lacks. */
  #plan(offers: readonly OfferedFile[]): readonly Plan[] {
    const backup = this.#deps.backup();
    const nowMs = this.#deps.openPool.deps.platform.clock.nowMs();
    const sinceMs = this.#waitingSinceMs ?? nowMs;
    this.#waitingSinceMs = undefined;
    const routeOf = (offer: OfferedFile, demand: Demand): Plan['route'] => {
      // A pointer is stored as one more block after the file's last. For a file at the size limit, the mailbox would
      // refuse that block.
      const hasPointer = offer.file.size + BLOCK_BYTES <= this.#deps.fileBytesMax();
      const state =
        hasPointer && !this.#isWantedViaMailbox(offer) ? backup.stateOf(offer) : 'absent';
      if (state === 'absent' || covers(this.#listed(offer), [0, offer.file.blocks]))
        return 'blocks';
      if (state === 'due') return 'backup';
      if (state === 'stored' || covers(this.#listed(offer), pointerOf(offer))) return 'pointer';
      if (demand === 'away') this.#waitingSinceMs = sinceMs;
      return backup.isTooSlowFor(offer) || nowMs >= sinceMs + BACKUP_WAIT_MS ? 'blocks' : 'backup';
    };
    const recipients = new FileRecipients(this.#deps, offers);
    return offers.flatMap((offer) => {
      const demand = this.#demandFor(offer, recipients);
      const isListed =
        offer.entry.mine && (offer.file.blocks === 0 || this.#listed(offer).length > 0);
      return demand !== 'none' || isListed ? { offer, demand, route: routeOf(offer, demand) } : [];
    });
  }

  /** [BOX-25] Returns whether a device that cannot read the backup has asked for the file through the mailbox. */
  #isWantedViaMailbox({ tagHex }: OfferedFile): boolean {
    const { openPool, statuses } = this.#deps;
    return [...statuses.all].some(
      ([device, { lacksBackup, wants }]) =>
        lacksBackup && wants.has(tagHex) && openPool.device(device),
    );
  }

  /** A status that lists one of this person's files counts as the receipt for that file. */
  #countReceipts(offers: readonly OfferedFile[]): void {
    const { openPool, statuses } = this.#deps;
    for (const [device, { has }] of statuses.all) {
      if (has.size === 0 || openPool.device(device) === undefined) continue;
      for (const it of offers) {
        if (it.entry.mine && has.has(it.tagHex))
          openPool.deps.swarm.exchange.addHolder(it.file.id, device);
      }
    }
  }

  /**
   * If one uploaded file has left the mailbox while another is still there, it was evicted for lack of space. It is
   * uploaded again only if a device asks for it, because two files would otherwise keep evicting each other.
   */
  #trackEvictions(offers: readonly OfferedFile[]): void {
    const { ownItems } = this.#deps;
    const isListed = (offer: OfferedFile) =>
      covers(this.#listed(offer), [0, offer.file.blocks]) ||
      covers(this.#listed(offer), pointerOf(offer));
    const gone = offers.filter(
      (offer) => ownItems.files[offer.entry.id]?.state === 'left' && !isListed(offer),
    );
    if (
      gone.length === 0 ||
      !offers.some((offer) => offer.entry.mine && this.#listed(offer).length > 0)
    )
      return;
    for (const { entry } of gone) ownItems.evicted.add(entry.id);
  }

  #demandFor(offer: OfferedFile, recipients: FileRecipients): Demand {
    const { openPool, statuses } = this.#deps;
    const { entry, file } = offer;
    if (!file.complete || lifeOf(openPool, entry.timeMs) <= 0) return 'none';
    // Any member can ask for any file, so requests are ignored on a metered network, where they would cost this person
    // money.
    const helps = !openPool.deps.platform.network.isMetered?.();
    const wanting = (helps ? [...statuses.all] : []).filter(
      ([device, { wants }]) => wants.size > 0 && wants.has(offer.tagHex) && openPool.device(device),
    );
    const isOffered =
      isRecent(openPool, offer) &&
      (openPool.members.newestId(entry.deviceId) === openPool.deviceId ||
        (helps && this.#hasDanglingPointer(offer)));
    const lacking = [
      ...wanting.map(([device]) => [device]),
      ...(isOffered ? recipients.without(offer) : []),
    ];
    // [FILE-5] The file must have reached this device through this pool. Otherwise a member who knows only the hash of
    // a file from another pool could offer it here, and get it uploaded.
    if (lacking.length === 0 || !openPool.files.hasCome(entry.id)) return 'none';
    if (isOffered && openPool.isHidden) return 'away';
    return lacking.some((devices) => devices.every(recipients.isAway)) ? 'away' : 'online';
  }

  /**
   * [BOX-24] Returns whether the mailbox says that the file is in the backup, although it is not. Other devices then
   * upload the file, because its author may stay offline for a long time.
   */
  #hasDanglingPointer(offer: OfferedFile): boolean {
    return (
      !offer.entry.whisperTo &&
      covers(this.#listed(offer), pointerOf(offer)) &&
      this.#deps.backup().stateOf(offer) === 'absent'
    );
  }

  #isWithinSizeLimit({ file }: OfferedFile): boolean {
    return file.size <= this.#deps.fileBytesMax();
  }

  #staysEvicted({ entry, tagHex }: OfferedFile): boolean {
    const { ownItems, statuses } = this.#deps;
    return (
      ownItems.evicted.has(entry.id) &&
      ![...statuses.all.values()].some(({ wants }) => wants.has(tagHex))
    );
  }

  #wasRefused({ entry }: OfferedFile): boolean {
    const nowMs = this.#deps.openPool.deps.platform.clock.nowMs();
    return nowMs < (this.#refusedMs.get(entry.id) ?? -Infinity) + ERROR_SHOWN_MS;
  }

  /** Returns the blocks that the namespace lists. For this person's files, only the streams of the person's own account count. */
  #listed({ entry }: OfferedFile): readonly Range[] {
    const { index, openPool } = this.#deps;
    const sources = index
      .ofFile(entry.id)
      .filter(({ stream }) => !entry.mine || toHex(stream.account) === openPool.userId);
    return sources.flatMap(({ stream }) => stream.ranges);
  }

  #missing({ offer, route }: Plan): readonly Range[] {
    // The pointer counts as missing even if it is listed, because it may date from before the backup lost the file.
    if (route === 'backup') return [pointerOf(offer)];
    const range: Range = route === 'blocks' ? [0, offer.file.blocks] : pointerOf(offer);
    return this.#counts.missing(offer.entry.id, range, this.#listed(offer));
  }

  #stateOf(plan: Plan): readonly (readonly [string, MailboxFile])[] {
    const { offer, demand, route } = plan;
    const { entry, file } = offer;
    if (!entry.mine) return [];
    const listed = this.#listed(offer);
    if (
      route !== 'backup' &&
      covers(listed, route === 'blocks' ? [0, file.blocks] : pointerOf(offer))
    )
      return [[entry.id, { state: 'left' }]];
    if (demand !== 'away') return [];
    if (!this.#isWithinSizeLimit(offer)) return [[entry.id, { state: 'tooLarge' }]];
    const isStuck = this.#refusedMs.has(entry.id) || this.#staysEvicted(offer);
    // Even without a pointer, the recipients find the file in the backup when they next open the pool.
    if (route !== 'backup' && (isStuck || this.#missing(plan).length === 0))
      return [[entry.id, { state: route === 'pointer' ? 'left' : 'noRoom' }]];
    const uploaded = route === 'blocks' ? listed : this.#deps.backup().blocksOf(offer);
    const unlisted = rangesWithout([0, file.blocks], uploaded);
    const blocks = file.blocks - blocksIn(unlisted);
    return [[entry.id, { state: 'uploading', bytes: Math.min(file.size, blocks * BLOCK_BYTES) }]];
  }

  async #upload(plans: readonly Plan[]): Promise<void> {
    const parts = plans.map((plan) => ({ offer: plan.offer, missing: this.#missing(plan) }));
    await uploadBlocks(this.#deps, parts, this.#pace);
    for (const { offer } of plans) this.#refusedMs.delete(offer.entry.id);
  }
}
