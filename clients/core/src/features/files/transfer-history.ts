// Keeps a history of the newest files that the person's devices have sent and received.

import {
  array,
  FILE_NAME_BYTES_MAX,
  FULL_NAME_BYTES_MAX,
  map,
  oneOf,
  sha256Bytes,
  text,
  toCleanLine,
  toHex,
  uint,
  utf8,
} from '@rockpool/protocol';
import type { Log } from '../../base/log.ts';
import { logOf } from '../../base/log.ts';
import type { Scope } from '../../base/scope.ts';
import { Soon } from '../../base/soon.ts';
import { truncate } from '../../base/text/clean-text.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { leftPoolAtMs } from '../../engine/left-pools.ts';
import type { SharedValues } from '../../identity/values/shared-values.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import { positionOfEntry } from '../../records/logs/entry-id.ts';
import type { FileEntry, Id } from '../../view/entries.ts';
import type { Transfer } from './api.ts';

/** The history is checked this long after a deletion, so that one pass covers all files that are deleted together. */
const FORGET_DELAY_MS = 500;
const KEY_DIGITS = 16;
const id = text(128);
const PEOPLE_MAX = 3;
const SAVED_AS_BYTES_MAX = 1024;
const transferSchema = map(
  {
    direction: oneOf('sent', 'received'),
    name: text(FILE_NAME_BYTES_MAX),
    size: uint(),
    poolId: id,
    deviceId: id,
    timeMs: uint(),
  },
  {
    entryId: id,
    people: array(text(FULL_NAME_BYTES_MAX * 2), PEOPLE_MAX),
    bytesPerSecond: uint(),
    savedAs: text(SAVED_AS_BYTES_MAX),
  },
);

/** Adds this device's transfers to the history, and removes the transfers of deleted files. */
export class TransferHistory {
  /** Schedules the removal of files that have expired or were deleted for everybody, whose names must not stay here. */
  readonly forgetting: Soon;
  readonly #engine: FeatureContext;
  readonly #scope: Scope;
  readonly #values: SharedValues;
  readonly #log: Log;
  #wasListed = false;

  constructor(engine: FeatureContext, scope: Scope, values: SharedValues) {
    this.#engine = engine;
    this.#scope = scope;
    this.#values = values;
    this.#log = logOf(engine.platform, 'files');
    this.forgetting = new Soon(scope, FORGET_DELAY_MS, () => {
      const done = forgetTransfers(values, (...transfer) => this.#isDeleted(...transfer));
      this.#log.spawn(done, 'Deleted files stay in the history until the next start.');
    });
  }

  /** Returns the transfers, newest first. */
  list(): readonly Transfer[] {
    // The first call checks for deleted files, because a file may have been deleted before this start.
    if (!this.#wasListed) this.forgetting.request();
    this.#wasListed = true;
    return transfersOf(this.#values);
  }

  /**
   * Called when another device has added transfers. Their pools are woken, because only an open pool can tell whether a
   * file is already deleted.
   */
  onReceived(keys: readonly string[]): void {
    for (const key of keys)
      this.#engine.sleep.outdate(this.#values.get('transfer', key, transferSchema)?.poolId ?? '');
    this.forgetting.request();
  }

  async #isDeleted(transfer: Transfer, offeredMs: number): Promise<boolean> {
    const { poolId, entryId, deviceId, size } = transfer;
    const openPool = this.#engine.openPools.get(poolId);
    if (this.#scope.isClosed || openPool === undefined || entryId === undefined) return false;
    const entry = openPool.entry(entryId);
    if (entry?.kind === 'file' && entry.size === size) return false;
    if (offeredMs <= (leftPoolAtMs(openPool) ?? -1)) return true;
    const mayBeSettled =
      !entry && openPool.history.hasUnreadFiles && offeredMs >= openPool.keeping.deletedBeforeMs;
    if (mayBeSettled && (await openPool.logs.reader.isSettled(positionOfEntry(entryId))))
      return false;
    const record = await openPool.record(entryId);
    if (this.#scope.isClosed) return false;
    // [REC-11] If this device recorded the transfer, it once had the file's message at `entryId`. If the message is
    // gone, it was moved to a new log after a fork. This check would miss a deletion in the new log, so the file counts
    // as deleted now.
    const isOffer = entry === undefined && ['file', 'whisper'].includes(record?.header.kind ?? '');
    if (!isOffer && openPool.members.newestId(deviceId) === openPool.deviceId) return true;
    // This device may never get the file's message. The file then counts as deleted once it is older than the pool's
    // retention time.
    return record ? openPool.logs.isDeleted(record) : offeredMs < openPool.keeping.deletedBeforeMs;
  }

  /** Downloads of an always-on device are not recorded, because its automatic fetches are not part of the person's history. */
  onDownloaded(fileId: string): void {
    if (this.#engine.platform.deviceKind === 'anchor') return;
    for (const openPool of this.#engine.openPools.values()) {
      const [entryId] = openPool.files.entriesOf(fileId);
      if (entryId !== undefined) this.#trackEnd(openPool, entryId, fileId, 'received');
    }
  }

  onUploaded(fileId: string, pool: string): void {
    const openPool = this.#engine.openPools.get(pool);
    const entryId = [...(openPool?.files.entriesOf(fileId) ?? [])].findLast(
      (id) => openPool?.entry(id)?.mine,
    );
    if (openPool !== undefined && entryId !== undefined)
      this.#trackEnd(openPool, entryId, fileId, 'sent');
  }

  #trackEnd(
    openPool: OpenPool,
    entryId: Id,
    fileId: string,
    direction: Transfer['direction'],
  ): void {
    const entry = openPool.entry(entryId);
    const people = entry?.kind === 'file' ? entry.transfer.sources : [];
    const bytesPerSecond = this.#engine.swarm.averageSpeed(fileId);
    void this.track(openPool, entryId, { direction, people, bytesPerSecond });
  }

  /** If the store is full, only this entry of the history is lost. */
  async track(openPool: OpenPool, entryId: Id, facts: Partial<Transfer>): Promise<void> {
    const account = this.#engine.account();
    const entry = openPool.entry(entryId);
    if (account === undefined || entry?.kind !== 'file') return;
    const timeMs = Math.floor(this.#engine.session.nowMs());
    const place = { poolId: openPool.id, deviceId: toHex(account.device), timeMs };
    await trackTransfer(this.#values, entry, place, facts).catch(
      this.#log.warning('A transfer was not noted.'),
    );
  }
}

/**
 * Adds a transfer to the history, or updates it. The history keeps the transfers with the highest versions. A version
 * starts at the time when the file was sent, so that a new device that downloads old files pushes out no newer ones.
 */
export function trackTransfer(
  values: SharedValues,
  { id: entryId, name, folder, size, timeMs: offeredMs }: FileEntry,
  place: Pick<Transfer, 'poolId' | 'deviceId' | 'timeMs'>,
  { people, savedAs, ...facts }: Partial<Transfer>,
): Promise<void> {
  const key = toHex(sha256Bytes(utf8(place.deviceId + entryId))).slice(0, KEY_DIGITS);
  return values.raise('transfer', key, Math.max(offeredMs, values.version('transfer', key) + 1), {
    direction: 'received',
    ...place,
    ...values.get('transfer', key, transferSchema),
    ...facts,
    entryId,
    name: folder?.name ?? name,
    size,
    ...(people && { people: people.slice(0, PEOPLE_MAX) }),
    ...(savedAs && { savedAs: truncate(toCleanLine(savedAs), SAVED_AS_BYTES_MAX) }),
  });
}

/**
 * Removes the transfers of deleted files on all devices. Each leaves a tombstone whose version is only one higher. With
 * the current time as their version, tombstones would push real transfers out of the history.
 */
async function forgetTransfers(
  values: SharedValues,
  isDeleted: (transfer: Transfer, offeredMs: number) => Promise<boolean>,
): Promise<void> {
  const deleted: string[] = [];
  for (const key of values.keys('transfer')) {
    const transfer = values.get('transfer', key, transferSchema);
    const offeredMs = values.version('transfer', key);
    if (transfer !== undefined && (await isDeleted(transfer, offeredMs))) deleted.push(key);
  }
  await Promise.all(
    deleted.map((key) => values.raise('transfer', key, values.version('transfer', key) + 1)),
  );
}

/** Returns the transfers, newest first. */
function transfersOf(values: SharedValues): readonly Transfer[] {
  return values
    .keys('transfer')
    .flatMap((key) => values.get('transfer', key, transferSchema) ?? [])
    .sort((a, b) => b.timeMs - a.timeMs);
}
