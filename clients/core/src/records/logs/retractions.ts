// Retractions by the id of the retracted record. They are kept in rows of their own, because the record may arrive, or be
// read, long after them.

import { type Bytes, decodeCbor, encodeCbor, map, oneOf, toHex } from '@rockpool/protocol';
import type { StorePort } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';

const rowSchema = map({ v: oneOf(1), byOwner: oneOf(0, 1) });
const ROW_BYTES_MAX = 64;

export class Retractions {
  readonly #prefix: string;
  readonly #writer: RowWriter;
  /** By record id: who retracted it (users, hex), and whether as an owner of the pool. */
  readonly #byId = new Map<string, Map<string, boolean>>();

  constructor(writer: RowWriter, pool: Bytes) {
    this.#writer = writer;
    this.#prefix = rowKeys.retractions(pool);
  }

  async load(store: StorePort): Promise<void> {
    for (const [key, row] of await store.list(this.#prefix)) {
      const [id = '', user = ''] = key.slice(this.#prefix.length).split('/');
      const decoded = decodeCbor(row, rowSchema, ROW_BYTES_MAX);
      if (decoded.ok) this.#remember(id, user, decoded.value.byOwner === 1);
    }
  }

  get isEmpty(): boolean {
    return this.#byId.size === 0;
  }

  /** False if it was known. */
  add(of: Bytes, user: string, byOwner: boolean): boolean {
    const id = toHex(of);
    if (!this.#remember(id, user, byOwner)) return false;
    const row = encodeCbor({ v: 1, byOwner: byOwner ? 1 : 0 });
    // If this fails, the retraction is found again at the next start, because its record is marked.
    this.#writer.putUnawaited(`${this.#prefix}${id}/${user}`, row);
    return true;
  }

  /** The user's retraction counts only as that of an author, or with `isWhole` not at all. False if that changes nothing. */
  async undo(of: Bytes, user: string, isWhole: boolean): Promise<boolean> {
    const id = toHex(of);
    const users = this.#byId.get(id);
    if (users === undefined || !(isWhole ? users.has(user) : users.get(user))) return false;
    if (isWhole) users.delete(user);
    else users.set(user, false);
    const row = isWhole ? undefined : encodeCbor({ v: 1, byOwner: 0 });
    await this.#writer.put(`${this.#prefix}${id}/${user}`, row);
    return true;
  }

  #remember(id: string, user: string, byOwner: boolean): boolean {
    const users = this.#byId.get(id) ?? new Map<string, boolean>();
    this.#byId.set(id, users);
    if (users.has(user) && (users.get(user) === true || !byOwner)) return false;
    users.set(user, byOwner);
    return true;
  }

  /** Whether the author of the record with this id, or an owner, retracted it. */
  has(id: string, author: string | undefined): boolean {
    const users = this.#byId.get(id);
    if (users === undefined) return false;
    return (author !== undefined && users.has(author)) || [...users.values()].includes(true);
  }
}
