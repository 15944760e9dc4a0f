// Keeps the boxes of sleeping pools in the one request that waits for news, and wakes a pool whose box has changed.

import { fromHex } from '@rockpool/protocol';
import type { FeatureContext } from '../../engine/context.ts';
import type { ListedPool } from '../../pool/room.ts';
import type { Id } from '../../view/entries.ts';
import type { MailboxService, Watched } from './service.ts';
import { type PoolCounts, UploadCounts } from './upload-counts.ts';

export interface MailboxMemo {
  /** Nothing was left to do for the box as it was listed then. In hex, because a summary with bytes is slow to read. */
  readonly cursor: string | undefined;
  /** The ticket names it. */
  readonly role: 'none' | 'member' | 'owner';
}

declare module '../../pool/sleep/summary.ts' {
  interface Memos {
    readonly mailbox: MailboxMemo;
  }
}

export class SleepingBoxes {
  readonly #engine: FeatureContext;
  readonly #service: MailboxService;
  readonly #watched = new Map<Id, Watched>();
  readonly #counts = new Map<Id, PoolCounts>();

  constructor(engine: FeatureContext, service: MailboxService) {
    this.#engine = engine;
    this.#service = service;
  }

  add({ id, ref, isMember, summary }: ListedPool): void {
    if (this.#watched.has(id) || this.#engine.platform.onlySends) return;
    const hex = summary?.memos.mailbox?.cursor;
    const watched: Watched = {
      ...{ ref, isMember, needsLook: false, cursor: hex ? fromHex(hex) : undefined },
      look: async () => {
        this.remove(id);
        this.#engine.sleep.outdate(id);
      },
      onOnline() {},
      onServiceChanged() {},
      onFileChanged() {},
    };
    this.#watched.set(id, watched);
    this.#service.add(watched);
  }

  /** They outlast the room, because each lost item wakes the pool. */
  countsOf(id: Id): PoolCounts {
    const create = () => new UploadCounts(this.#engine.platform.clock);
    const counts = this.#counts.get(id) ?? { records: create(), files: create() };
    this.#counts.set(id, counts);
    return counts;
  }

  remove(id: Id): void {
    const watched = this.#watched.get(id);
    this.#watched.delete(id);
    if (watched !== undefined) this.#service.remove(watched);
  }
}
