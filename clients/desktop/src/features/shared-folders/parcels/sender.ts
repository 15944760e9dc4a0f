// [FOLD-19] Sends the changes of one folder in parcels to its computers that are off, and withdraws those that have done their work.

import type {
  Computer,
  FolderBackup,
  FolderMail,
  isWriter,
  Parcel,
} from '@rockpool/client-core/folders';
import { PARCEL_RECIPIENTS_MAX } from '@rockpool/protocol/limits';
import type { Folder } from '../folder.ts';
import type { Following } from '../following.ts';
import { PARCELS } from '../limits.ts';
import { contentOf, isTooLarge, movedContent, pack } from './packing.ts';
import { ParcelPace } from './parcel-pace.ts';

export interface ParcelsHost {
  readonly folder: Folder;
  readonly mail: FolderMail;
  readonly topic: Parameters<typeof isWriter>[0] & { readonly self: string };
  /** The folder's computers, with this one. */
  computers(): readonly Computer[];
  followings(): readonly Following[];
  /** A parcel has a batch that only a newer version can read. */
  onNewer(): void;
}

export class ParcelSender {
  readonly #host: ParcelsHost;
  readonly #backup: FolderBackup;
  readonly #pace: ParcelPace;
  /** What the last attempt that found no room has depended on. */
  #withoutRoom = '';

  constructor(host: ParcelsHost, backup: FolderBackup) {
    this.#host = host;
    this.#backup = backup;
    this.#pace = new ParcelPace(host.folder, PARCELS.pauseMs);
  }

  /** Whether the mailbox or the backup has all that this device owes to the computer. */
  hasLeftAllFor({ number, device }: Computer): boolean {
    const { folder, mail } = this.#host;
    const { ledger } = folder.parts;
    const left = this.#addressedTo(number).filter((it) => mail.parcels.isLeft(it));
    const [all, bytesMax] = [ledger.owed.to(number), largestParcel(mail.fileBytesMax() ?? 0)];
    const lacked = mail.backup.isTooOld(device) ? undefined : this.#backup.lacked();
    const owed = lacked ? all.intersection(lacked) : all;
    if (all.size === 0 || !owed.isSubsetOf(new Set(left.flatMap((it) => it.batches)))) return false;
    return !Iterator.from(owed).some((id) => isTooLarge(ledger, id, bytesMax));
  }

  /** Learns what is owed to whom. It does not wait, because a connection may close at any moment. */
  takeStock(): void {
    const { ledger, wake } = this.#host.folder.parts;
    const [{ owed }, others] = [ledger, this.#others()];
    const [known, { revision }] = [owed.copies(), owed];
    for (const copy of known) if (!others.some(({ number }) => number === copy)) owed.end(copy);
    for (const computer of others) {
      const { number } = computer;
      if (!known.includes(number)) owed.begin(number, this.#firstDebt(computer));
      if (this.#isInStep(computer)) owed.settle(number, owed.to(number));
      this.#readReceipts(computer);
    }
    if (owed.revision !== revision) wake();
  }

  async send(): Promise<void> {
    const { folder, mail } = this.#host;
    const fileBytesMax = mail.fileBytesMax();
    const unneeded = fileBytesMax === undefined ? this.#own() : this.#unneeded();
    await Promise.all(unneeded.map((it) => mail.parcels.withdraw(it)));
    const due = fileBytesMax ? this.#due() : new Map<Computer, readonly string[]>();
    if (due.size === 0) this.#pace.onNothingDue();
    if (!fileBytesMax || due.size === 0 || !this.#pace.isTime()) return;
    const budget = 2 * largestParcel(fileBytesMax);
    const room = this.#own().reduce((left, { size }) => left - size, budget);
    const [computers, { ledger, stop, wake }] = [[...due.keys()], folder.parts];
    const to = computers.map(({ number }) => number);
    const basis = [ledger.owed.revision, room, fileBytesMax, ...to].join();
    if (basis === this.#withoutRoom) return;
    const madeMsOf = (id: string) => ledger.batches.madeMsOf(id);
    const ids = [...new Set([...due.values()].flat())].sort((a, b) => madeMsOf(b) - madeMsOf(a));
    const joinedMs = Math.max(...computers.map(({ ms }) => ms));
    const hadMs = Math.min(...computers.map((it) => this.#inStepMs(it)));
    const wasWrong = this.#own().some((it) => to.some((copy) => this.#wasTooThin(it, copy)));
    const had = await movedContent(ledger, ids, wasWrong ? 0 : hadMs, stop);
    const packed = await pack(ledger, {
      ...{ ids, stop, had, bytesMax: largestParcel(fileBytesMax) },
      // What a new computer lacks from before its time must leave room for new changes.
      roomFor: (id) => (madeMsOf(id) < joinedMs ? room - budget / 2 : room),
    });
    this.#withoutRoom = packed.batches.length === 0 ? basis : '';
    if (packed.batches.length === 0) return;
    this.#pace.onSending(packed.batches.length < ids.length);
    await mail.parcels.send(folder.settings.id, contentOf(folder.parts, packed), {
      to,
      ...(had.size > 0 && { thin: 1 }),
    });
    wake();
  }

  #others(): readonly Computer[] {
    return this.#host.computers().filter(({ device }) => device !== this.#host.topic.self);
  }

  #own(): readonly Parcel[] {
    const { folder, mail } = this.#host;
    const forComputers = mail.parcels.all(folder.settings.id).filter(({ to }) => to?.length !== 0);
    return forComputers.filter((it) => mail.parcels.isOwn(it));
  }

  /** A computer that has joined later gets all batches, because their authors may be gone. */
  #firstDebt(computer: Computer): readonly string[] {
    const { folder, topic, computers } = this.#host;
    const { batches } = folder.parts.ledger;
    const isLater = computers().some((it) => it.device === topic.self && it.ms <= computer.ms);
    const isOwn = (id: string) => topic.describe(batches.authorOf(id) ?? '').id === topic.self;
    const inStepMs = this.#inStepMs(computer);
    return batches.ids().filter((id) => batches.madeMsOf(id) >= inStepMs && (isLater || isOwn(id)));
  }

  /** When this copy last had all files of this device; 0 if never. */
  #inStepMs({ device, ms }: Computer): number {
    const { folder, topic } = this.#host;
    const records = folder.devices.all().filter(([id]) => topic.describe(id).id === device);
    const inStepMs = Math.max(0, ...records.map(([, it]) => it.inStepMs ?? 0));
    return inStepMs > ms ? inStepMs : 0;
  }

  #isInStep({ device }: Computer): boolean {
    const progress = this.#host.followings().find((it) => it.device === device)?.progress;
    return progress?.files === 0 || progress?.isBehind === 0;
  }

  #readReceipts({ device, number }: Computer): void {
    const { folder, mail } = this.#host;
    const { ledger, clock } = folder.parts;
    const all = mail.parcels.all(folder.settings.id);
    const receiptOf = (parcel: Parcel) => mail.parcels.receiptsOf(parcel).get(number);
    for (const parcel of ledger.owed.to(number).size > 0 ? all : []) {
      const receipt = receiptOf(parcel);
      if (!receipt || this.#wasTooThin(parcel, number)) continue;
      if (!ledger.owed.settle(number, parcel.batches) || ledger.owed.to(number).size > 0) continue;
      // It is not in step with this device while it awaits the changes of a third one.
      const awaited = all.filter((it) => it.to?.includes(number) && !receiptOf(it));
      if (awaited.some((it) => !mail.parcels.isOwn(it))) continue;
      folder.devices.note(device, receipt, Math.floor(clock.nowMs()));
      folder.devices.flush();
    }
  }

  /** Its batches stay owed, and go again with all their content. */
  #wasTooThin(parcel: Parcel, copy: number): boolean {
    return parcel.isThin && this.#host.mail.parcels.receiptsOf(parcel).get(copy)?.misses === 1;
  }

  /** The own parcels that bring something to this copy. */
  #addressedTo(copy: number): readonly Parcel[] {
    return this.#own().filter((it) => it.to?.includes(copy) && !this.#wasTooThin(it, copy));
  }

  /** With too many parcels, the smaller half goes too, and is sent again as one. */
  #unneeded(): readonly Parcel[] {
    const [{ owed }, { parcels }] = [this.#host.folder.parts.ledger, this.#host.mail];
    const isNeeded = (parcel: Parcel) =>
      !parcels.isOld(parcel) &&
      parcel.to?.some((copy) => parcel.batches.some((id) => owed.to(copy).has(id)));
    const own = this.#own();
    const needed = own.filter(isNeeded).sort((a, b) => b.size - a.size);
    const kept = needed.length < PARCELS.countMax ? needed : needed.slice(0, PARCELS.countMax / 2);
    return own.filter((it) => !kept.includes(it));
  }

  /** The computers that are off, each with the batches that it lacks and that no parcel brings it, from the mailbox or the backup. */
  #due(): ReadonlyMap<Computer, readonly string[]> {
    const { folder, mail } = this.#host;
    const { owed, batches } = folder.parts.ledger;
    const due = this.#others().flatMap((computer) => {
      const { device, number } = computer;
      if (owed.to(number).size === 0 || !mail.parcels.isAway(device)) return [];
      const sent = new Set(this.#addressedTo(number).flatMap((it) => it.batches));
      const covers = mail.backup.isTooOld(device) ? undefined : this.#backup.covers();
      const ids = [...owed.to(number)].filter(
        (id) => !sent.has(id) && batches.isStored(id) && !covers?.(id),
      );
      return ids.length > 0 ? [[computer, ids] as const] : [];
    });
    return new Map(due.slice(0, PARCEL_RECIPIENTS_MAX));
  }
}

function largestParcel(fileBytesMax: number): number {
  return Math.min(fileBytesMax, PARCELS.bytesMax / 2);
}
