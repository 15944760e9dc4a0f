// [PER-15] Keeps the list of pools as the person's devices have saved it. A new device shows each saved row until it
// has received that pool's messages.

import {
  FULL_NAME_BYTES_MAX,
  friendlyName,
  map,
  oneOf,
  text,
  toHex,
  uint,
} from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import { FIRST_MESSAGE_WAIT_MS } from '../../engine/limits.ts';
import { hasUnreadNamespace } from '../../mailbox/pool-namespaces.ts';
import { NotNow } from '../../mailbox/task.ts';
import type { ListedPool, OpenPool } from '../../pool/open-pool.ts';
import { listedPools, ORDER_SECTION, orderKey, PoolValues } from '../../pool/pool-values.ts';
import { isTextOrFile } from '../../pool/relations/aggregate-entry.ts';
import type { Id } from '../../view/entries.ts';
import { isMinorChange } from '../../view/is-minor-change.ts';
import type { PoolView } from '../../view/pool.ts';
import type { AwaitedPool, NewestMessage } from './api.ts';
import { NEWEST_AT_ONCE_POOLS, NEWEST_WAIT_MAX_MS } from './limits.ts';
import { readNewestMessage } from './newest-message.ts';

const chatSchema = map({ v: oneOf(1), name: text(FULL_NAME_BYTES_MAX), hue: uint() });

export class SavedList {
  /** The flag is true while this device is new and has not yet received the list of its pools from a node. */
  lacksPools = false;
  readonly #engine: FeatureContext;
  readonly #signIn: SignIn;
  /** The keys are the pools that are open for the first time. A value is true during the pool's first FIRST_MESSAGE_WAIT_MS. */
  readonly #firstPools = new WeakMap<OpenPool, boolean>();
  readonly #newest = new Map<Id, NewestMessage>();
  #rows: readonly AwaitedPool[] | undefined;

  constructor(engine: FeatureContext, signIn: SignIn) {
    this.#engine = engine;
    this.#signIn = signIn;
  }

  onValuesChanged(): void {
    this.#rows = undefined;
  }

  onNewDevice(): void {
    const { platform, sleep } = this.#engine;
    this.lacksPools = platform.poolsSleep === true;
    sleep.deferUnopened(this.lacksPools);
    this.#signIn.scope.after(NEWEST_WAIT_MAX_MS, () => this.#letPoolsOpen());
  }

  onPoolsRead(): void {
    const log = logOf(this.#engine.platform, 'restore');
    if (this.lacksPools) log.spawn(this.#readNewest(), 'The list lacks some newest messages.');
    this.lacksPools = false;
    this.#engine.changed();
  }

  /** [PER-16] Reads the newest message for every row before the pools open, because opening a pool costs many times more. */
  async #readNewest(): Promise<void> {
    const { pools } = this.#engine;
    const rows = this.#signIn.mailbox.hasBackup ? this.#read() : [];
    const queue = rows.toSorted((a, b) => a.orderMs - b.orderMs).map(({ id }) => id);
    const enqueueRead = async () => {
      for (let id = queue.pop(); id !== undefined; id = queue.pop()) {
        const pool = pools.get(id);
        if (pool?.summary?.isUnopened) await this.#readNewestOf(pool);
      }
    };
    const readers = Array.from({ length: NEWEST_AT_ONCE_POOLS }, enqueueRead);
    await Promise.all(readers).finally(() => this.#letPoolsOpen());
  }

  async #readNewestOf(pool: ListedPool): Promise<void> {
    const newest = await readNewestMessage(this.#engine, this.#signIn, pool).catch((cause) => {
      // A backup that is unavailable (NotNow) is ignored here. The pool reads it again when it opens, and reports any
      // failure to the person then.
      if (!(cause instanceof NotNow)) throw cause;
    });
    if (newest === undefined) return;
    this.#newest.set(pool.id, newest);
    this.#rows = this.#rows?.map((row) => (row.id === pool.id ? { ...row, newest } : row));
    this.#engine.changed();
  }

  #letPoolsOpen(): void {
    if (!this.#signIn.scope.isClosed) this.#engine.sleep.deferUnopened(false);
  }

  onFirstOpening(openPool: OpenPool): void {
    this.#firstPools.set(openPool, true);
    openPool.scope.after(FIRST_MESSAGE_WAIT_MS, () => {
      this.#firstPools.set(openPool, false);
      this.#engine.changed();
    });
  }

  awaited(): readonly AwaitedPool[] {
    const { pools } = this.#engine;
    if (!this.lacksPools && ![...pools.keys()].some((id) => this.#isAwaited(id))) return [];
    this.#rows ??= this.#read();
    return this.#rows.filter(({ id }) => this.#isAwaited(id));
  }

  #isAwaited(id: Id): boolean {
    const [pool, openPool] = [this.#engine.pools.get(id), this.#engine.openPools.get(id)];
    if (openPool === undefined) return pool ? pool.summary?.isUnopened === true : this.lacksPools;
    const isYoung = this.#firstPools.get(openPool);
    if (isYoung === undefined || !(isYoung || hasUnreadNamespace(openPool))) return false;
    return openPool.isMember && !openPool.view().entries.some(isTextOrFile);
  }

  #read(): readonly AwaitedPool[] {
    const { values, account } = this.#signIn;
    return listedPools(values).flatMap((ref) => {
      const id = toHex(ref[1]);
      const { listedName, listedMs, listPlace } = new PoolValues(values, ref, account.device);
      const chat = values.get(ORDER_SECTION, orderKey(id), chatSchema);
      const name = chat?.name ?? listedName;
      if (name === undefined) return [];
      const { hue } = chat ?? friendlyName(ref[1]);
      const rare = { ...(chat && { isChat: true as const }), ...(listPlace && { listPlace }) };
      const newest = this.#newest.get(id);
      return { id, name, hue, orderMs: listedMs, ...rare, ...(newest && { newest }) };
    });
  }

  /**
   * Saves the order of the pools. A pool's time is updated only when the pool has moved above another, so that not
   * every message causes an upload.
   */
  async save(): Promise<void> {
    const { values } = this.#signIn;
    const dated = this.#engine.view().pools.map((pool) => ({ pool, ms: newestMs(pool) }));
    dated.sort((a, b) => a.ms - b.ms);
    const writes = dated.flatMap(({ pool: { id, chat }, ms }, at) => {
      if (chat?.partner.isNameUnknown) return [];
      const [key, partner] = [orderKey(id), chat?.partner];
      const savedMs = values.version(ORDER_SECTION, key);
      const isInOrder = savedMs > (dated[at - 1]?.ms ?? 0);
      const isNamed = !partner || values.get(ORDER_SECTION, key, chatSchema)?.name === partner.name;
      if (ms <= savedMs || (isInOrder && isNamed)) return [];
      const value = partner && { v: 1, name: partner.name, hue: partner.hue };
      return values.raise(ORDER_SECTION, key, ms, value);
    });
    await Promise.all(writes);
  }
}

function newestMs({ entries, createdMs = 0 }: PoolView): number {
  return Math.floor(entries.findLast((it) => !isMinorChange(it))?.timeMs ?? createdMs);
}
