// [FILE-21] The received files that a device may leave to the backups of its pools, as they are listed at one moment.

import { boxesOf, catchUp } from '../../mailbox/pool-boxes.ts';
import type { Room } from '../../pool/room.ts';
import type { Id } from '../../view/entries.ts';

export class BackedUpFiles {
  readonly #spare: ReadonlyMap<Room, ReadonlySet<Id>>;

  constructor(rooms: ReadonlyMap<string, Room>) {
    const joined = [...rooms.values()].filter(({ isMember }) => isMember);
    // "My devices" keeps all its files.
    const spareIn = (room: Room) => new Set(room.isOwn ? [] : boxesOf(room).backup.spareFiles());
    this.#spare = new Map(joined.map((room) => [room, spareIn(room)]));
  }

  /** Lets the pools that offer these files list their backups. A pool that was opened only to count its files has not. */
  async list(fileIds: readonly string[]): Promise<void> {
    const due = [...this.#spare.keys()].filter(
      (room) =>
        !room.isOwn &&
        boxesOf(room).backup.lacksListOfFiles &&
        fileIds.some((id) => [...room.files.entriesOf(id)].length > 0),
    );
    await Promise.all(due.map(catchUp));
  }

  /** Each pool in which the file is offered must have it, because each has other members. */
  has(fileId: string): boolean {
    const offers = this.#offersOf(fileId);
    return offers.length > 0 && offers.every(({ room, id }) => this.#spare.get(room)?.has(id));
  }

  /** [BKP-18] A backup ends with the last member of its pool. */
  outlastsLeaving(fileId: string): boolean {
    return (
      this.has(fileId) && this.#offersOf(fileId).every(({ room }) => room.members.all().size > 1)
    );
  }

  /** Downloads the file once more, and resolves with whether it may be deleted here. */
  async confirm(fileId: string): Promise<boolean> {
    if (!this.has(fileId)) return false;
    const offers = this.#offersOf(fileId);
    for (const { room, id } of offers) if (!(await boxesOf(room).backup.readBack(id))) return false;
    // It may have been forwarded meanwhile.
    return this.#offersOf(fileId).length === offers.length && this.has(fileId);
  }

  #offersOf(fileId: string) {
    return [...this.#spare.keys()].flatMap((room) =>
      Array.from(room.files.entriesOf(fileId), (id) => ({ room, id })),
    );
  }
}
