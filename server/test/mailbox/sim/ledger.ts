// Devices that put and drop mail and objects, and the ledger of what they were told.

import type { Random } from '@rockpool/cluster/testing';
import { Refusal } from '../../../src/mailbox/refusal.ts';
import { dataKey, encodeItem, itemKey } from '../../../src/mailbox/rows.ts';
import { expectRefusal, inTurn, type Mailbox } from './machine.ts';
import type { Stored } from './memory-disk.ts';

const POOL = 'ab'.repeat(32);
const KEPT_MAX = 25;
/** A few of these fill an answer to a standby. */
const LARGE = new Uint8Array(400_000);

export interface Entry {
  readonly kind: 'records' | 'file' | 'object';
  readonly id: number;
  /** Undefined while a request for it is open, or has failed. */
  isThere: boolean | undefined;
}

export class Ledger {
  readonly entries: Entry[] = [];
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Resolves to the entry if the mailbox has acknowledged its change. */
  async request(mailbox: Mailbox, uploadMs = 0): Promise<Entry | undefined> {
    if (uploadMs > 0) await mailbox.process.sleep(uploadMs);
    const kept = this.entries.filter(({ isThere }) => isThere);
    const isPut = !this.#random.chance(kept.length / KEPT_MAX / 2);
    const kind = this.#random.pick(['records', 'file', 'object'] as const);
    const entry = isPut
      ? { kind, id: this.entries.length + 1, isThere: undefined }
      : this.#random.pick(kept);
    if (isPut) this.entries.push(entry);
    entry.isThere = undefined;
    try {
      await mailbox.role.serve(() => change(mailbox, entry, isPut));
    } catch (error) {
      return void expectRefusal(error);
    }
    entry.isThere = isPut;
    return entry;
  }

  /** The acknowledged changes that this disk lacks. */
  lacking(stored: Stored): readonly Entry[] {
    return this.entries.filter((entry) => entry.isThere !== undefined && !agrees(stored, entry));
  }
}

export function agrees({ rows, blocks, objects }: Stored, entry: Entry): boolean {
  const { kind, id, isThere } = entry;
  if (kind === 'object') return objects.has(nameOf(id)) === isThere;
  const hasItem = rows.has(itemKey(POOL, rowOf(entry)).toString('hex'));
  const hasBytes = kind === 'file' ? blocks.has(id) : rows.has(dataKey(POOL, id).toString('hex'));
  return isThere ? hasItem && hasBytes : !hasItem && !hasBytes;
}

/** Writes as the store and the backups do. */
async function change({ disk, keeper, journal, turns }: Mailbox, entry: Entry, isPut: boolean) {
  const { kind, id } = entry;
  if (kind === 'object')
    return inTurn(turns, isPut ? journal.put(nameOf(id), dataOf(id)) : journal.remove(nameOf(id)));
  const [row, { replica }] = [rowOf(entry), keeper];
  const operations = [{ key: itemKey(POOL, row), payload: isPut ? encodeItem(row) : null }];
  const inRow = { key: dataKey(POOL, id), payload: isPut ? dataOf(id) : null };
  const added = kind === 'file' && isPut ? [{ id, data: dataOf(id) }] : [];
  const gone = kind === 'file' && !isPut ? [id] : [];
  await disk.blocks.write(added);
  if (keeper.isCopy || replica !== keeper.replica) throw new Refusal('noActive');
  await replica.commit(kind === 'file' ? operations : [...operations, inRow], added, gone);
  await disk.blocks.remove(gone);
}

const nameOf = (id: number) => `v1/${String(id % 3).repeat(64)}/state/${id}`;
const dataOf = (id: number) => (id % 8 === 0 ? LARGE : Uint8Array.of(1));

function rowOf({ kind, id }: Entry) {
  return {
    ...{ pool: POOL, account: POOL, reader: undefined, name: '01', id, order: id },
    ...{ from: id, to: id + 1, bytes: dataOf(id).length, expiryMs: Infinity },
    kind: kind === 'file' ? kind : ('records' as const),
  };
}
