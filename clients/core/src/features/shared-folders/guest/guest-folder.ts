// One shared folder that a guest has opened. Its batches stay in the store, so that it lists at once, and while no computer is on.

import type { Bytes } from '@rockpool/protocol';
import { PARCEL_BATCHES_MAX } from '@rockpool/protocol/limits';
import {
  encodeFolderChanges,
  type FolderChange,
  type FolderDefinition,
} from '@rockpool/protocol/live';
import { succeeded } from '../../../base/result.ts';
import { rowKeys } from '../../../base/store/row-keys.ts';
import { portableFileName } from '../../../base/text/safe-file-name.ts';
import { Turns } from '../../../base/turns.ts';
import type { FileSource } from '../../../blocks/files/file-source.ts';
import type { Acted } from '../../../engine/feature.ts';
import { failed, type GuestListing, type GuestPage } from '../api.ts';
import { decoded, inBatches, signedBatch } from '../batch-rules.ts';
import { originOf } from '../conflict-origin.ts';
import { bytesOf } from '../file-parts.ts';
import { outrankedIn } from '../folder-index/backup-plan.ts';
import { freeConflictPaths, settingAside } from '../folder-index/conflict-names.ts';
import { adding, deleting, renaming } from '../folder-index/guest-changes.ts';
import {
  childrenIn,
  inListOrder,
  matchesIn,
  totalOf,
  versionsIn,
} from '../folder-index/listing.ts';
import { nameOf } from '../folder-index/paths.ts';
import { CONNECTION_WAIT_MS, FOR_GUESTS, MANIFEST_BYTES_MAX } from '../limits.ts';
import type { ParcelContent } from '../parcel-file.ts';
import type { Parcel } from '../parcels.ts';
import { type GetPart, hashed, PartMissing, readerOf } from './file-content.ts';
import { GuestBackup, type GuestHost } from './guest-backup.ts';
import { GuestIndex } from './guest-index.ts';
import { LeftParcels } from './left-parcels.ts';

const REFUSALS = {
  invalid: 'FOLDER_NAME_INVALID',
  unknown: 'FOLDER_PATH_UNKNOWN',
  taken: 'FOLDER_NAME_TAKEN',
} as const;
const POLL_MS = 100;

type Carried = Pick<ParcelContent, 'files' | 'get'>;

export class GuestFolder {
  readonly guest: GuestIndex;
  readonly left: LeftParcels;
  readonly backup: GuestBackup;
  readonly #host: GuestHost;
  /** Each change must see the one before, or two files could get one name. */
  readonly #changes = new Turns();

  /** The index and the backup in which `keepOutranked` has last looked. */
  #searched: readonly [revision: number, there: object] | undefined;

  private constructor(host: GuestHost, id: string, definition: FolderDefinition) {
    const { room, topic } = host;
    this.#host = host;
    this.guest = new GuestIndex(id, definition, {
      topic: topic.host,
      after: (delayMs, run) => room.scope.after(delayMs, run),
      onBatch: (batch, bytes) =>
        room.host.writer.putUnawaited(rowKeys.folderBatches(room.ref[1], id) + batch, bytes),
      onChanged: room.changed,
    });
    this.left = new LeftParcels(this.guest, topic, host.parcels);
    this.backup = new GuestBackup(host, this.guest);
  }

  static async open(host: GuestHost, id: string, definition: FolderDefinition) {
    const { room, topic, parcels } = host;
    const folder = new GuestFolder(host, id, definition);
    const prefix = rowKeys.folderBatches(room.ref[1], id);
    for (const [key, bytes] of await room.host.platform.store.list(prefix))
      folder.guest.add(bytes, decoded(bytes).changes, key.slice(prefix.length));
    // The page may have stopped between a parcel and the rows of its batches.
    for (const parcel of folder.#waiting()) {
      for (const bytes of (await parcels.open(parcel))?.batches ?? [])
        folder.guest.add(bytes, decoded(bytes).changes);
    }
    await folder.backup.stored.load();
    topic.open(folder.guest);
    return folder;
  }

  /** A connected computer has named all its files, or all of the backup is read. */
  get isCurrent(): boolean {
    return this.guest.isCurrent || (this.backup.isOn && this.backup.reading === 'done');
  }

  get #isReadingBackup(): boolean {
    const state = this.backup.state();
    return state?.reading === 'coming' && state.trouble !== 'unreachable';
  }

  /** [FOLD-25] While no computer is on, nobody else gives a name to a file that has lost against another one. */
  async keepOutranked(): Promise<void> {
    const [{ topic, room }, { id, index, revision }] = [this.#host, this.guest];
    if (!this.backup.isOn || this.backup.reading !== 'done' || topic.computersOf(id).length > 0)
      return;
    const there = this.backup.stored.items();
    if (this.#searched?.[0] === revision && this.#searched[1] === there) return;
    this.#searched = [revision, there];
    await room.host.writer.settled();
    for (const file of outrankedIn(index).filter((it) => it.size === 0 || there.has(it.data))) {
      const batch = await room.host.platform.store.get(
        rowKeys.folderBatches(room.ref[1], id) + file.batch,
      );
      const origin = originOf(
        file,
        topic.host.describe(batch ? decoded(batch).author : room.deviceId),
      );
      await this.#change((writer) => {
        const [to] = index.versions(file.path).includes(file)
          ? freeConflictPaths(index, file, origin)
          : [];
        return to ? settingAside(index, file, to, writer) : [];
      });
    }
  }

  async readLeft(): Promise<void> {
    if (await this.left.read()) this.#host.room.changed();
  }

  list({ path = '', words = '', count }: GuestListing): GuestPage {
    const [{ index }, { isCurrent }, saved] = [this.guest, this, this.backup.state()];
    const isPartial =
      this.guest.isPartial || (!isCurrent && (this.left.isPartial || saved?.reading === 'missing'));
    const top = childrenIn(index, '');
    const all = words ? matchesIn(index, words) : path === '' ? top : childrenIn(index, path);
    const waiting = this.#waitingBatches();
    const isWaiting = (path: string) => waiting.has(index.versions(path)[0]?.batch ?? '');
    const rows = inListOrder(all)
      .slice(0, count)
      .map((row) => (isWaiting(row.path) ? { ...row, isWaiting: true as const } : row));
    const isFetching = this.left.isFetching || (!isCurrent && this.#isReadingBackup);
    return { rows, total: all.length, ...totalOf(top), isCurrent, isPartial, isFetching };
  }

  async openFile(path: string): Acted<FileSource> {
    const file = this.guest.index.target(path);
    if (file?.kind !== 'file') return failed('FOLDER_PATH_UNKNOWN');
    const { crypto } = this.#host.room.host.platform;
    const own = await this.#parcelHolders(file.data);
    try {
      const read = await readerOf(crypto, file, () => this.#holders(file.data, own));
      return succeeded({ name: nameOf(path), size: file.size, mediaType: '', read });
    } catch (cause) {
      if (cause instanceof PartMissing) return failed('FOLDER_FILE_AWAY');
      throw cause;
    }
  }

  async add(directory: string, source: FileSource, modifiedMs: number | undefined): Acted {
    const { platform, session } = this.#host.room.host;
    const { size } = source;
    const { data, get } = await hashed(platform.crypto, source);
    const timeMs = Math.max(0, Math.floor(modifiedMs ?? session.nowMs()));
    const content = { kind: 'file', size, data, isExecutable: false, modifiedMs: timeMs } as const;
    const place = { directory, name: portableFileName(source.name) };
    const carried = { files: new Map([[data, size]]), get };
    return this.#change((writer) => adding(this.guest.index, place, content, writer), carried);
  }

  async rename(path: string, typed: string): Acted {
    const name = typed.normalize('NFC').trim();
    if (name !== portableFileName(name)) return failed('FOLDER_NAME_INVALID');
    // A version from an earlier visit may be on no computer any more, and the new name would wait for it for ever.
    const [{ index }, { isCurrent }, own] = [this.guest, this, this.#waitingBatches()];
    if (!isCurrent && [...versionsIn(index, path)].some(({ batch }) => !own.has(batch)))
      return failed('FOLDER_FILE_AWAY');
    return this.#change((writer) => renaming(this.guest.index, path, name, writer));
  }

  /** A file that still waits is not sent any more. Its deletion goes all the same, because a computer may have seen the file. */
  async delete(path: string): Acted {
    const [{ index }, { parcels }] = [this.guest, this.#host];
    const hashes = new Set([...versionsIn(index, path)].map(({ data }) => data));
    const deleted = await this.#change((writer) => deleting(index, path, writer));
    if (!deleted.ok) return deleted;
    for (const { data } of versionsIn(index, '')) hashes.delete(data);
    for (const parcel of this.#waiting()) {
      const [hash = ''] = (await parcels.open(parcel))?.files.keys() ?? [];
      if (hash !== '' && hashes.has(hash)) await parcels.withdraw(parcel);
    }
    return deleted;
  }

  #change(
    changesBy: (writer: number) => readonly FolderChange[] | keyof typeof REFUSALS,
    carried: Carried = { files: new Map(), get: async () => undefined },
  ): Acted {
    const { room, topic, parcels } = this.#host;
    return this.#changes.run(async () => {
      const drawn = room.host.platform.random.bytes(4);
      const changes = changesBy(drawn.reduce((number, byte) => number * 256 + byte, 0));
      if (typeof changes === 'string') return failed(REFUSALS[changes]);
      const groups = inBatches(changes);
      const batches = await Promise.all(
        groups.map((it) => signedBatch(topic.host, this.guest.id, encodeFolderChanges(it))),
      );
      if (!fitsParcel(batches)) return failed('FOLDER_CHANGE_TOO_LARGE');
      if (batches.length > 0) await parcels.send(this.guest.id, { ...carried, batches });
      for (const [at, bytes] of batches.entries()) this.guest.add(bytes, groups[at] ?? []);
      room.changed();
      return succeeded();
    });
  }

  /** The own parcels that neither a computer nor the backup has taken. */
  waiting(): readonly Parcel[] {
    const saved = this.backup.saved();
    return this.#waiting().filter((it) => !saved.has(it));
  }

  #waiting(): readonly Parcel[] {
    return this.#host.parcels.untaken(this.guest.id);
  }

  #waitingBatches(): ReadonlySet<string> {
    return new Set(this.waiting().flatMap(({ batches }) => batches));
  }

  async #parcelHolders(hash: string): Promise<readonly GetPart[]> {
    const own = await Promise.all(this.#waiting().map((it) => this.#host.parcels.open(it)));
    const find = () => [...own, ...this.left.contents()].find((it) => it?.files.has(hash));
    const isComing = () => this.left.isFetching || this.#isReadingBackup;
    const isFound = () => find() || this.backup.stored.items().has(hash) || this.guest.isCurrent;
    await this.#waitWhile(() => !isFound() && isComing(), FOR_GUESTS.waitMs);
    const content = find();
    // Once a computer has taken the parcel, its file is gone here, and that computer is asked.
    return content ? [(part) => content.get(hash, part).catch(() => undefined)] : [];
  }

  async #holders(hash: string, own: readonly GetPart[]): Promise<readonly GetPart[]> {
    const [{ topic }, { id }] = [this.#host, this.guest];
    const isComing = () => topic.linksOf(id).length === 0 && topic.computersOf(id).length > 0;
    const isSaved = this.backup.stored.items().has(hash);
    if (own.length === 0 && !isSaved) await this.#waitWhile(isComing, CONNECTION_WAIT_MS);
    const computers = topic.linksOf(id).map(({ requests }): GetPart => {
      return (part, length) => requests.get(bytesOf(id), hash, part, length);
    });
    return [...own, ...computers, (part) => this.backup.get(hash, part)];
  }

  async #waitWhile(holds: () => boolean, msMax: number): Promise<void> {
    const { clock } = this.#host.room.host.platform;
    for (let ms = 0; holds() && ms < msMax; ms += POLL_MS)
      await new Promise<void>((resolve) => clock.after(POLL_MS, resolve));
  }
}

function fitsParcel(batches: readonly Bytes[]): boolean {
  const bytes = batches.reduce((sum, { length }) => sum + length, 0);
  return batches.length <= PARCEL_BATCHES_MAX && bytes < MANIFEST_BYTES_MAX / 2;
}
