// Remembers each device's list of namespaces in a mailbox, so that a device with many pools need not send the list with
// each `wait`.

import { type Bytes, equalBytes, toHex } from '../encoding/bytes.ts';
import type { MailboxRequest } from './requests.ts';
import { hashOfPools, type MailboxTicket } from './ticket.ts';

type List = NonNullable<MailboxRequest<'wait'>['list']>;

/** Limits the namespaces in all lists together. A device whose list was dropped sends the list again. */
const NAMESPACES_MAX = 200_000;

export class NamespaceLists {
  /** The map's keys are device ids in hex, with the oldest list first. */
  readonly #lists = new Map<string, { ticket: MailboxTicket; boxes: NonNullable<List['boxes']> }>();
  #namespaces = 0;

  /**
   * Returns the namespaces to wait for, each as if it had its own ticket, or undefined if the ticket's list is not
   * known. The caller must have validated the ticket.
   */
  resolve(ticket: MailboxTicket, { boxes: namespaces, moved, skipped }: List) {
    const device = toHex(ticket.device);
    if (
      namespaces?.length &&
      equalBytes(hashOfPools(namespaces.map(([pool]) => pool)), ticket.pool)
    ) {
      this.#drop(device);
      this.#lists.set(device, { ticket, boxes: namespaces });
      this.#namespaces += namespaces.length;
      for (const oldest of this.#lists.keys()) {
        if (this.#namespaces <= NAMESPACES_MAX) break;
        this.#drop(oldest);
      }
    }
    const known = this.#lists.get(device);
    if (known?.ticket.expiry !== ticket.expiry || !equalBytes(known.ticket.pool, ticket.pool))
      return undefined;
    const [cursors, skippedIndexes] = [new Map<number, Bytes>(moved), new Set(skipped)];
    return known.boxes.flatMap(([pool, first], place) => {
      const cursor = cursors.get(place) ?? first;
      const namespace = {
        place,
        ticket: { ...ticket, pool },
        cursor: cursor.length > 0 ? cursor : undefined,
      };
      return skippedIndexes.has(place) ? [] : [namespace];
    });
  }

  #drop(device: string): void {
    this.#namespaces -= this.#lists.get(device)?.boxes.length ?? 0;
    this.#lists.delete(device);
  }
}
