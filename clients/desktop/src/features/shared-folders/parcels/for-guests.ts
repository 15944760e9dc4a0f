// [FOLD-22] Leaves a folder's list and its newest small files in the mailbox, for the time when all its computers are off.

import { FOR_GUESTS, type FolderIndex, type Parcel } from '@rockpool/client-core/folders';
import { contentOf, pack } from './packing.ts';
import { ParcelPace } from './parcel-pace.ts';
import type { ParcelsHost } from './sender.ts';

/** At least what a small file adds to a parcel beyond its content. */
const FILE_OVERHEAD_BYTES = 600;

export class GuestParcelSender {
  readonly #host: ParcelsHost;
  readonly #pace: ParcelPace;

  constructor(host: ParcelsHost) {
    this.#host = host;
    this.#pace = new ParcelPace(host.folder, FOR_GUESTS.pauseMs);
  }

  async send(): Promise<void> {
    const { folder, mail } = this.#host;
    const { parcels } = mail;
    const bytesMax = mail.fileBytesMax();
    // The mailbox is nearly full, or has not answered yet.
    if (bytesMax === 0) return;
    const current = new Set(bytesMax && mail.hasGuests() ? this.#listed(bytesMax) : []);
    const all = parcels.forGuests(folder.settings.id);
    const stale = this.#stale(all, current);
    const isUsable = (it: Parcel) =>
      parcels.isOwn(it) ? !stale.includes(it) : !parcels.isOld(it) && parcels.canCome(it);
    const left = new Set(all.filter(isUsable).flatMap(({ batches }) => batches));
    const due = this.#ownShareOf([...current.difference(left)].reverse());
    if (bytesMax === undefined || due.length === 0) this.#pace.onNothingDue();
    else if (this.#pace.isTime()) await this.#leave(due, bytesMax);
    // Until then, guests are better off with an old list than with none.
    else return;
    await Promise.all(stale.map((it) => parcels.withdraw(it)));
  }

  /** The stored batches, the oldest first. None if they are too many. */
  #listed(bytesMax: number): readonly string[] {
    const { batches } = this.#host.folder.parts.ledger;
    const { ids } = batches.list(0, Infinity);
    const bytes = ids.reduce((sum, id) => sum + (batches.get(id)?.length ?? 0), 0);
    return bytes <= Math.min(bytesMax, FOR_GUESTS.listBytes) ? ids : [];
  }

  #stale(all: readonly Parcel[], current: ReadonlySet<string>): readonly Parcel[] {
    const { parcels } = this.#host.mail;
    const own = all.filter((it) => parcels.isOwn(it));
    const bytes = own.reduce((sum, { size }) => sum + size, 0);
    if (own.length >= FOR_GUESTS.countMax || bytes >= FOR_GUESTS.bytesMax) return own;
    return own.filter((it) => parcels.isOld(it) || !it.batches.some((id) => current.has(id)));
  }

  /** Of the computers that are on, a batch's author sends it. If that is not among them, the one with the lowest number does. */
  #ownShareOf(ids: readonly string[]): readonly string[] {
    const { folder, mail, topic, computers } = this.#host;
    const on = computers().filter(
      (it) => it.device === topic.self || !mail.parcels.isAway(it.device),
    );
    const [first] = on.toSorted((a, b) => b.writes - a.writes || a.number - b.number);
    return ids.filter((id) => {
      const author = topic.describe(folder.parts.ledger.batches.authorOf(id) ?? '').id;
      return (on.find(({ device }) => device === author) ?? first)?.device === topic.self;
    });
  }

  async #leave(ids: readonly string[], bytesMax: number): Promise<void> {
    const { folder, mail } = this.#host;
    const { ledger, stop, wake } = folder.parts;
    const chosen = newestContent(ledger.index, Math.min(bytesMax, FOR_GUESTS.contentBytes));
    const had = { has: (hash: string) => !chosen.has(hash) };
    const packed = await pack(ledger, { ids, stop, had, bytesMax, roomFor: () => bytesMax });
    this.#pace.onSending(packed.batches.length > 0 && packed.batches.length < ids.length);
    if (packed.batches.length === 0) return;
    await mail.parcels.send(folder.settings.id, contentOf(folder.parts, packed), { to: [] });
    wake();
  }
}

/** The hashes of the newest small files. Content counts once for each of its paths, because each may go in another parcel. */
function newestContent(index: FolderIndex, bytesMax: number): ReadonlySet<string> {
  const small = [...index.paths()]
    .flatMap((path) => index.versions(path))
    .filter(({ kind, size }) => kind === 'file' && size <= FOR_GUESTS.fileBytes)
    .sort((a, b) => b.modifiedMs - a.modifiedMs);
  const chosen = new Set<string>();
  let room = bytesMax;
  for (const [hash, files] of Map.groupBy(small, ({ data }) => data)) {
    const bytes = files.reduce((sum, { size }) => sum + size + FILE_OVERHEAD_BYTES, 0);
    if (bytes > room) continue;
    chosen.add(hash);
    room -= bytes;
  }
  return chosen;
}
