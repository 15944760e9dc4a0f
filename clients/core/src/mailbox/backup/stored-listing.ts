// [BKP-16] Keeps a backup's listing and keys from one opening to the next, so that a visit reads only what has changed. The row only
// saves work: without it the backup is read again.

import {
  array,
  type Bytes,
  bytesUpTo,
  decodeCbor,
  encodeCbor,
  equalBytes,
  map,
  oneOf,
  type ShapeType,
  tuple,
  uint,
} from '@rockpool/protocol';
import { MAILBOX_NAME_BYTES_MAX, MAILBOX_RANGES_MAX } from '@rockpool/protocol/limits';
import { Turns } from '../../base/turns.ts';
import type { Room } from '../../pool/room.ts';
import { type Box, idOf, type Stream, UNLISTED } from '../box.ts';
import { storedKeyShape } from '../forms.ts';
import type { Keys } from '../keys.ts';
import { STORED_LISTING_BYTES_MAX } from './limits.ts';

const streamShape = map(
  {
    account: bytesUpTo(32),
    kind: oneOf('key', 'records', 'file'),
    name: bytesUpTo(MAILBOX_NAME_BYTES_MAX),
    ranges: array(tuple(uint(), uint()), MAILBOX_RANGES_MAX),
  },
  /** What this device has put, and has not seen listed since, has no version. */
  { version: uint(), writtenMs: uint() },
);
const rowShape = map({
  v: oneOf(1),
  user: bytesUpTo(32),
  cursor: bytesUpTo(32),
  streams: array(streamShape, STORED_LISTING_BYTES_MAX),
  keys: array(storedKeyShape, STORED_LISTING_BYTES_MAX),
});

export class StoredListing {
  readonly #room: Room;
  readonly #box: Box;
  readonly #keys: Keys | undefined;
  readonly #rowKey: string;
  readonly #looks = new Turns();
  readonly #loaded = new WeakSet<Stream>();
  #hasLooked = false;
  /** The result of the first look, until it is stored. Undefined if the row has it already. */
  #unsaved: { readonly cursor: Bytes; readonly streams: readonly Stream[] } | undefined;

  /** Without `keys`, it is the listing of the files. */
  constructor(room: Room, box: Box, keys?: Keys) {
    this.#room = room;
    this.#box = box;
    this.#keys = keys;
    this.#rowKey = `mailboxLeft/${room.id}/${keys ? 'backupListing' : 'backupFiles'}`;
  }

  /** Whether the stream has not changed since an earlier opening has read the backup to the end. */
  readonly has = (stream: Stream): boolean => this.#loaded.has(stream);

  look(): Promise<void> {
    return this.#looks.run(() => (this.#hasLooked ? this.#box.look() : this.#lookFirst()));
  }

  async #lookFirst(): Promise<void> {
    const box = this.#box;
    const row = await this.#read();
    const loaded = (row?.streams ?? []).map((it) => ({ version: UNLISTED, ...it, id: idOf(it) }));
    for (const stream of loaded) this.#loaded.add(stream);
    box.streams = new Map(loaded.map((it) => [it.id, it]));
    box.cursor = row?.cursor;
    try {
      await box.look();
    } catch (cause) {
      // What the backup has not confirmed must not count as listed.
      box.streams = new Map();
      box.cursor = undefined;
      throw cause;
    }
    this.#hasLooked = true;
    this.#keys?.restore(row?.keys ?? []);
    const { cursor, streams } = box;
    const isStored = row ? cursor && equalBytes(cursor, row.cursor) : streams.size === 0;
    this.#unsaved = cursor && !isStored ? { cursor, streams: [...streams.values()] } : undefined;
  }

  async #read(): Promise<ShapeType<typeof rowShape> | undefined> {
    const bytes = await this.#room.host.platform.store.get(this.#rowKey);
    const row = bytes && decodeCbor(bytes, rowShape, STORED_LISTING_BYTES_MAX);
    // Another person may sign in here after a sign-in has expired, and may be a late member.
    return row?.ok && equalBytes(row.value.user, this.#room.self.user[1]) ? row.value : undefined;
  }

  /** The row may have megabytes, so it is written at most once while the room is open. */
  save(): void {
    if (this.#unsaved === undefined) return;
    const { cursor, streams } = this.#unsaved;
    this.#unsaved = undefined;
    const listed = streams.map(({ id: _, version, ...it }) =>
      version === UNLISTED ? it : { ...it, version },
    );
    const row = {
      v: 1,
      user: this.#room.self.user[1],
      cursor,
      streams: listed,
      keys: this.#keys?.stored() ?? [],
    };
    this.#room.host.writer.putUnawaited(this.#rowKey, encodeCbor(row));
  }
}
