import type { Entry, OwnDeviceView, PoolView } from '@rockpool/client-core';
import { distinctName } from '../../ui/distinct-name.ts';
import { ownDeviceName } from '../devices/own-device-name.ts';
import { deliveryInWords } from './delivery-in-words.ts';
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

/** `PoolView.delivery` says nothing about whispers. */
function isForRecipients(entry: Entry): boolean {
  return entry.mine && (entry.kind === 'text' || entry.kind === 'file') && !entry.whisperTo;
}

/** `ownDevices`: only for "My devices". */
export function rowFacts(pool: PoolView, ownDevices: readonly OwnDeviceView[] = []) {
  const pictures = new Map(pool.members.map(({ userId, picture }) => [userId, picture]));
  const names = new Map(
    ownDevices.flatMap((it) =>
      [it.deviceId, ...(it.formerIds ?? [])].map((id) => [id, ownDeviceName(it, ownDevices).full]),
    ),
  );
  const delivery = deliveryInWords(
    (pool.delivery ?? []).map((it) => ({
      ...it,
      name: names.get(it.id) ?? distinctName({ userId: it.id, name: it.name }, pool.members),
    })),
  );
  const newestOwn = delivery === '' ? undefined : pool.entries.findLast(isForRecipients);
  const isDelivered = pool.delivery?.some(({ waiting }) => waiting === 0) === true;
  // Nothing waits for a newcomer who gets no earlier messages, but that does not mean that they have a copy.
  const hidesHistory = pool.rules?.history === 'sinceJoining';
  const isMisleading = hidesHistory && isDelivered && newestOwn?.heldByOthers === 0;
  return {
    delivery,
    of: (entry: Entry): RowFacts => ({
      picture: pictures.get(entry.author.userId),
      deviceName: names.size === 0 ? undefined : (names.get(entry.deviceId) ?? t('formerDevice')),
      isDelivered: isDelivered && !hidesHistory && isForRecipients(entry),
      delivery: entry === newestOwn && !isMisleading ? delivery : undefined,
    }),
  };
}
