// [BOX-12] Which records the other devices lack, as far as this one knows.

import { toHex } from '@rockpool/protocol';
import { MAILBOX_ITEM_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import type { OpenPool } from '../pool/open-pool.ts';
import { deviceOf } from '../records/logs/device-log.ts';
import { invitedTo } from './key-rules.ts';
import type { Statuses } from './statuses.ts';

/** A device of this member (hex) lacks a log from this seq on. */
export interface Need {
  readonly user: string;
  readonly from: number;
}

export class Needs {
  readonly #openPool: OpenPool;
  readonly #statuses: Statuses;
  /** By device (hex): when it was last connected to this one. It is infinite during a connection. */
  readonly #metMs = new Map<string, number>();
  /** By log: its first record that is younger than an item's life. It has no time while there is none. */
  readonly #firstRecent = new Map<
    string,
    { readonly seq: number; readonly ms: number | undefined }
  >();
  /** By log: the seq from which this device is to upload it again, having dropped its items. */
  readonly #refills = new Map<string, number>();

  constructor(openPool: OpenPool, statuses: Statuses) {
    this.#openPool = openPool;
    this.#statuses = statuses;
  }

  onConnected(device: string, isConnected: boolean): void {
    this.#metMs.set(
      device,
      isConnected ? Number.POSITIVE_INFINITY : this.#openPool.deps.session.nowMs(),
    );
  }

  /** Whoever those items were for still needs the rest of them. */
  refill(logKey: string, from: number): void {
    this.#refills.set(logKey, Math.min(from, this.#refills.get(logKey) ?? from));
  }

  onRefilled(): void {
    this.#refills.clear();
  }

  /** The other devices in use or awaited, each as [device, member] in hex. */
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

  /** This device counts too. */
  get isAnybodyAway(): boolean {
    if (this.#openPool.isHidden) return true;
    for (const [device] of this.devices()) if (this.isAway(device)) return true;
    return false;
  }

  /** Whether this device has written the log, maybe with former keys. */
  isOwn(logKey: string): boolean {
    return this.#openPool.members.newestId(deviceOf(logKey)) === this.#openPool.deviceId;
  }

  /**
   * A device with a status gets all that it lacks, from anybody. One without may be lost, or too old to use a mailbox, so it gets
   * only recent records, from their authors. Devices that have the log up to `reach` may be left out.
   */
  async of(logKey: string, reach: number): Promise<readonly Need[]> {
    const { entries, members, authors, deps, userId } = this.#openPool;
    const isOwn = this.isOwn(logKey);
    const refill = isOwn ? undefined : this.#refills.get(logKey);
    const needs: Need[] = refill === undefined ? [] : [{ user: userId, from: refill }];
    const tag = this.#statuses.logTag(logKey);
    for (const [device, status] of this.#statuses.all) {
      // Nearly every device has nearly every log, and the rest of this loop is slow for thousands of them.
      if (!isOwn && (status.logs.get(tag)?.readable ?? 0) >= reach) continue;
      if (members.deviceInUse(device, deps.session.nowMs()) !== device) continue;
      // Others' records are left to their authors while the device is here and can ask for them.
      if (!isOwn && !this.isAway(device)) continue;
      const said = this.#statuses.lengthIn(device, status, logKey);
      // A status that is newer than the last meeting may say less, as after the restore of a backup.
      const wasMet = (this.#metMs.get(device) ?? 0) > status.ms;
      const from = wasMet ? Math.max(said, entries.holders.lengthOn(device, logKey)) : said;
      needs.push({ user: authors.userOf(device) ?? '', from });
    }
    if (!isOwn) return needs;
    if (!this.#statuses.isSmallPool)
      return [...needs, { user: userId, from: await this.#recent(logKey) }];
    for (const [device, user] of this.devices()) {
      if (this.#statuses.all.has(device) && this.#openPool.device(device)) continue;
      const ids = this.#openPool.logs.idsOf(device);
      const stored = Math.max(...ids.map((id) => entries.holders.lengthOn(id, logKey)));
      needs.push({ user, from: Math.max(stored, await this.#recent(logKey)) });
    }
    return needs;
  }

  async #recent(logKey: string): Promise<number> {
    const { logs, deps } = this.#openPool;
    const sinceMs = deps.session.nowMs() - MAILBOX_ITEM_LIFE_MAX_MS;
    const known = this.#firstRecent.get(logKey);
    if (known?.ms !== undefined && known.ms >= sinceMs) return known.seq;
    let [low, high] = [known?.seq ?? 0, logs.confirmedLength(logKey)];
    let ms: number | undefined;
    // Usually the first one that is tried is still recent.
    for (let seq = low; low < high; seq = Math.floor((low + high) / 2)) {
      const writtenMs = (await logs.reader.readAt([[logKey, seq]]))[0]?.header.ms;
      if ((writtenMs ?? sinceMs) < sinceMs) low = seq + 1;
      else [high, ms] = [seq, writtenMs];
    }
    this.#firstRecent.set(logKey, { seq: low, ms });
    return low;
  }
}
