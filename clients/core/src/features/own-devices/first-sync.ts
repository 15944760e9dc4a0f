// Tracks what a device that is new in an account still waits for: another device of the person, and the messages of
// each pool.

import { array, decodeCbor, encodeCbor, map, oneOf, text, toHex } from '@rockpool/protocol';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { Account } from '../../identity/account.ts';
import { hasUnreadNamespace } from '../../mailbox/pool-namespaces.ts';
import type { ListedPool, OpenPool } from '../../pool/open-pool.ts';
import type { FirstSync } from './api.ts';

const POOLS_DONE_MAX = 1024;
const ROW_BYTES_MAX = 128 * 1024;
/**
 * The row exists while the first sync runs. `done` has the ids (in hex) of the pools that have caught up, including the
 * person's own pool.
 */
const rowSchema = map({ v: oneOf(1), done: array(text(64), POOLS_DONE_MAX) });
/**
 * This item in the row's `done` list means that the account's data on the server was decrypted. It is stored, because
 * the engine does not report that again after a restart.
 */
const RESTORED = 'restored';

type Deps = Pick<
  FeatureContext,
  'platform' | 'writer' | 'openPools' | 'pools' | 'session' | 'changed'
>;

interface Restored {
  readonly isRestored?: true;
  readonly isLocked?: true;
}

/** Returns whether a member has come online and supplied the keys that decrypt what the servers have of the pool. */
function wasGivenKeys(openPool: OpenPool): boolean {
  const { mailbox, backup, members } = openPool.view();
  const hasHeard = members.some(({ isMe, isNameUnknown }) => !isMe && !isNameUnknown);
  const waits = mailbox?.waitsForKey || backup?.waitsForKey || hasUnreadNamespace(openPool);
  return mailbox?.isOn === true && hasHeard && !waits;
}

export class FirstSyncState {
  readonly #deps: Deps;
  readonly #account: Account;
  readonly #key: string;
  #isRunning = false;
  #hasValues = false;
  #done = new Set<string>();
  /** The flag is true once the node has listed the person's pools and they are open. */
  #knowsPools = false;
  #hasBegun = false;

  constructor(deps: Deps, account: Account) {
    this.#deps = deps;
    this.#account = account;
    this.#key = rowKeys.firstSync(account.user[1]);
  }

  /** Returns whether this device is new and has not yet fetched the messages of `pool` (an id in hex). */
  awaits(pool: string): boolean {
    return this.#isRunning && !this.#done.has(pool);
  }

  /** Returns whether this device is new and may lack some of the person's pools. */
  get isReadingPools(): boolean {
    return (this.#hasBegun || this.#isRunning) && !this.#knowsPools;
  }

  async load(): Promise<void> {
    const row = await this.#deps.platform.store.get(this.#key);
    const decoded = row && decodeCbor(row, rowSchema, ROW_BYTES_MAX);
    this.#isRunning = decoded?.ok === true;
    if (decoded?.ok) this.#done = new Set(decoded.value.done);
  }

  /** Called when this device has just been added to the account. */
  begin(): void {
    this.#hasBegun = true;
    this.#done.clear();
    this.#setRunning(true);
  }

  onValuesReceived(): void {
    this.#hasValues = true;
    this.#deps.changed();
  }

  onPoolsRead(): void {
    this.#knowsPools = true;
    this.#deps.changed();
  }

  end(): void {
    if (this.#isRunning) this.#setRunning(false);
  }

  /** Returns what is still missing, and ends the first sync once nothing is. */
  check(restore: Restored): FirstSync | undefined {
    const { openPools, pools, platform } = this.#deps;
    const own = openPools.get(toHex(this.#account.user[1]));
    if (!this.#isRunning || own === undefined) return undefined;
    const others = own.view().members.flatMap(({ devices }) => devices.filter((it) => !it.isThis));
    this.#trackCaughtUp(restore);
    const waitsForDevice = !this.#done.has(own.id);
    const isLacking = ({ id, isOwn, isMember, values }: ListedPool) =>
      isMember &&
      !isOwn &&
      !this.#done.has(id) &&
      (platform.deviceKind !== 'anchor' || values.isKept);
    const poolIds = [...pools.values()].filter(isLacking).map(({ id }) => id);
    const deviceIds = waitsForDevice ? others.map(({ deviceId }) => deviceId) : [];
    if (others.length > 0 && (deviceIds.length + poolIds.length > 0 || !this.#knowsPools)) {
      return { deviceIds, poolIds };
    }
    this.end();
    return undefined;
  }

  #trackCaughtUp({ isRestored, isLocked }: Restored): void {
    const before = this.#done.size;
    for (const openPool of this.#deps.openPools.values()) {
      const { id, isOwn, peers } = openPool;
      if (peers.hasCaughtUp && (!isOwn || this.#hasValues)) this.#done.add(id);
      if (isLocked && wasGivenKeys(openPool)) this.#done.add(id);
    }
    if (isRestored) this.#done.add(RESTORED);
    for (const pool of this.#done.has(RESTORED) && !isLocked ? this.#deps.pools.values() : []) {
      // A pool with a mailbox counts as synced, because the next member to come online uploads any missing messages.
      // The pool's conversation shows a notice about that.
      if (pool.isOwn || pool.view().mailbox?.isOn) this.#done.add(pool.id);
    }
    if (this.#done.size > before) this.#setRunning(true);
  }

  #setRunning(isRunning: boolean): void {
    this.#isRunning = isRunning;
    const row = encodeCbor({ v: 1, done: [...this.#done].slice(-POOLS_DONE_MAX) });
    this.#deps.writer.putUnawaited(this.#key, isRunning ? row : undefined);
    this.#deps.changed();
  }
}
