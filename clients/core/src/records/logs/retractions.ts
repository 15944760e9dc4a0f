// Stores retractions by the id of the retracted record. Retractions have their own rows, because the retracted record
// may arrive, or be read, long after its retraction.

import { type Bytes, decodeCbor, encodeCbor, map, oneOf, toHex } from '@rockpool/protocol';
import type { StorePort } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';

const rowSchema = map({ v: oneOf(1), byOwner: oneOf(0, 1) });
const ROW_BYTES_MAX = 64;

export class Retractions {
  readonly #prefix: string;
  readonly #writer: RowWriter;
  /** For each record id, the users (hex ids) who retracted the record, and whether each did so as an owner of the pool. */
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

  /** Returns false if the retraction was already known. */
  add(of: Bytes, user: string, byOwner: boolean): boolean {
    const id = toHex(of);
    if (!this.#remember(id, user, byOwner)) return false;
    const row = encodeCbor({ v: 1, byOwner: byOwner ? 1 : 0 });
    // If the write fails, the retraction is found again at the next start, because its record is tagged in the index.
    this.#writer.putUnawaited(`${this.#prefix}${id}/${user}`, row);
    return true;
  }

  /**
   * Removes a user's retraction if `isWhole` is true. Otherwise only takes away its owner's authority, so that it
   * applies only if the user wrote the record. Returns false if nothing changes.
   */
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

  /** Returns true if the author of the record with this id, or an owner, has retracted the record. */
  has(id: string, author: string | undefined): boolean {
    const users = this.#byId.get(id);
    if (users === undefined) return false;
    return (author !== undefined && users.has(author)) || [...users.values()].includes(true);
  }
}
