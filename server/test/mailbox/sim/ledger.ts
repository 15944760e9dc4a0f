// Devices that put and drop mail and objects, and the ledger of what they were told.

import { crc32 } from 'node:zlib';
import type { Random } from '@rockpool/cluster/testing';
import { MAILBOX_ITEM_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import { sliceOf } from '../../../src/mailbox/requests.ts';
import { dataKeyIn, idIn, itemKey } from '../../../src/mailbox/rows.ts';
import { enqueue, expectRefusal, type Mailbox } from './machine.ts';
import type { Stored } from './memory-disk.ts';

const POOL = 'ab'.repeat(32);
const ASKER = { pool: Buffer.from(POOL, 'hex'), user: Buffer.from(POOL, 'hex'), owner: 0 } as const;
const KEPT_MAX = 25;
/** A few of these fill an answer to a standby. */
const LARGE = new Uint8Array(400_000);

export interface Entry {
  readonly kind: 'records' | 'file' | 'object';
  readonly id: number;
  /** Undefined while a request for it is open, or has failed. */
  isThere: boolean | undefined;
  /** Of the row of an item. */
  key?: Buffer | undefined;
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
  const { kind, id, isThere, key } = entry;
  if (key === undefined) return objects.has(nameOf(id)) === isThere;
  const hasItem = rows.has(key.toString('hex'));
  const hasBytes =
    kind === 'file' ? blocks.has(idIn(key)) : rows.has(dataKeyIn(key).toString('hex'));
  return isThere ? hasItem && hasBytes : !hasItem && !hasBytes;
}

/** Objects are written as the backups do it. */
async function change(
  { keeper: { store }, journal, turns }: Mailbox,
  entry: Entry,
  isPut: boolean,
) {
  const { kind, id } = entry;
  if (kind === 'object')
    return enqueue(turns, isPut ? journal.put(nameOf(id), dataOf(id)) : journal.remove(nameOf(id)));
  const part = { account: ASKER.user, kind, name: Uint8Array.of(id % 3), from: id, to: id + 1 };
  if (!isPut) return store.drop(ASKER, [part]);
  await store.put(ASKER, [{ ...part, data: dataOf(id), lifeMs: MAILBOX_ITEM_LIFE_MAX_MS }]);
  const [item] = store.catalog.find(POOL, POOL, sliceOf(part));
  entry.key = item && itemKey(POOL, item);
}

const nameOf = (id: number) => `v1/${String(id % 3).repeat(64)}/state/${id}-${crc32(dataOf(id))}`;
const dataOf = (id: number) => (id % 8 === 0 ? LARGE : Uint8Array.of(1));
