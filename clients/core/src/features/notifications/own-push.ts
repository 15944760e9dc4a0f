// Tells each pool where this device can be woken, and which notifications the person wants
// (docs/internals/protocol/push.md).

import type { SerialQueue } from '@rockpool/async/serial-queue';
import {
  type Bytes,
  encodeCbor,
  equalBytes,
  fromHex,
  sha256Bytes,
  toHex,
} from '@rockpool/protocol';
import {
  encodePushPart,
  IGNORED_ID_BYTES,
  PUSH_IGNORED_MAX,
  type PushAddress,
  pushEncryptionInfo,
} from '@rockpool/protocol/push';
import { logOf } from '../../base/log.ts';
import type { Scope } from '../../base/scope.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { Account } from '../../identity/account.ts';
import { isTemporaryDevice } from '../../identity/temporary-device.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { BrowserSubscription } from './api.ts';
import { PUSH_RETRY_MS, PUSH_UPDATE_DELAY_MS } from './limits.ts';
import type { NotifyClient } from './notify-client.ts';
import type { PushRecords } from './push-records.ts';
import {
  notifyLevelOf,
  notifySettingsVersionOf,
  poolSettingsVersionOf,
  quietHoursOf,
} from './push-records.ts';

export class OwnPush {
  readonly #engine: FeatureContext;
  readonly #scope: Scope;
  readonly #client: NotifyClient;
  readonly #recordsOf: (openPool: OpenPool) => PushRecords | undefined;
  /** The subscription is `unknown` until the platform has said whether it has one. */
  #subscription: BrowserSubscription | undefined | 'unknown' = 'unknown';
  readonly #queue: SerialQueue;
  #timer: { readonly dueMs: number; cancel(): void } | undefined;
  /**
   * For each open pool, the map has a digest of the subscription and the servers' key as they were when the pool's
   * `push` record was last checked. A sleeping pool is woken if that digest is out of date.
   */
  readonly #checkedDigests = new WeakMap<OpenPool, string | undefined>();
  #runningUpdates = 0;

  constructor(
    engine: FeatureContext,
    scope: Scope,
    client: NotifyClient,
    recordsOf: (openPool: OpenPool) => PushRecords | undefined,
  ) {
    this.#recordsOf = recordsOf;
    this.#client = client;
    this.#engine = engine;
    this.#scope = scope;
    this.#queue = scope.queue();
  }

  subscribe(subscription: BrowserSubscription | undefined): Promise<void> {
    this.#subscription = subscription;
    return this.#update();
  }

  onOpening(openPool: OpenPool, basis: string | undefined): void {
    this.#checkedDigests.set(openPool, basis);
  }

  basisIn(openPool: OpenPool): string | undefined {
    return this.#checkedDigests.get(openPool);
  }

  get isPending(): boolean {
    return this.#runningUpdates > 0 || this.#timer !== undefined;
  }

  /** Call this method when the pools or the person's notification settings have changed, and when a node is reached. */
  updateSoon(delayMs = PUSH_UPDATE_DELAY_MS): void {
    const dueMs = this.#scope.nowMs() + delayMs;
    // An earlier deadline is never postponed. Blocking a person wakes all pools, each of which calls this method, and
    // that must not keep delaying the update.
    if (this.#timer !== undefined && this.#timer.dueMs <= dueMs) return;
    this.#timer?.cancel();
    this.#timer = { dueMs, cancel: this.#scope.after(delayMs, () => this.hurry()) };
  }

  /** Runs the scheduled update at once. */
  hurry(): void {
    if (this.#timer === undefined) return;
    this.#timer.cancel();
    this.#timer = undefined;
    void this.#update();
  }

  #update(): Promise<void> {
    this.#runningUpdates += 1;
    return this.#queue
      .run(() => this.#writeAll())
      .catch((cause: unknown) => {
        logOf(this.#engine.platform, 'notifications').warn('A push record was not written.', cause);
        this.updateSoon(PUSH_RETRY_MS);
      })
      .finally(() => this.#runningUpdates--);
  }

  async #writeAll(): Promise<void> {
    await this.#engine.replacing;
    const account = this.#engine.account();
    if (account === undefined || isTemporaryDevice(this.#engine)) return;
    const [open, own] = [[...this.#engine.openPools.values()], this.#subscription];
    // The pool whose settings the person changed last comes first, because the phone may be locked before all records
    // are written.
    const openPools = open
      .filter((openPool) => this.#needsPushRecord(openPool, account))
      .sort((a, b) => poolSettingsVersionOf(b) - poolSettingsVersionOf(a));
    if (!this.#engine.session.online) return;
    const needsKeys = openPools.length > 0 || typeof own === 'object';
    const keys = needsKeys ? await this.#client.serverKeys() : { seal: undefined };
    if (keys === undefined) return this.updateSoon(PUSH_RETRY_MS);
    for (const openPool of openPools) {
      const isCurrent = !this.#scope.isClosed && account === this.#engine.account();
      if (keys.seal !== undefined && isCurrent) await this.#write(openPool, account, keys.seal);
    }
    if (own === 'unknown') return;
    const basis = own && toHex(sha256Bytes(encodeCbor({ own, point: keys.seal })));
    for (const openPool of open) this.#checkedDigests.set(openPool, basis);
    for (const { id, summary } of this.#engine.pools.values())
      if (summary && summary.memos.notifications?.basis !== basis) this.#engine.sleep.outdate(id);
  }

  /**
   * Returns whether to write a `push` record. The record also has the person's notification settings, so a device
   * without a subscription writes one too if another of the person's devices has a subscription.
   */
  #needsPushRecord(openPool: OpenPool, { user, device }: Account): boolean {
    if (!openPool.isMember || openPool.isSendingPaused) return false;
    const hasTarget = (id: string) => this.#recordsOf(openPool)?.of(id)?.target !== undefined;
    if (typeof this.#subscription === 'object') return true;
    const devices = [...(openPool.members.all().get(toHex(user[1]))?.devices.keys() ?? [])];
    // [PUSH-13] A subscription that this device published under its former keys still applies. A new record without a
    // subscription would cancel it, so none is written while the subscription is unknown.
    const isOwn = (id: string) => openPool.members.newestId(id) === toHex(device);
    const newest = devices.findLast((id) => isOwn(id) && this.#recordsOf(openPool)?.of(id));
    if (newest !== undefined && hasTarget(newest)) return this.#subscription === undefined;
    return devices.some((id) => hasTarget(id) && openPool.device(id) !== undefined);
  }

  async #write(openPool: OpenPool, { user, device }: Account, point: Bytes): Promise<void> {
    const { platform, writer } = this.#engine;
    const pool = openPool.ref[1];
    const [level, version] = [notifyLevelOf(openPool), notifySettingsVersionOf(openPool)];
    const quiet = quietHoursOf(openPool.values.shared);
    // Ignored non-members are listed too, because they may join while this device sleeps. The list's size is limited,
    // so members come first.
    const rank = (id: string) => Number(!openPool.authors.isMember(id));
    const ignored = [...new Set([...openPool.values.ignored().keys(), ...silencedFor(openPool)])]
      .sort((a, b) => rank(a) - rank(b))
      .flatMap((id) => fromHex(id)?.slice(0, IGNORED_ID_BYTES) ?? [])
      .slice(0, PUSH_IGNORED_MAX);
    const rules = { ignored, ...(quiet && { quiet }) };
    const own = typeof this.#subscription === 'object' ? this.#subscription : undefined;
    // Encryption gives different bytes each time, so a digest of the inputs is compared instead of the record.
    const digest = sha256Bytes(encodeCbor({ device, point, level, version, rules, own }));
    const row = encodeCbor({ v: 1, digest });
    const written = await platform.store.get(rowKeys.push(pool));
    const isTold = this.#recordsOf(openPool)?.of(toHex(device)) !== undefined;
    if (written && equalBytes(written, row) && isTold) return;
    const encryptAddress = ({ endpoint, zone }: PushAddress) =>
      platform.crypto.encrypt(
        point,
        encodePushPart('address', { endpoint, zone }),
        pushEncryptionInfo('address', pool, device),
      );
    await openPool.writeSecond('push', {
      v: 1,
      service: sha256Bytes(point).slice(0, 8),
      version,
      rules: await platform.crypto.encrypt(
        point,
        encodePushPart('rules', rules),
        pushEncryptionInfo('rules', pool, user[1]),
      ),
      ...(level && { level }),
      ...(own && { target: { address: await encryptAddress(own), key: own.key, auth: own.auth } }),
    });
    await writer.put(rowKeys.push(pool), row);
  }
}

/**
 * [CON-13] Returns the members whom an owner has barred from writing, so that their pushes are dropped. The list is
 * empty for an owner, because those members may still whisper to owners.
 */
export function silencedFor({ rules, members, isOwner }: OpenPool): readonly string[] {
  const isMember = (id: string) => members.all().get(id)?.entry.role === 'member';
  return isOwner ? [] : (rules.current.silenced?.filter(isMember) ?? []);
}
