// [BOX-12] Works out which records the other devices lack, as far as this device knows.

import { toHex } from '@rockpool/protocol';
import { MAILBOX_ITEM_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import type { OpenPool } from '../pool/open-pool.ts';
import { deviceOf } from '../records/logs/device-log.ts';
import { invitedTo } from './key-rules.ts';
import type { Statuses } from './statuses.ts';

/** Says that a device of the member `user` (hex) lacks a log from seq `from` on. */
export interface Need {
  readonly user: string;
  readonly from: number;
}

export class Needs {
  readonly #openPool: OpenPool;
  readonly #statuses: Statuses;
  /**
   * Maps a device id (hex) to the time at which that device was last connected to this device. The time is infinite
   * during a connection.
   */
  readonly #lastConnectedMs = new Map<string, number>();
  /**
   * Caches, by log key, the first record that is younger than MAILBOX_ITEM_LIFE_MAX_MS. `ms` is the record's time, or
   * undefined if the log has no such record.
   */
  readonly #firstRecent = new Map<
    string,
    { readonly seq: number; readonly ms: number | undefined }
  >();
  /** Maps a log key to the seq from which this device must upload the log again, because it has dropped the log's items. */
  readonly #refills = new Map<string, number>();

  constructor(openPool: OpenPool, statuses: Statuses) {
    this.#openPool = openPool;
    this.#statuses = statuses;
  }

  onConnected(device: string, isConnected: boolean): void {
    this.#lastConnectedMs.set(
      device,
      isConnected ? Number.POSITIVE_INFINITY : this.#openPool.deps.session.nowMs(),
    );
  }

  /**
   * Schedules a log to be uploaded again from seq `from`. Dropping a deleted message removes its whole mailbox item,
   * and recipients still need the other records that were in it.
   */
  refill(logKey: string, from: number): void {
    this.#refills.set(logKey, Math.min(from, this.#refills.get(logKey) ?? from));
  }

  onRefilled(): void {
    this.#refills.clear();
  }

  /** Yields the other devices that are in use or awaited, each as [device, member] in hex. */
  *devices(): Iterable<readonly [device: string, user: string]> {
    const { members, deps, deviceId } = this.#openPool;
    const nowMs = deps.session.nowMs();
    for (const [user, { devices }] of members.all()) {
      for (const id of devices.keys()) {
        if (id !== deviceId && members.isInUse(id, nowMs)) yield [id, user];
      }
      for (const id of members.awaitedDevices({ devices }, nowMs))
        if (id !== deviceId) yield [id, user];
    }
    const invited = invitedTo(this.#openPool)?.entry.user;
    if (invited) for (const id of members.inviteeDevices(nowMs)) yield [id, toHex(invited[1])];
  }

  isAway(device: string): boolean {
    const { path } = this.#openPool.deps.mesh.path(this.#openPool.id, device);
    return path === 'offline' || path === 'unreachable' || this.#openPool.away.has(device);
  }

  /** Returns whether another device is offline, or this device may soon be because its page is hidden. */
  get isAnybodyAway(): boolean {
    if (this.#openPool.isHidden) return true;
    for (const [device] of this.devices()) if (this.isAway(device)) return true;
    return false;
  }

  /** Returns whether this device wrote the log, possibly with former keys. */
  isOwn(logKey: string): boolean {
    return this.#openPool.members.newestId(deviceOf(logKey)) === this.#openPool.deviceId;
  }

  /**
   * Returns who lacks which part of a log. Any device uploads what another device's mailbox status shows as missing. A
   * device without a status may be lost, or run a release without a mailbox, so only authors upload for it, and only
   * recent records. `reach` is how far this device has the log; devices that have as much may be left out.
   */
  async of(logKey: string, reach: number): Promise<readonly Need[]> {
    const { entries, members, authors, deps, userId } = this.#openPool;
    const isOwn = this.isOwn(logKey);
    const refill = isOwn ? undefined : this.#refills.get(logKey);
    const needs: Need[] = refill === undefined ? [] : [{ user: userId, from: refill }];
    const tag = this.#statuses.logTag(logKey);
    for (const [device, status] of this.#statuses.all) {
      // This shortcut matters, because nearly every device has nearly every log, and the rest of the loop is slow for
      // thousands of logs.
      if (!isOwn && (status.logs.get(tag)?.readable ?? 0) >= reach) continue;
      if (members.deviceInUse(device, deps.session.nowMs()) !== device) continue;
      // Other devices' records are not uploaded for a device that is online, because that device can ask their authors.
      if (!isOwn && !this.isAway(device)) continue;
      const said = this.#statuses.lengthIn(device, status, logKey);
      // What the device reported over a direct connection counts only if that is newer than its status. A newer status
      // may report fewer records, as after a restore from a backup.
      const wasMet = (this.#lastConnectedMs.get(device) ?? 0) > status.ms;
      const from = wasMet ? Math.max(said, entries.holders.lengthOn(device, logKey)) : said;
      needs.push({ user: authors.userOf(device) ?? '', from });
    }
    if (!isOwn) return needs;
    if (!this.#statuses.isSmallPool)
      return [...needs, { user: userId, from: await this.#firstRecentSeq(logKey) }];
    for (const [device, user] of this.devices()) {
      if (this.#statuses.all.has(device) && this.#openPool.device(device)) continue;
      const ids = this.#openPool.logs.idsOf(device);
      const stored = Math.max(...ids.map((id) => entries.holders.lengthOn(id, logKey)));
      needs.push({ user, from: Math.max(stored, await this.#firstRecentSeq(logKey)) });
    }
    return needs;
  }

  async #firstRecentSeq(logKey: string): Promise<number> {
    const { logs, deps } = this.#openPool;
    const sinceMs = deps.session.nowMs() - MAILBOX_ITEM_LIFE_MAX_MS;
    const known = this.#firstRecent.get(logKey);
    if (known?.ms !== undefined && known.ms >= sinceMs) return known.seq;
    let [low, high] = [known?.seq ?? 0, logs.confirmedLength(logKey)];
    let ms: number | undefined;
    // The search starts at `low`, because that record is usually still recent.
    for (let seq = low; low < high; seq = Math.floor((low + high) / 2)) {
      const writtenMs = (await logs.reader.readAt([[logKey, seq]]))[0]?.header.ms;
      if ((writtenMs ?? sinceMs) < sinceMs) low = seq + 1;
      else [high, ms] = [seq, writtenMs];
    }
    this.#firstRecent.set(logKey, { seq: low, ms });
    return low;
  }
}
