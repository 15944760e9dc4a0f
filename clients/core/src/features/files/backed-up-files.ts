// [FILE-21] Decides which received files a device may delete because the backups of its pools have them. An instance is
// a snapshot of the backups' listings.

import { catchUp, namespacesOf } from '../../mailbox/pool-namespaces.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { Id } from '../../view/entries.ts';

export class BackedUpFiles {
  readonly #backedUpEntryIds: ReadonlyMap<OpenPool, ReadonlySet<Id>>;

  constructor(openPools: ReadonlyMap<string, OpenPool>) {
    const joined = [...openPools.values()].filter(({ isMember }) => isMember);
    // "My devices" keeps all its files.
    const spareIn = (openPool: OpenPool) =>
      new Set(openPool.isOwn ? [] : namespacesOf(openPool).backup.spareFiles());
    this.#backedUpEntryIds = new Map(joined.map((openPool) => [openPool, spareIn(openPool)]));
  }

  /**
   * Fetches the backup's list of files for each pool that has one of these files. A pool that was opened only to count
   * its files does not have that list yet.
   */
  async list(fileIds: readonly string[]): Promise<void> {
    const due = [...this.#backedUpEntryIds.keys()].filter(
      (openPool) =>
        !openPool.isOwn &&
        namespacesOf(openPool).backup.lacksListOfFiles &&
        fileIds.some((id) => [...openPool.files.entriesOf(id)].length > 0),
    );
    await Promise.all(due.map(catchUp));
  }

  /** A file that was sent in several pools must be in each pool's backup, because members can read only their own. */
  has(fileId: string): boolean {
    const offers = this.#offersOf(fileId);
    return (
      offers.length > 0 &&
      offers.every(({ openPool, id }) => this.#backedUpEntryIds.get(openPool)?.has(id))
    );
  }

  /**
   * [BKP-18] Returns whether the backups would keep the file if this person left, because a backup ends when its pool's
   * last member leaves.
   */
  outlastsLeaving(fileId: string): boolean {
    return (
      this.has(fileId) &&
      this.#offersOf(fileId).every(({ openPool }) => openPool.members.all().size > 1)
    );
  }

  /** Downloads the file once more from each backup, and resolves to whether the file may be deleted on this device. */
  async confirm(fileId: string): Promise<boolean> {
    if (!this.has(fileId)) return false;
    const offers = this.#offersOf(fileId);
    for (const { openPool, id } of offers)
      if (!(await namespacesOf(openPool).backup.readBack(id))) return false;
    // The offers are checked again, because the file may have been forwarded during the download.
    return this.#offersOf(fileId).length === offers.length && this.has(fileId);
  }

  #offersOf(fileId: string) {
    return [...this.#backedUpEntryIds.keys()].flatMap((openPool) =>
      Array.from(openPool.files.entriesOf(fileId), (id) => ({ openPool, id })),
    );
  }
}
