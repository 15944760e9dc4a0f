// Includes the sleeping pools in the device's one long poll of the mailbox, and wakes a pool whose namespace changes.

import { fromHex } from '@rockpool/protocol';
import type { ListedPool } from '../../pool/open-pool.ts';
import type { Id } from '../../view/entries.ts';
import type { MailboxService, Watched } from '../service.ts';

export interface MailboxMemo {
  /**
   * The listing cursor up to which everything had been processed when the pool went to sleep. It is in hex, because
   * byte strings make a stored summary slow to read.
   */
  readonly cursor: string | undefined;
  /** The person's last known role. The pool's access ticket contains the role, so it is renewed when this changes. */
  readonly role: 'none' | 'member' | 'owner';
}

declare module '../../pool/sleep/summary.ts' {
  interface Memos {
    readonly mailbox: MailboxMemo;
  }
}

export class SleepingNamespaces {
  readonly #service: MailboxService;
  readonly #watched = new Map<Id, Watched>();

  constructor(service: MailboxService) {
    this.#service = service;
  }

  add({ id, ref, isMember, summary }: ListedPool): void {
    if (this.#watched.has(id) || this.#service.engine.platform.onlySends) return;
    const hex = summary?.memos.mailbox?.cursor;
    const watched: Watched = {
      ...{ ref, isMember, needsListing: false, cursor: hex ? fromHex(hex) : undefined },
      isUnopened: summary?.isUnopened === true,
      list: async () => {
        this.remove(id);
        this.#service.engine.sleep.outdate(id);
      },
    };
    this.#watched.set(id, watched);
    this.#service.add(watched);
  }

  remove(id: Id): void {
    const watched = this.#watched.get(id);
    this.#watched.delete(id);
    if (watched !== undefined) this.#service.remove(watched);
  }
}
