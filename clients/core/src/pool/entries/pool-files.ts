// Tracks the files that one pool's entries offer. Entries arrive in any order, and several entries may offer the same
// file.

import type { Bytes } from '@rockpool/protocol';
import { memberAudience } from '../../blocks/files/audience.ts';
import { offerKey, requestKey } from '../../blocks/files/file-use.ts';
import { fileId, type SharedFile } from '../../blocks/files/shared-file.ts';
import type { Swarm } from '../../blocks/files/swarm.ts';
import type { FileEntry } from '../../view/entries.ts';
import type { Written } from '../rules/rules.ts';
import { type TransferPeople, transferView } from './transfer-view.ts';

/** The sender and the recipient of a whisper, as user ids in hex. */
export interface WhisperParties {
  readonly from: string;
  readonly to: string;
}

export interface FileOfEntry {
  readonly root: Bytes;
  readonly size: number;
  /** If true, the file is downloaded without a request, provided that it is small. */
  readonly isAutomatic: boolean;
  readonly whispered?: WhisperParties | undefined;
  readonly timeMs?: number;
  readonly written?: Written;
}

/** Stands in for the entry of a file that a feature shares outside the timeline. `id` names a second-log record. */
export interface UnshownEntry
  extends Pick<FileEntry, 'id' | 'deviceId' | 'timeMs' | 'mine' | 'author'> {
  /**
   * Returns the devices (hex ids) that still need the file, or `anybody` if any device may ask for the file while its
   * author is offline.
   */
  recipients(): readonly string[] | 'anybody';
}

export interface OfferedFile {
  readonly id: string;
  readonly root: Bytes;
  readonly size: number;
  isAutomatic: boolean;
  /** The ids of the entries that offer the file. */
  readonly entries: Set<string>;
}

export interface PoolFilesDeps extends TransferPeople {
  /** The pool's id in hex. */
  readonly pool: string;
  /** This user's id, in hex. */
  readonly self: string;
  readonly swarm: Swarm;
  /** Returns the id (hex) of the user to whom the device belongs. */
  userOf(device: string): string | undefined;
  /** Shows the changed transfer state of an entry's file. */
  show(entryId: string, transfer: FileEntry['transfer']): void;
  /** Called when `awaitedAuthors` may have grown. */
  onAwaited(): void;
  /** Called when the user has asked for the file of this entry. */
  onRequested(entryId: string, root: Bytes): void;
}

export class PoolFiles {
  readonly #deps: PoolFilesDeps;
  readonly #byId = new Map<string, OfferedFile>();
  readonly #byEntry = new Map<string, OfferedFile>();
  /** The sender and recipient of each whispered file, by entry id. */
  readonly #whispered = new Map<string, WhisperParties>();
  /** When each offer was written, by entry id. */
  readonly #written = new Map<string, Written>();
  /** The offers that features make without showing them, by entry id. */
  readonly #unshown = new Map<string, UnshownEntry>();

  constructor(deps: PoolFilesDeps) {
    this.#deps = deps;
  }

  /** Adds a file entry. Returns its transfer state; later changes are passed to `show`. */
  add(entryId: string, offer: FileOfEntry): FileEntry['transfer'] {
    const { root, size, isAutomatic, whispered } = offer;
    const id = fileId(root, size);
    const file = this.#byId.get(id) ?? { id, root, size, isAutomatic, entries: new Set<string>() };
    file.isAutomatic ||= isAutomatic;
    file.entries.add(entryId);
    this.#byId.set(id, file);
    this.#byEntry.set(entryId, file);
    if (whispered !== undefined) this.#whispered.set(entryId, whispered);
    if (offer.written !== undefined) this.#written.set(entryId, offer.written);
    // `#offer` updates the transfer state itself, because a pool that is still opening gets no events from the swarm,
    // which transfers the files.
    void this.#offer(entryId, file, isAutomatic ? offer.timeMs : undefined);
    return this.#transfer(file, whispered);
  }

  /** Adds a file that has no visible entry and is downloaded only on request. */
  addUnshown(entry: UnshownEntry, file: Pick<FileOfEntry, 'root' | 'size'>): void {
    this.#unshown.set(entry.id, entry);
    this.add(entry.id, { ...file, isAutomatic: false });
  }

  unshown(): Iterable<UnshownEntry> {
    return this.#unshown.values();
  }

  /** [FILE-9] Returns the audiences (groups of devices) with which a file is exchanged. */
  audiences(whispered: WhisperParties | undefined): readonly string[] {
    const { pool, self } = this.#deps;
    if (whispered === undefined) return [pool];
    const users = whispered.from === self ? [self, whispered.to] : [whispered.from];
    return users.map((user) => memberAudience(pool, user));
  }

  #audiencesOf(entryId: string): readonly string[] {
    return this.audiences(this.#whispered.get(entryId));
  }

  async #offer(entryId: string, file: OfferedFile, offeredMs = 0): Promise<void> {
    const { root, size, isAutomatic } = file;
    const { swarm, pool } = this.#deps;
    const offer = { root, size, offeredMs, ...(isAutomatic && { automaticIn: pool }) };
    await Promise.all(
      this.#audiencesOf(entryId).map((audience) => swarm.addOffer({ ...offer, audience })),
    );
    this.#onOffered(entryId, file);
  }

  /** Downloads the file of an entry, even if the file is large. Returns false if the entry has no file. */
  async fetch(entryId: string): Promise<boolean> {
    const file = this.#byEntry.get(entryId);
    if (file === undefined) return false;
    this.#deps.onRequested(entryId, file.root);
    for (const audience of this.#audiencesOf(entryId)) {
      await this.#deps.swarm.fetch(audience, file.root, file.size);
    }
    this.#onOffered(entryId, file);
    return true;
  }

  /** Lets `swarm.read` download parts of an entry's file. */
  async prepareReads(entryId: string): Promise<void> {
    const file = this.#byEntry.get(entryId);
    if (file === undefined) return;
    for (const audience of this.#audiencesOf(entryId)) {
      await this.#deps.swarm.register(audience, file.root, file.size);
    }
  }

  #onOffered(entryId: string, { id }: OfferedFile): void {
    const { swarm, self, onAwaited } = this.#deps;
    const whispered = this.#whispered.get(entryId);
    // Every device of a whisper's author serves the file, whichever of those devices sent the whisper.
    if (whispered?.from === self) for (const to of this.audiences(whispered)) swarm.serve(id, to);
    if (whispered !== undefined) onAwaited();
    this.changed(id);
  }

  /** Returns the authors (hex user ids) of whispered files that this device waits for. Nobody else can serve those files. */
  awaitedAuthors(): ReadonlySet<string> {
    const isAwaited = ([entryId]: [string, WhisperParties]) => {
      const file = this.#deps.swarm.file(this.#byEntry.get(entryId)?.id ?? '');
      return file?.wanted === true && !file.complete;
    };
    return new Set([...this.#whispered].filter(isAwaited).map(([, { from }]) => from));
  }

  /** Returns true if the file is complete on this device, and is served to the audiences of all its entries. */
  isServed({ entries }: OfferedFile): boolean {
    return [...entries].every((entryId) => this.hasCome(entryId));
  }

  /**
   * [FILE-5] Returns true if the file is complete here, and this device serves it to the devices that see this entry.
   * Being complete is not enough: anybody could post the root hash of a file that this device has from another pool.
   */
  hasCome(entryId: string): boolean {
    const file = this.#deps.swarm.file(this.#byEntry.get(entryId)?.id ?? '');
    return (
      file?.complete === true && this.#audiencesOf(entryId).every((it) => file.servedPools.has(it))
    );
  }

  /** Returns true if this entry alone makes this device download its file, automatically or on request. */
  wouldFetch(entryId: string): boolean {
    const file = this.#byEntry.get(entryId);
    return file !== undefined && (this.isRequested(entryId) || this.#downloadsAutomatically(file));
  }

  /** Returns true if somebody on this device has asked for the entry's file. */
  isRequested(entryId: string): boolean {
    const requests = this.#deps.swarm.file(this.#byEntry.get(entryId)?.id ?? '')?.use.requests;
    return this.#audiencesOf(entryId).every((it) => requests?.has(requestKey(it)));
  }

  #downloadsAutomatically({ isAutomatic, size }: OfferedFile): boolean {
    return isAutomatic && this.#deps.swarm.settings.comesByItself(this.#deps.pool, size);
  }

  /** Adds the content of an offered file, which comes from an export. */
  async addContent(content: SharedFile): Promise<void> {
    const file = this.#byId.get(content.id);
    const entries = [...(file?.entries ?? [])];
    if (file === undefined) return content.removeContent();
    const audiences = new Set(entries.flatMap((entryId) => this.#audiencesOf(entryId)));
    await this.#deps.swarm.shareFile([...audiences], content);
    // The offers are added again, because the pool's devices do not yet know of a large file that nobody has asked for.
    await Promise.all(entries.map((entryId) => this.#offer(entryId, file)));
  }

  /** Turns automatic downloads on or off for the files of these entries. Turning them off stops downloads that have begun. */
  setAutomatic(entries: readonly FileEntry[], isAutomatic: boolean): void {
    for (const { id } of entries) {
      const file = this.#byEntry.get(id);
      if (file === undefined) continue;
      file.isAutomatic = isAutomatic;
      if (!isAutomatic) this.#deps.swarm.pause(file.id, false);
      void this.#offer(id, file);
    }
  }

  /** Retries the files that were not downloaded for lack of space. */
  retryWithoutSpace(): void {
    for (const [entryId, file] of this.#byEntry) {
      if (this.#deps.swarm.transferFacts(file.id)?.marks.lacksSpace)
        void this.#offer(entryId, file);
    }
  }

  remove(entryId: string): void {
    const file = this.#byEntry.get(entryId);
    this.#byEntry.delete(entryId);
    this.#whispered.delete(entryId);
    this.#written.delete(entryId);
    this.#unshown.delete(entryId);
    file?.entries.delete(entryId);
    if (file?.entries.size === 0) this.#byId.delete(file.id);
  }

  /**
   * Deletes a file's content after an entry that offered the file was deleted, unless another entry or pool still
   * offers the file.
   */
  async withdraw(id: string, whispered: WhisperParties | undefined): Promise<void> {
    const { swarm, pool } = this.#deps;
    const offering = swarm.runningOffer(id);
    // If the file is being sent again right now, the deletion is retried afterwards. Awaiting the send could deadlock,
    // because it may be waiting for the log that this deletion is changing.
    if (offering) return void offering.then(() => this.withdraw(id, whispered)).catch(() => {});
    const used = new Set([...this.entriesOf(id)].flatMap((entryId) => this.#audiencesOf(entryId)));
    const unused = this.audiences(whispered).filter((audience) => !used.has(audience));
    if (unused.length > 0) swarm.file(id)?.use.offers.delete(offerKey(pool, whispered?.to));
    await swarm.withdraw(id, unused);
  }

  /** Returns the file that an entry offers. */
  ofEntry(entryId: string): OfferedFile | undefined {
    return this.#byEntry.get(entryId);
  }

  /** Returns when an entry was written and, for a whisper, between whom. */
  offerOf(entryId: string) {
    return { whispered: this.#whispered.get(entryId), written: this.#written.get(entryId) };
  }

  all(): Iterable<OfferedFile> {
    return this.#byId.values();
  }

  /** Returns the ids of the entries that offer the file with this id. */
  entriesOf(id: string): Iterable<string> {
    return this.#byId.get(id)?.entries ?? [];
  }

  /** Returns when each entry that offers this file was written. */
  offersOf(id: string): readonly Written[] {
    return [...this.entriesOf(id)].flatMap((entryId) => this.#written.get(entryId) ?? []);
  }

  /** Shows the new transfer state of a file. */
  changed(id: string): void {
    const file = this.#byId.get(id);
    if (file === undefined) return;
    const { swarm, pool } = this.#deps;
    const forAll = this.#transfer(file);
    for (const entryId of file.entries) {
      const whispered = this.#whispered.get(entryId);
      const transfer = whispered === undefined ? forAll : this.#transfer(file, whispered);
      this.#deps.show(entryId, transfer);
      if (transfer.delivery.devices > 0) swarm.markSent(id, offerKey(pool, whispered?.to));
    }
  }

  /** Refreshes the names of the files' sources after names have changed. */
  showSources(): void {
    for (const file of this.#byId.values()) {
      if (this.#transfer(file).sources.length > 0) this.changed(file.id);
    }
  }

  #transfer(file: OfferedFile, whispered?: WhisperParties): FileEntry['transfer'] {
    const { swarm, pool, self } = this.#deps;
    const { id, size } = file;
    const isAutomatic = this.#downloadsAutomatically(file);
    const offer = { key: offerKey(pool, whispered?.to), size, isAutomatic };
    const isRecipient = (device: string) => this.#deps.userOf(device) === whispered?.to;
    // A file that this user whispered shows only the names of sender and recipient. Others may have the same content
    // from elsewhere, but it must not look as if the whisper went to them.
    const nameOf = (user: string) =>
      whispered?.to === self || [whispered?.to, self].includes(user)
        ? this.#deps.nameOf(user)
        : undefined;
    const people = whispered === undefined ? this.#deps : { ...this.#deps, isRecipient, nameOf };
    const view = transferView(swarm.transferFacts(id), offer, people);
    return swarm.stored.isLoaded(file.root) ? view : { ...view, isLoading: true };
  }
}
