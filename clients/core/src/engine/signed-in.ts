// What a device has while it is signed in: the values that the person's devices share, and the open pools.

import type { Ref } from '@rockpool/protocol';
import { toHex } from '@rockpool/protocol';
import { logOf } from '../base/log.ts';
import { rowKeys } from '../base/store/row-keys.ts';
import { Swarm } from '../blocks/files/swarm.ts';
import type { Account } from '../identity/account.ts';
import { SharedValues } from '../identity/values/shared-values.ts';
import { PoolRoom } from '../pool/pool-room.ts';
import { Suspensions } from '../pool/removal/suspensions.ts';
import { ConnectedPools } from './connected-pools.ts';
import type { EngineContext, SignIn } from './context.ts';
import { finishErasing } from './erase-rows.ts';
import type { FeatureHost } from './feature-host.ts';
import { RemovalFollowUp } from './follow-up.ts';
import { LeftPools } from './left-pools.ts';

export interface SignedInHost extends EngineContext {
  readonly rooms: Map<string, PoolRoom>;
  readonly features: FeatureHost;
  /** Reads the new links of a pool's chain. */
  refreshPool(ref: Ref): void;
  /** The pools in which this device is online have changed. */
  onPoolsChanged(): void;
}

/** The swarm outlives a sign-in. */
export function createSwarm(engine: SignedInHost): Swarm {
  const { platform, writer, rooms, features } = engine;
  return new Swarm({
    platform,
    writer,
    isOwnPool: (pool) => {
      const account = engine.account();
      return account !== undefined && pool === toHex(account.user[1]);
    },
    onChanged: (id) => {
      for (const room of rooms.values()) room.files.changed(id);
      for (const part of features.parts()) part.onFileChanged?.(id);
    },
    onDownloaded: (id) => {
      for (const part of features.parts()) part.onDownloaded?.(id);
    },
    onSent: (id, pool) => {
      for (const part of features.parts()) part.onUploaded?.(id, pool);
    },
    onWithdrawn: () => engine.onDeleted(),
  });
}

export class SignedIn implements SignIn {
  readonly account: Account;
  readonly values: SharedValues;
  readonly pools: ConnectedPools;
  readonly followUp: RemovalFollowUp;
  readonly #engine: SignedInHost;
  readonly #suspensions: Suspensions;
  readonly #left: LeftPools;
  readonly #opening = new Map<string, Promise<PoolRoom>>();
  #isClosed = false;

  constructor(engine: SignedInHost, account: Account) {
    const { platform, writer, session, rooms, mesh } = engine;
    this.#engine = engine;
    this.account = account;
    this.values = new SharedValues({
      store: platform.store,
      writer,
      user: account.user,
      nowMs: () => session.nowMs(),
      onChanged: (section, keys, from) => this.#onValuesChanged(section, keys, from),
    });
    this.followUp = new RemovalFollowUp(engine);
    this.#left = new LeftPools(engine, (ref, whileClosed) => this.#reopen(ref, whileClosed));
    this.#suspensions = new Suspensions(engine, () => {
      for (const room of rooms.values()) room.readMembers();
    });
    this.pools = new ConnectedPools({
      ...{ platform, session, rooms, mesh },
      refreshPool: (ref) => engine.refreshPool(ref),
      onChanged: () => engine.onPoolsChanged(),
    });
  }

  async load(): Promise<void> {
    await Promise.all([this.values.load(), this.#suspensions.load(), this.#engine.swarm.load()]);
    await this.#engine.features.signIn(this);
  }

  /** Opens a pool whose chain is stored here, unless it is open. */
  open(ref: Ref): Promise<PoolRoom> {
    const id = toHex(ref[1]);
    const held = this.#engine.rooms.get(id);
    if (held !== undefined) return Promise.resolve(held);
    return this.#opening.get(id) ?? this.#openAfter(ref, finishErasing(this.#engine, ref));
  }

  /** Like `open`, but does not wait for a pool whose erasing an earlier run has begun, which may take minutes. */
  async openStored(ref: Ref): Promise<void> {
    const { platform, chains } = this.#engine;
    if (chains.pool(ref) === undefined) return;
    if ((await platform.store.get(rowKeys.erasing(ref[1]))) === undefined) await this.open(ref);
    else logOf(platform, 'engine').spawn(this.open(ref), 'A pool that was left is erased later.');
  }

  #openAfter(ref: Ref, work: Promise<unknown>): Promise<PoolRoom> {
    const id = toHex(ref[1]);
    const opening = work.then(() => this.#loadRoom(ref)).finally(() => this.#opening.delete(id));
    this.#opening.set(id, opening);
    return opening;
  }

  async #reopen(ref: Ref, whileClosed: () => Promise<void>): Promise<void> {
    const engine = this.#engine;
    const id = toHex(ref[1]);
    const closed = Promise.resolve(engine.rooms.get(id)?.close());
    engine.rooms.delete(id);
    const erased = closed.then(whileClosed).then(() => finishErasing(engine, ref));
    // The person may have joined again meanwhile.
    if ((await this.#openAfter(ref, erased)).isMember) engine.onPoolsChanged();
  }

  /** Closes and opens all pools again, after this device has got new keys. */
  async reopenAll(): Promise<void> {
    for (const room of [...this.#engine.rooms.values()]) {
      await room.close();
      await this.#loadRoom(room.ref);
    }
  }

  async #loadRoom(ref: Ref): Promise<PoolRoom> {
    const engine = this.#engine;
    const account = engine.account();
    if (account === undefined || this.#isClosed) throw new Error('this device is signed out');
    const room = new PoolRoom(engine, ref, account, this.values, this.#suspensions);
    engine.features.addPartsTo(room);
    await room.load();
    if (this.#isClosed) {
      await room.close();
      throw new Error('this device was signed out while the pool opened');
    }
    // The device may have stopped before its features followed a deletion.
    void room.allEntries().then(() => engine.onDeleted());
    this.followUp.runSoon();
    engine.rooms.set(room.id, room);
    if (!room.isMember) this.#left.check.request();
    this.pools.update();
    room.valuesChanged();
    room.readMembers();
    return room;
  }

  /** The chain of a pool or user has grown. */
  onChainChanged(): void {
    this.#suspensions.onChainChanged();
    this.#left.check.request();
    this.followUp.runSoon();
  }

  #onValuesChanged(section: string, keys: readonly string[], from: string | undefined): void {
    const engine = this.#engine;
    for (const part of engine.features.parts()) part.onValuesChanged?.(section, keys, from);
    for (const room of engine.rooms.values())
      if (room.values.isAmong(section, keys)) room.valuesChanged();
    if (section === 'keep') this.pools.update();
    engine.changed();
  }

  /** Resolves once no pool uses the store any more. */
  close(): Promise<unknown> {
    this.#isClosed = true;
    this.followUp.stop();
    this.#left.stop();
    this.pools.stop();
    const closing = [...this.#engine.rooms.values()].map((room) => room.close());
    // Those who have asked for these pools get their failures.
    return Promise.all([...closing, Promise.allSettled(this.#opening.values())]);
  }
}
