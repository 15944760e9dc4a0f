// The shared folders of one pool on a device that cannot keep a directory, such as a browser.

import { logOf } from '../../../base/log.ts';
import { succeeded } from '../../../base/result.ts';
import { Soon } from '../../../base/soon.ts';
import { rowKeys } from '../../../base/store/row-keys.ts';
import { Turns } from '../../../base/turns.ts';
import type { Acted, PoolPartOf } from '../../../engine/feature.ts';
import type { Peer } from '../../../net/mesh/peer.ts';
import type { PartHandlers } from '../../../pool/pool-part.ts';
import type { Room } from '../../../pool/room.ts';
import type { PoolView } from '../../../view/pool.ts';
import { hostOf } from '../../program-topics/program-topics.ts';
import { failed, type GuestFolderView, type sharedFolders } from '../api.ts';
import { isWriter } from '../batch-rules.ts';
import { FolderRecords } from '../folder-records.ts';
import { WITHDRAWALS } from '../limits.ts';
import { type Parcel, Parcels } from '../parcels.ts';
import { GuestFolder } from './guest-folder.ts';
import { GuestTopic } from './guest-topic.ts';

type Part = PoolPartOf<typeof sharedFolders>;

export class Guest implements Part {
  readonly actions: Part['actions'] = {
    listFolder: (id, listing) => this.#with(id, async (it) => succeeded(it.list(listing))),
    openFolderFile: (id, path) => this.#with(id, (it) => it.openFile(path)),
    addToFolder: (id, directory, file, modifiedMs, ifTaken) =>
      this.#writing(id, (it) => it.add(directory, file, modifiedMs, ifTaken)),
    makeSubfolder: (id, directory, name) =>
      this.#writing(id, (it) => it.makeDirectory(directory, name)),
    listDeletedInFolder: (id, path) => this.#with(id, (it) => it.listDeleted(path)),
    restoreInFolder: (id, path, deletedMs) =>
      this.#writing(id, (it) => it.restore(path, deletedMs)),
    renameInFolder: (id, path, name) => this.#writing(id, (it) => it.rename(path, name)),
    deleteInFolder: (id, path) => this.#writing(id, (it) => it.delete(path)),
  };
  readonly readers: readonly Parcels[];
  readonly #room: Room;
  readonly #topic: GuestTopic;
  readonly #records: FolderRecords;
  readonly #parcels: Parcels;
  readonly #folders = new Map<string, Promise<GuestFolder>>();
  readonly #opened = new Map<string, GuestFolder>();
  readonly #tidying: Soon;
  readonly #turns = new Turns();
  /** The folders that records named when this device last looked. */
  #recorded: readonly string[] = [];
  #view: Partial<PoolView> = {};

  constructor(room: Room) {
    const log = logOf(room.host.platform, 'folders');
    const changed = () => {
      room.changed();
      this.#tidying.request();
    };
    this.#room = room;
    this.#tidying = new Soon(room.scope, 0, () =>
      log.spawn(
        this.#turns.run(() => this.#tidy()),
        'What a shared folder needs no more was not deleted.',
      ),
    );
    this.#topic = room.topics.add('folders', (host) => new GuestTopic(hostOf(room, host)));
    this.#records = new FolderRecords(room, changed);
    this.#parcels = new Parcels(room, this.#records, changed);
    this.readers = [this.#parcels];
  }

  onPeer(peer: Peer): PartHandlers {
    return {
      onBulk: (frame) => this.#topic.onBulk(peer, frame),
      onExtraClosed: () => this.#topic.onExtraClosed(peer),
    };
  }

  /** A computer may have gone off, and a parcel may have come. */
  onPublished(): void {
    for (const folder of this.#opened.values())
      this.#topic.host.log.spawn(folder.readLeft(), 'A parcel for guests was not read.');
  }

  view(pool: PoolView): Partial<PoolView> {
    const folders = this.#all(pool).sort((a, b) => (a.name < b.name ? -1 : 1));
    const names = [...new Set(folders.map(({ name }) => name))];
    const view = folders.length > 0 ? { sharedFolders: names, guestFolders: folders } : {};
    if (JSON.stringify(view) !== JSON.stringify(this.#view)) this.#view = view;
    return this.#view;
  }

  #definitions() {
    const recorded = [...this.#records.folders()].map(([id, it]) => [id, it.definition] as const);
    return new Map([...recorded, ...this.#topic.announcedFolders()]);
  }

  #all(pool: PoolView): GuestFolderView[] {
    const [topic, parcels] = [this.#topic, this.#parcels];
    return [...this.#definitions()].map(([id, definition]) => {
      const [opened, online] = [topic.opened.get(id), topic.computersOf(id)];
      const left = this.#opened.get(id)?.left;
      const listed = [opened?.revision, opened?.isCurrent, opened?.isPartial];
      // Only a computer that writes records reads parcels.
      const takers = this.#records.computersOf(id).filter(({ writes }) => writes);
      const mayWrite =
        this.#records.mayWrite && isWriter(topic.host, definition, this.#room.deviceId);
      const waiting = parcels.untaken(id);
      const isStuck = ({ id }: Parcel) =>
        !pool.mailbox?.isOn || ['tooLarge', 'noRoom'].includes(pool.mailbox.files[id]?.state ?? '');
      const isTakerOn = takers.some(({ device }) => online.includes(device));
      const elsewhere = !isTakerOn && waiting.some(isStuck) ? 'here' : 'leaving';
      return {
        id,
        name: definition.name,
        isOnline: online.length > 0,
        mayWrite: mayWrite && takers.length > 0,
        waiting: waiting.length,
        waitsIn: waiting.every((it) => parcels.isLeft(it, pool)) ? 'mailbox' : elsewhere,
        revision: [
          ...listed,
          left?.unreadCount,
          pool.mailbox?.listed?.length,
          waiting.length,
        ].join(),
      };
    });
  }

  async #with<T>(id: string, run: (folder: GuestFolder) => Acted<T>): Acted<T> {
    await this.#room.allEntries();
    const definition = this.#definitions().get(id);
    if (definition === undefined) return failed('FOLDER_UNKNOWN');
    const host = { room: this.#room, topic: this.#topic, parcels: this.#parcels };
    const opening = this.#folders.get(id) ?? GuestFolder.open(host, id, definition);
    this.#folders.set(id, opening);
    const folder = await opening.catch((cause: unknown) => {
      this.#folders.delete(id);
      throw cause;
    });
    if (!this.#opened.has(id)) {
      this.#opened.set(id, folder);
      this.onPublished();
    }
    return run(folder);
  }

  #writing<T>(id: string, run: (folder: GuestFolder) => Acted<T>): Acted<T> {
    return this.#with(id, async (folder) =>
      this.#room.view().guestFolders?.find((it) => it.id === id)?.mayWrite
        ? run(folder)
        : failed('FOLDER_READ_ONLY'),
    );
  }

  /** Withdraws the parcels that a computer has taken, renews old ones, and forgets the names in a folder that all computers have left. */
  async #tidy(): Promise<void> {
    const [room, parcels] = [this.#room, this.#parcels];
    const { platform, writer } = room.host;
    await room.allEntries();
    const gone = this.#recorded.filter((id) => !this.#records.folders().has(id));
    this.#recorded = [...this.#records.folders().keys()];
    for (const id of gone) {
      const rows = await platform.store.list(rowKeys.folderBatches(room.ref[1], id));
      await Promise.all(rows.map(([key]) => writer.erase(key)));
    }
    if (!this.#records.mayWrite || room.scope.isClosed) return;
    const untaken = parcels.untaken();
    const taken = parcels.all().filter((it) => parcels.isOwn(it) && !untaken.includes(it));
    await Promise.all(taken.slice(0, WITHDRAWALS.atOnce).map((it) => parcels.withdraw(it)));
    if (taken.length > WITHDRAWALS.atOnce)
      await new Promise<void>((resolve) => platform.clock.after(WITHDRAWALS.pauseMs, resolve));
    const old = untaken.filter((it) => parcels.isOld(it) && this.#recorded.includes(it.folder));
    for (const parcel of room.view().mailbox?.isOn ? old : []) {
      const content = await parcels.open(parcel);
      if (!content?.batches.length || room.scope.isClosed) continue;
      await parcels.send(parcel.folder, content);
      await parcels.withdraw(parcel);
    }
  }
}
