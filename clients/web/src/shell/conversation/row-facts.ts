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

/** What a row shows beyond its entry. Plain values, so that an unchanged row is not rendered again. */
export interface RowFacts {
  readonly picture: string | undefined;
  /** In "My devices": the device that wrote the entry. */
  readonly deviceName: string | undefined;
  /** It is in a pool of two. */
  readonly isInPair: boolean;
  /** The author's message before it came from another of their devices. */
  readonly changesDevice: boolean;
  /** How far the person's own message has come. `withAll`: it is delivered to every recipient. */
  readonly mark?: DeliveryStatus['state'] | 'withAll';
  readonly statusWords?: string;
  /** The words are shown, and not only the icon. */
  readonly isStatusSpelled?: boolean;
}

/** `ownDevices` is given only for "My devices". `unfinished` is the value of `unfinishedAlbums`. */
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
      // Words that came and went with each message would move the conversation, so only a wait has them.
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
  // Each step of scrolling asks for all visible rows again, and an album has a mark for each of its photos.
  const known = new WeakMap<Entry, RowFacts>();
  return {
    /** The mark of the person's newest message, for screen readers. */
    newestStatus: statusOf(newestOwn).statusWords,
    namesOf,
    of(entry: Entry): RowFacts {
      const facts = known.get(entry) ?? factsOf(entry);
      known.set(entry, facts);
      return facts;
    },
  };
}

/** A device that has renewed its keys has a new id. Its former one is no longer listed, so that counts as no change. */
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

/** People lock their phones as soon as the clock has gone. */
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

/** An album has come only as far as the last of its parts. Undefined if none has a mark. */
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
