// [FILE-21] The received files that a device may leave to the backups of its pools, as they are listed at one moment.

import { catchUp, namespacesOf } from '../../mailbox/pool-namespaces.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { Id } from '../../view/entries.ts';

export class BackedUpFiles {
  readonly #spare: ReadonlyMap<OpenPool, ReadonlySet<Id>>;

  constructor(openPools: ReadonlyMap<string, OpenPool>) {
    const joined = [...openPools.values()].filter(({ isMember }) => isMember);
    // "My devices" keeps all its files.
    const spareIn = (openPool: OpenPool) =>
      new Set(openPool.isOwn ? [] : namespacesOf(openPool).backup.spareFiles());
    this.#spare = new Map(joined.map((openPool) => [openPool, spareIn(openPool)]));
  }

  /** Lets the pools that offer these files list their backups. A pool that was opened only to count its files has not. */
  async list(fileIds: readonly string[]): Promise<void> {
    const due = [...this.#spare.keys()].filter(
      (openPool) =>
        !openPool.isOwn &&
        namespacesOf(openPool).backup.lacksListOfFiles &&
        fileIds.some((id) => [...openPool.files.entriesOf(id)].length > 0),
    );
    await Promise.all(due.map(catchUp));
  }

  /** Each pool in which the file is offered must have it, because each has other members. */
  has(fileId: string): boolean {
    const offers = this.#offersOf(fileId);
    return (
      offers.length > 0 && offers.every(({ openPool, id }) => this.#spare.get(openPool)?.has(id))
    );
  }

  /** [BKP-18] A backup ends with the last member of its pool. */
  outlastsLeaving(fileId: string): boolean {
    return (
      this.has(fileId) &&
      this.#offersOf(fileId).every(({ openPool }) => openPool.members.all().size > 1)
    );
  }

  /** Downloads the file once more, and resolves with whether it may be deleted here. */
  async confirm(fileId: string): Promise<boolean> {
    if (!this.has(fileId)) return false;
    const offers = this.#offersOf(fileId);
    for (const { openPool, id } of offers)
      if (!(await namespacesOf(openPool).backup.readBack(id))) return false;
    // It may have been forwarded meanwhile.
    return this.#offersOf(fileId).length === offers.length && this.has(fileId);
  }

  #offersOf(fileId: string) {
    return [...this.#spare.keys()].flatMap((openPool) =>
      Array.from(openPool.files.entriesOf(fileId), (id) => ({ openPool, id })),
    );
  }
}
