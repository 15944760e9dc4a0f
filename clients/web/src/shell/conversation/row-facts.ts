import type { Entry, OwnDeviceView, PoolView } from '@rockpool/client-core';
import { ownDeviceName } from '../../ui/device-words.ts';
import { distinctName } from '../../ui/distinct-name.ts';
import { deliveryInWords } from './delivery-in-words.ts';
import { isDelivered, isForRecipients, recipientsOf } from './recipients.ts';
import { t } from './texts.ts';

/** What a row shows beyond its entry. Plain values, so that an unchanged row is not rendered again. */
export interface RowFacts {
  readonly picture: string | undefined;
  /** In "My devices": the device that wrote the entry. */
  readonly deviceName: string | undefined;
  /** For the person's newest message: who has it. */
  readonly delivery: string | undefined;
  /** Some recipient has all of the person's messages, maybe on a device that this one has never met. */
  readonly isDelivered: boolean;
}

/** `ownDevices` is given only for "My devices". */
export function rowFacts(pool: PoolView, ownDevices: readonly OwnDeviceView[] = []) {
  const pictures = new Map(pool.members.map(({ userId, picture }) => [userId, picture]));
  const names = new Map(
    ownDevices.flatMap((it) =>
      [it.deviceId, ...(it.formerIds ?? [])].map((id) => [id, ownDeviceName(it, ownDevices).full]),
    ),
  );
  const newestOwn = pool.delivery && pool.entries.findLast(isForRecipients);
  const delivery = deliveryInWords(
    (newestOwn ? recipientsOf(newestOwn, pool) : (pool.delivery ?? [])).map((it) => ({
      ...it,
      name: names.get(it.id) ?? distinctName({ userId: it.id, name: it.name }, pool.members),
    })),
  );
  return {
    delivery,
    of: (entry: Entry): RowFacts => ({
      picture: pictures.get(entry.author.userId),
      deviceName: names.size === 0 ? undefined : (names.get(entry.deviceId) ?? t('formerDevice')),
      isDelivered: isDelivered(entry, pool),
      delivery: entry === newestOwn && delivery !== '' && !lacksEdit(entry) ? delivery : undefined,
    }),
  };
}

/** Whether the message was edited and no other device has the edit yet. */
function lacksEdit(entry: Entry): boolean {
  return entry.kind === 'text' && entry.versions !== undefined && entry.heldByOthers === 0;
}
