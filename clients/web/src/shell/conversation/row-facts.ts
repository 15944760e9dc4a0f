// Computes what a conversation row shows besides its entry, such as the device name and the delivery status.

import {
  type DeliveryStatus,
  deliveryStatus,
  type Entry,
  type Id,
  type OwnDeviceView,
  type PoolView,
} from '@rockpool/client-core';
import { ownDeviceName } from '../../ui/device-words.ts';
import { listInWords } from '../../ui/words.ts';
import { hasPart, partsOf } from '../message/albums.ts';
import { namesInWords } from '../message/people-in-words.ts';
import { statusInWords } from '../message/status-in-words.ts';
import type { Message } from '../rights.ts';
import { poolTraits } from '../traits.ts';
import { usesMailbox } from './only-here.ts';
import { t } from './texts.ts';

/** The facts are plain values, so that an unchanged row is not rendered again. */
export interface RowFacts {
  readonly picture: string | undefined;
  /** The name of the device that wrote the entry. The name is set only in "My devices". */
  readonly deviceName: string | undefined;
  /** True if the entry is in a private chat. */
  readonly isInPair: boolean;
  /** True if the author's previous message came from another of their devices. */
  readonly changesDevice: boolean;
  /** The delivery status of the person's own message. `withAll` means that the message was delivered to every recipient. */
  readonly mark?: DeliveryStatus['state'] | 'withAll';
  readonly statusWords?: string;
  /** True if `statusWords` is shown in addition to the icon. */
  readonly isStatusSpelled?: boolean;
}

/** `ownDevices` is given only for "My devices". `unfinished` has the ids of the albums that are still being sent. */
export function rowFacts(
  pool: PoolView,
  ownDevices: readonly OwnDeviceView[] = [],
  unfinished: readonly Id[] = [],
) {
  const pictures = new Map(pool.members.map(({ userId, picture }) => [userId, picture]));
  const names = new Map(
    ownDevices.flatMap((it) =>
      [it.deviceId, ...(it.formerIds ?? [])].map((id) => [id, ownDeviceName(it, ownDevices).full]),
    ),
  );
  const deviceName = (id: Id) => names.get(id) ?? t('formerDevice');
  const namesOf = (ids: readonly Id[], namesMax?: number) =>
    names.size === 0 ? namesInWords(ids, pool.members, namesMax) : listInWords(ids.map(deviceName));
  const newestOwn = pool.entries.findLast((entry) => entry.mine && isMessage(entry));
  const isAlone = pool.members.every(({ devices }) =>
    devices.every((it) => it.isThis || it.path === 'offline'),
  );
  const waitsLong = isAlone && !usesMailbox(pool);
  const statusOf = (row: Entry | undefined): Partial<RowFacts> => {
    if (row === undefined || !isMessage(row)) return {};
    const { entry, status } = slowestPart(row, pool, unfinished) ?? {};
    if (entry === undefined || status === undefined) return {};
    const upload = entry.kind === 'file' ? poolTraits(pool).uploadInWords?.(entry) : undefined;
    return {
      mark: status.state === 'delivered' && status.isWithAll ? 'withAll' : shownState(status),
      statusWords: statusInWords(entry, status, upload, namesOf),
      // The status is spelled out only if the message is likely to stay on this device for a while. Otherwise the text
      // would flash under each new message and shift the rows.
      isStatusSpelled:
        status.state === 'here' &&
        (upload !== undefined || (waitsLong && hasPart(row, newestOwn?.id))),
    };
  };
  const isInPair = poolTraits(pool).pair !== undefined;
  const changes = deviceChanges(pool);
  const factsOf = (entry: Entry): RowFacts => ({
    picture: pictures.get(entry.author.userId),
    deviceName: names.size === 0 ? undefined : deviceName(entry.deviceId),
    isInPair,
    changesDevice: changes.has(entry),
    ...statusOf(entry),
  });
  // The facts are cached, because each scroll step asks for all visible rows again, and an album needs the delivery
  // status of each photo.
  const known = new WeakMap<Entry, RowFacts>();
  return {
    /** The delivery status of the person's newest message is announced to screen readers. */
    newestStatus: statusOf(newestOwn).statusWords,
    namesOf,
    of(entry: Entry): RowFacts {
      const facts = known.get(entry) ?? factsOf(entry);
      known.set(entry, facts);
      return facts;
    },
  };
}

/**
 * Returns the messages whose author has switched devices since their previous message. A device that renews its keys
 * gets a new id, which does not count as a switch, because the former id is no longer listed.
 */
function deviceChanges({ entries, members }: PoolView): ReadonlySet<Entry> {
  const listed = new Set(members.flatMap(({ devices }) => devices.map((it) => it.deviceId)));
  const lastOf = new Map<Id, Id>();
  const changes = new Set<Entry>();
  for (const entry of entries) {
    if (!isMessage(entry)) continue;
    const last = lastOf.get(entry.author.userId) ?? entry.deviceId;
    if (last !== entry.deviceId && listed.has(last)) changes.add(entry);
    lastOf.set(entry.author.userId, entry.deviceId);
  }
  return changes;
}

const STATES: readonly DeliveryStatus['state'][] = ['here', 'left', 'delivered', 'seen'];

/**
 * A message keeps its clock icon until its push notifications are sent, because people lock their phones as soon as the
 * icon disappears, and the recipients would then not be notified.
 */
function shownState({ state, isUnpushed, isBackedUp }: DeliveryStatus): DeliveryStatus['state'] {
  if (state === 'here' && isBackedUp) return 'left';
  return isUnpushed ? 'here' : state;
}

const NOT_SENT: DeliveryStatus = {
  state: 'here',
  reached: [],
  awaited: [],
  isWithAll: false,
  isUploaded: false,
  copies: 0,
};

/**
 * Returns the row's entry whose delivery is least advanced, because an album shows the status of its slowest file.
 * Returns undefined if no entry has a status.
 */
export function slowestPart(row: Message, pool: PoolView, unfinished: readonly Id[]) {
  if (row.mine && unfinished.includes(row.album?.id ?? row.id))
    return { entry: row, status: NOT_SENT };
  const marked = partsOf(row).flatMap((entry) => {
    const status = deliveryStatus(entry, pool);
    return status === undefined
      ? []
      : [{ entry, status, rank: STATES.indexOf(shownState(status)) }];
  });
  return marked.sort(
    (a, b) => a.rank - b.rank || a.status.reached.length - b.status.reached.length,
  )[0];
}

function isMessage(entry: Entry): entry is Message {
  return entry.kind === 'text' || entry.kind === 'file';
}
