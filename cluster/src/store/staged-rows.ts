// Rows that are staged but not durable yet, and how reads merge them with the rows on the disk.

import type { Cursor, KeyRange, KeyValue } from '@rockpool/storage';
import { HEAD_BYTES, KEY_KIND, OTHER_SIDE, rowHeadBytes } from '../format/store-key.ts';
import { payloadOf } from './verify-store.ts';

export interface Staged {
  readonly key: Uint8Array;
  readonly payload: Uint8Array | null;
}

/** A staged row with the names under which it is kept, which are costly to compute again. */
export interface NamedRow extends Staged {
  readonly slot: string;
  readonly name: string;
}

/** Staged rows, grouped by slot, so that a read of one slot need not search all of them. */
export class StagedRows {
  readonly #slots = new Map<string, Map<string, Staged>>();

  get(key: Uint8Array): Staged | undefined {
    const name = latin1Of(key);
    return this.#slots.get(slotName(name))?.get(name);
  }

  set({ key, payload }: Staged): NamedRow {
    const name = latin1Of(key);
    const slot = slotName(name);
    const row = { key, payload, slot, name };
    const rows = this.#slots.get(slot);
    if (rows === undefined) this.#slots.set(slot, new Map([[name, row]]));
    else rows.set(name, row);
    return row;
  }

  /** The row is durable. A newer staged row with the same key stays. */
  release(row: NamedRow): void {
    const { slot, name } = row;
    const rows = this.#slots.get(slot);
    if (rows?.get(name) !== row) return;
    rows.delete(name);
    if (rows.size === 0) this.#slots.delete(slot);
  }

  /** Staged rows of a range within one slot, or within the rows of a group that have no slot. */
  within({ from, to }: KeyRange): Map<string, Staged> {
    const first = latin1Of(from);
    return select(this.#slots.get(slotName(first)), first, latin1Of(to));
  }

  /** Staged rows of a range that spans several slots; searches everything that is staged. */
  across({ from, to }: KeyRange): Map<string, Staged> {
    const [first, end] = [latin1Of(from), latin1Of(to)];
    const found = new Map<string, Staged>();
    for (const rows of this.#slots.values()) {
      for (const [name, row] of select(rows, first, end)) found.set(name, row);
    }
    return found;
  }
}

function select(
  rows: ReadonlyMap<string, Staged> | undefined,
  from: string,
  to: string,
): Map<string, Staged> {
  const found = new Map<string, Staged>();
  if (rows === undefined) return found;
  for (const [name, row] of rows) if (name >= from && name < to) found.set(name, row);
  return found;
}

/** The common start of all keys of one slot; rows of the group itself have no slot. */
function slotName(name: string): string {
  const kind = name.charCodeAt(0);
  const hasSlot = kind === KEY_KIND.row || kind === KEY_KIND.row + OTHER_SIDE;
  return name.slice(0, hasSlot ? rowHeadBytes(0) : HEAD_BYTES);
}

/**
 * The first rows of a cursor. A cursor returns fewer rows than requested if they are large; only an empty
 * page means the end.
 */
export async function firstOf(cursor: Cursor, limit: number): Promise<readonly KeyValue[]> {
  const found: KeyValue[] = [];
  while (found.length < limit) {
    const page = await cursor.next(limit - found.length);
    if (page.length === 0) break;
    found.push(...page);
  }
  return found;
}

export function mergeRows(
  stored: readonly KeyValue[],
  staged: ReadonlyMap<string, Staged>,
  limit: number,
): KeyValue[] {
  const rows: KeyValue[] = [];
  for (const [key, value] of stored) {
    if (!staged.has(latin1Of(key))) rows.push([key, payloadOf(key, value)]);
  }
  for (const { key, payload } of staged.values()) {
    if (payload !== null) rows.push([key, payload]);
  }
  return rows.sort(([a], [b]) => Buffer.compare(a, b)).slice(0, limit);
}

/** The key's bytes as a latin1 string. These strings sort like the keys. */
export function latin1Of(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.byteLength).toString('latin1');
}
