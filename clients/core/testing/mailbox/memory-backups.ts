// The server's backups of pools, with a map in place of its objects. No step waits for more than a promise, so virtual time stands still.

import { crc32 } from 'node:zlib';
import { type Bytes, encodeCbor } from '@rockpool/protocol';
import { BACKUP_PERSON_BYTES_MAX, BACKUP_UNDO_MS } from '@rockpool/protocol/limits';
import type { BackupItem, BackupRequest, BackupRequestName } from '@rockpool/protocol/mailbox';
import type { Item } from '../../../../server/src/mailbox/backup/listings.ts';
import { itemName, parseName, ROOT } from '../../../../server/src/mailbox/backup/names.ts';
import { deletedSchema, stateSchema } from '../../../../server/src/mailbox/backup/notes.ts';
import { PoolBackup } from '../../../../server/src/mailbox/backup/pool-backup.ts';
import { Usage } from '../../../../server/src/mailbox/backup/usage.ts';
import {
  type Asker,
  BACKUP_READ_ITEMS_MAX,
  chooseToRead,
  hex,
} from '../../../../server/src/mailbox/requests.ts';
import { decoded } from '../../src/mailbox/forms.ts';
import { type MailboxDisk, type StoreDeps, type StoredItem, told } from './store.ts';

export { POOL_LIMITS as BACKUP_POOL_LIMITS } from '../../../../server/src/mailbox/backup/usage.ts';

const SWEEP_EVERY_MS = 60_000;

export class MemoryBackups {
  readonly #deps: StoreDeps;
  readonly #objects = new Map<string, ReturnType<typeof objectOf>>();
  readonly #pools = new Map<string, PoolBackup>();
  #usage: Usage;
  /** Until the next change of an object. */
  #disk: MailboxDisk | undefined;
  #lastWork: Promise<unknown> = Promise.resolve();
  #lastOrder = 0;
  #sweepAtMs = 0;

  constructor(deps: StoreDeps) {
    this.#deps = deps;
    this.#usage = new Usage(deps.quotas);
  }

  get usedBytes(): number {
    return this.#usage.of('bytes');
  }

  get disk(): MailboxDisk {
    this.#disk ??= diskOf([...this.#objects.values()]);
    return this.#disk;
  }

  restore({ items, switches, limits = new Map() }: MailboxDisk): void {
    this.#objects.clear();
    this.#pools.clear();
    this.#disk = undefined;
    this.#usage = new Usage(this.#deps.quotas);
    let order = Math.max(this.#lastOrder, Math.floor(this.#deps.nowMs()) * 1000);
    const add = (pool: string, name: string, data: Bytes) =>
      this.#of(pool).found(this.#put(`${ROOT}${pool}/${name}`, data).parsed);
    for (const { pool, account, reader, name, data, writtenMs = 0, ...item } of items) {
      const kind = item.kind as BackupItem['kind'];
      const stream = {
        kind,
        account: hex(account),
        reader: reader && hex(reader),
        name: hex(name),
      };
      const facts = { ...item, writtenMs, bytes: data.length, order: ++order, crc: crc32(data) };
      add(pool, itemName(stream, facts), data);
      if (item.isDeleted) add(pool, `deleted/${++order}`, encodeCbor([facts.order]));
    }
    for (const pool of new Set([...switches.keys(), ...limits.keys()])) {
      const switched = switches.get(pool);
      const state = { switch: switched && { v: 1, ...switched }, limit: limits.get(pool) };
      add(pool, `state/${++order}`, encodeCbor(state));
    }
    this.#lastWork = Promise.all(this.#pools.values().map((it) => it.load()));
  }

  /** Reads the index from the objects again, by name as a store lists them. Those whose names fit `isLost` are gone. */
  restart(isLost = (_name: string) => false): void {
    this.#pools.clear();
    this.#disk = undefined;
    this.#usage = new Usage(this.#deps.quotas);
    for (const [name, { parsed }] of [...this.#objects].sort(([a], [b]) => (a < b ? -1 : 1)))
      if (isLost(name)) this.#objects.delete(name);
      else this.#of(parsed.pool).found(parsed);
    this.#lastWork = Promise.all(this.#pools.values().map((it) => it.load()));
  }

  answer(name: BackupRequestName, asked: never, asker: Asker): Promise<object> {
    const work = async () => {
      await this.#sweepIfDue();
      return (await this.#answers(hex(asker.pool), hex(asker.user))[name](asked)) ?? {};
    };
    // Changes must not overlap.
    const answer = this.#lastWork.then(work, work);
    this.#lastWork = answer;
    return answer;
  }

  #answers(pool: string, user: string) {
    const backup = this.#of(pool);
    const stored = (of: string, item: Item) =>
      this.#objects.get(`${ROOT}${of}/${itemName(item.stream, item)}`)?.item;
    return {
      look: (asked: BackupRequest<'look'>) => backup.list(user, asked),
      read: ({ parts }: BackupRequest<'read'>) => {
        const { chosen, more } = chooseToRead(parts, BACKUP_READ_ITEMS_MAX, (part) =>
          backup.find(user, part),
        );
        return {
          items: chosen.flatMap(([at, it]) => told(this.#deps, at, stored(pool, it))),
          more,
        };
      },
      put: ({ items }: BackupRequest<'put'>) => backup.put(user, items),
      drop: ({ parts }: BackupRequest<'drop'>) =>
        backup.delete(parts.flatMap((part) => backup.find(user, part, true))),
      switch: (asked: BackupRequest<'switch'>) => backup.set({ switch: asked }),
      limit: (limit: BackupRequest<'limit'>) => backup.set({ limit }),
      undo: () => backup.undo(),
      people: ({ users }: BackupRequest<'people'>) => ({
        people: [...new Map(users.map((it) => [hex(it), it]))].flatMap(([own, id]) =>
          this.#of(own)
            .personItems(user)
            .filter(({ bytes }) => bytes <= BACKUP_PERSON_BYTES_MAX)
            .map((it) => [id, stored(own, it)?.data]),
        ),
      }),
    };
  }

  /** A timer would cost a simulated month more than its requests do. */
  async #sweepIfDue(): Promise<void> {
    if (this.#deps.nowMs() < this.#sweepAtMs) return;
    this.#sweepAtMs = this.#deps.nowMs() + SWEEP_EVERY_MS;
    for (const backup of this.#pools.values())
      for (let hasMore = true; hasMore; ) hasMore = await backup.sweep();
  }

  #of(pool: string): PoolBackup {
    const known = this.#pools.get(pool);
    if (known) return known;
    const objects = {
      get: async (name: string) => this.#objects.get(name)?.data,
      put: async (name: string, data: Bytes) => void this.#put(name, data),
      remove: async (name: string) => {
        this.#objects.delete(name);
        this.#disk = undefined;
      },
    };
    const deps = { ...this.#deps, objects, usage: this.#usage };
    const made = new PoolBackup(deps, pool);
    this.#pools.set(pool, made);
    return made;
  }

  #put(name: string, data: Bytes) {
    const object = objectOf(name, data);
    this.#objects.set(name, object);
    this.#lastOrder = Math.max(this.#lastOrder, object.parsed.order);
    this.#disk = undefined;
    return object;
  }
}

function objectOf(name: string, data: Bytes) {
  const parsed = parseName(name);
  if (parsed === undefined) throw new Error(`a backup cannot have the object ${name}`);
  const { pool, stream, facts, note, order } = parsed;
  const bytes = (text: string) => new Uint8Array(Buffer.from(text, 'hex'));
  const item: StoredItem | undefined = stream && {
    ...{ pool, kind: stream.kind, account: bytes(stream.account), name: bytes(stream.name) },
    ...{ from: facts.from, to: facts.to, data, endMs: Infinity, version: order },
    ...(stream.reader && { reader: bytes(stream.reader) }),
    ...(facts.writtenMs > 0 && { writtenMs: facts.writtenMs }),
  };
  const deleted = (note === 'deleted' && decoded(data, deletedSchema)) || [];
  const state = note === 'state' ? decoded(data, stateSchema) : undefined;
  return { parsed, data, item, deleted, state };
}

function diskOf(objects: readonly ReturnType<typeof objectOf>[]): MailboxDisk {
  const [switches, limits] = [new Map(), new Map()];
  /** By pool if it is switched off, and by pool and order for deleted items. */
  const ends = new Map<string, Partial<StoredItem>>();
  for (const { parsed, deleted, state } of objects) {
    const [{ pool }, endMs] = [parsed, parsed.order / 1000 + BACKUP_UNDO_MS];
    for (const order of deleted) ends.set(pool + order, { endMs, isDeleted: true });
    if (state?.limit) limits.set(pool, state.limit);
    if (state?.switch) switches.set(pool, { on: state.switch.on, setting: state.switch.setting });
    if (state?.switch?.on === 0) ends.set(pool, { endMs });
  }
  const items = objects.flatMap(({ item }) => {
    const end = item && (ends.get(item.pool + item.version) ?? ends.get(item.pool));
    return item && end ? { ...item, ...end } : (item ?? []);
  });
  return { items, switches, limits };
}
