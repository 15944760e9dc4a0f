// The server's catalog of mail, with a map in place of its disk.

import type { Bytes } from '@rockpool/protocol';
import { MAILBOX_STREAMS_MAX } from '@rockpool/protocol/limits';
import type { MailboxItem, MailboxRequest } from '@rockpool/protocol/mailbox';
import { Catalog } from '../../../../server/src/mailbox/catalog/catalog.ts';
import type { Item, ItemRow } from '../../../../server/src/mailbox/catalog/entries.ts';
import { Refusal } from '../../../../server/src/mailbox/refusal.ts';
import {
  type Asker,
  answerOf,
  COUNTS_MAX,
  chooseToRead,
  decodeCursor,
  encodeCursor,
  hex,
  rowOf,
  sliceOf,
} from '../../../../server/src/mailbox/requests.ts';
import type { NewItem } from '../../src/mailbox/namespace.ts';
import { type MailboxDisk, type StoreDeps, type StoredItem, told } from './store.ts';

export class MemoryMail {
  readonly #deps: StoreDeps;
  readonly #quotas = { ...COUNTS_MAX, diskBytes: 0, namespaceBytes: 0, accountBytes: 0 };
  /** By their ids in the catalog. */
  readonly #items = new Map<number, StoredItem>();
  #catalog: Catalog;
  #order = 0;

  constructor(deps: StoreDeps) {
    this.#deps = deps;
    this.#catalog = new Catalog(this.#quotas, deps.newId);
  }

  get usedBytes(): number {
    return this.#catalog.all.total.bytes;
  }

  get disk(): MailboxDisk {
    const switches = [...this.#catalog.namespaces].flatMap(([pool, namespace]) =>
      namespace.switch ? [[pool, namespace.switch] as const] : [],
    );
    return { items: [...this.#items.values()], switches: new Map(switches) };
  }

  restore({ items, switches }: MailboxDisk): void {
    this.#catalog = new Catalog(this.#quotas, this.#deps.newId);
    this.#items.clear();
    for (const [pool, value] of switches) this.#catalog.setSwitch(pool, value);
    for (const item of items) {
      const asker = { pool: Buffer.from(item.pool, 'hex'), user: item.account, owner: 0 } as const;
      const row = rowOf(asker, item as MailboxItem, this.#deps.newId(), 0);
      this.#add({ ...row, expiryMs: item.endMs }, item, item.account);
    }
  }

  hasChanged(asker: Asker, cursor: Bytes | undefined): boolean {
    const pool = this.#expire(hex(asker.pool));
    if (cursor === undefined) return this.#catalog.namespaces.has(pool);
    return !encodeCursor(this.#catalog.cursor(pool)).equals(cursor);
  }

  answer(name: 'look' | 'read' | 'put' | 'drop' | 'switch', asked: never, asker: Asker): object {
    const [catalog, pool, user] = [this.#catalog, this.#expire(hex(asker.pool)), hex(asker.user)];
    const answers = {
      look: ({ cursor }: MailboxRequest<'look'>) =>
        answerOf(catalog.list(pool, user, decodeCursor(cursor))),
      read: ({ parts }: MailboxRequest<'read'>) => {
        const { chosen, more } = chooseToRead(parts, MAILBOX_STREAMS_MAX, (part) =>
          catalog.find(pool, user, sliceOf(part)),
        );
        const items = chosen.flatMap(([at, { id }]) => told(this.#deps, at, this.#items.get(id)));
        return { items, more };
      },
      put: ({ items }: MailboxRequest<'put'>) => this.#put(asker, items),
      drop: ({ parts }: MailboxRequest<'drop'>) =>
        this.#remove([...catalog.findAll(pool, user, parts.map(sliceOf))]),
      switch: ({ on, setting }: MailboxRequest<'switch'>) => {
        catalog.setSwitch(pool, { on, setting });
        if (on === 0) this.#remove(catalog.itemsOf(pool));
      },
    };
    return answers[name](asked) ?? {};
  }

  #put(asker: Asker, items: readonly MailboxItem[]): void {
    const { quotas, newId, nowMs } = this.#deps;
    const { quotaBytes: diskBytes, poolBytes: namespaceBytes, accountBytes } = quotas;
    Object.assign(this.#quotas, { diskBytes, namespaceBytes, accountBytes });
    // This stands for the server's sweep, since other namespaces count in the quotas.
    for (const pool of this.#catalog.namespaces.keys()) this.#expire(pool);
    const rows = items.map((item) => ({ ...rowOf(asker, item, newId(), nowMs()), item }));
    const plan = this.#catalog.planPut(hex(asker.pool), hex(asker.user), rows);
    if (typeof plan === 'string') throw new Refusal(plan);
    for (const row of plan.rows) this.#add(row, row.item, asker.user);
    this.#remove([...plan.replaced, ...plan.evicted]);
  }

  #add(row: ItemRow, item: NewItem, account: Bytes): void {
    const order = ++this.#order;
    this.#catalog.add({ ...row, order });
    this.#items.set(row.id, {
      ...item,
      account,
      pool: row.pool,
      endMs: row.expiryMs,
      version: order,
    });
  }

  #remove(items: readonly Item[]): void {
    this.#catalog.remove(items);
    for (const { id } of items) this.#items.delete(id);
  }

  #expire(pool: string): string {
    for (const { id } of this.#catalog.expire(pool, this.#deps.nowMs())) this.#items.delete(id);
    return pool;
  }
}
