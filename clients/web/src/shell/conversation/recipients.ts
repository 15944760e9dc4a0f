// What `PoolView.delivery` says about one message.

import type { Delivery, Entry, PoolView } from '@rockpool/client-core';

type Deliveries = Pick<PoolView, 'delivery'>;

/** Whether `PoolView.delivery` covers this entry. It covers the person's own messages, but not whispers. */
export function isForRecipients(entry: Entry): boolean {
  return entry.mine && (entry.kind === 'text' || entry.kind === 'file') && !entry.whisperTo;
}

/** Leaves out newcomers from whom the message is hidden. Nothing waits for them, although they have no copy. */
export function recipientsOf(entry: Entry, { delivery = [] }: Deliveries): readonly Delivery[] {
  if (!isForRecipients(entry)) return [];
  return delivery.filter(
    ({ hiddenBeforeMs }) => hiddenBeforeMs === undefined || entry.timeMs >= hiddenBeforeMs,
  );
}

/** Some recipient has all of the person's messages, maybe on a device that this one has never met. Edits are not reported. */
export function isDelivered(entry: Entry, pool: Deliveries): boolean {
  const isEdited = entry.kind === 'text' && entry.versions !== undefined;
  return !isEdited && recipientsOf(entry, pool).some(({ waiting }) => waiting === 0);
}
