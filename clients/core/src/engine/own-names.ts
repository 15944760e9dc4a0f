// Stores the names that the person chose for themselves and for this device, and writes them to each pool.

import { toHex } from '@rockpool/protocol';
import type { Platform } from '../base/ports.ts';
import type { RowWriter } from '../base/store/row-writer.ts';
import {
  type Account,
  loadDeviceName,
  loadProfile,
  saveDeviceName,
  saveProfile,
} from '../identity/account.ts';
import type { NameTag } from '../pool/members/people.ts';
import { ownProgram } from '../pool/members/programs.ts';
import type { PoolInstance } from '../pool/pool-instance.ts';
import { logIdOf } from '../records/logs/device-log.ts';

export interface OwnNamesDeps {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly openPools: ReadonlyMap<string, PoolInstance>;
  account(): Account | undefined;
  /** Lets the features write whatever else a pool should know about the person. */
  introduce(openPool: PoolInstance): Promise<void>;
}

export class OwnNames {
  readonly #deps: OwnNamesDeps;
  #person: NameTag | undefined;
  #device: string | undefined;
  /** For each pool, the map has the device name that is being written or was written last. */
  readonly #written = new WeakMap<PoolInstance, string>();
  readonly #profileWrites = new WeakMap<PoolInstance, Promise<unknown>>();
  readonly #programWrites = new WeakMap<PoolInstance, Promise<unknown>>();

  constructor(deps: OwnNamesDeps) {
    this.#deps = deps;
  }

  async load(): Promise<void> {
    const { store } = this.#deps.platform;
    this.#person = await loadProfile(store);
    this.#device = await loadDeviceName(store);
  }

  /** Returns the newest name and colour that the person chose on any of their devices. */
  get chosen(): NameTag | undefined {
    const tagIn = (openPools: Iterable<PoolInstance>) =>
      [...openPools].map(({ people }) => people.tag(this.#userId ?? '')).find(Boolean);
    // Pools that the person has left are the last resort, because new names are not written to them.
    return tagIn(this.writtenPools()) ?? this.#person ?? tagIn(this.#deps.openPools.values());
  }

  get device(): string | undefined {
    return this.#device ?? this.#deps.platform.deviceName;
  }

  async renamePerson(person: NameTag): Promise<void> {
    this.#person = person;
    await saveProfile(this.#deps.writer, person);
    for (const openPool of this.writtenPools())
      await openPool.write('profile', { v: 1, ...person });
  }

  async renameDevice(name: string): Promise<void> {
    this.#device = name;
    await saveDeviceName(this.#deps.writer, name);
    await this.shareDevice();
  }

  /** Writes the names to a pool that does not have them yet. */
  async share(openPool: PoolInstance): Promise<void> {
    const { chosen } = this;
    const userId = this.#userId;
    if (userId === undefined || !openPool.isMember) return;
    await this.#shareProgram(openPool);
    const known = openPool.people.tag(userId);
    if (chosen !== undefined && (known?.name !== chosen.name || known.hue !== chosen.hue)) {
      // A new pool is opened both by the person's action and by the node's report of it, so this method can run twice
      // at once. The calls share one write, because the pool's welcome would omit the first of two equal records.
      const writing =
        this.#profileWrites.get(openPool) ??
        openPool
          .write('profile', { v: 1, name: chosen.name, hue: chosen.hue })
          .finally(() => this.#profileWrites.delete(openPool));
      this.#profileWrites.set(openPool, writing);
      await writing;
    }
    await this.#deps.introduce(openPool);
    await this.#shareDevice(openPool);
  }

  /**
   * Writes the device name to the pools. Also writes the person's name to their own pool, because accounts stored by
   * version 0.1.0 lack the name there.
   */
  async shareDevice(): Promise<void> {
    for (const openPool of this.writtenPools()) {
      const lacksPerson = openPool.isOwn && openPool.people.tag(openPool.id) === undefined;
      await (lacksPerson ? this.share(openPool) : this.#shareDevice(openPool));
    }
  }

  /** Writes the device name to one pool, when that pool wakes. */
  async shareDeviceIn(openPool: PoolInstance): Promise<void> {
    if (openPool.isMember && !openPool.isSendingPaused) await this.#shareDevice(openPool);
  }

  async #shareProgram(openPool: PoolInstance): Promise<void> {
    const program = ownProgram(this.#deps.platform);
    const [, incarnation] = logIdOf(openPool.logs.ownKeys[1] ?? '');
    const isAnew = openPool.programs.isNamedElsewhere(openPool.deviceId, incarnation);
    if (!isAnew && openPool.programs.isNamedAs(openPool.deviceId, program)) return;
    const body = isAnew ? ({ ...program, anew: 1 } as const) : program;
    const writing =
      this.#programWrites.get(openPool) ??
      openPool.writeSecond('program', body).finally(() => this.#programWrites.delete(openPool));
    this.#programWrites.set(openPool, writing);
    await writing;
  }

  async #shareDevice(openPool: PoolInstance): Promise<void> {
    await this.#shareProgram(openPool);
    const account = this.#deps.account();
    const name = this.device;
    if (account === undefined || name === undefined) return;
    const known = this.#written.get(openPool) ?? openPool.deviceNames.of(toHex(account.device));
    if (known === name) return;
    this.#written.set(openPool, name);
    await openPool.writeSecond('device', { v: 1, name });
  }

  get #userId(): string | undefined {
    const account = this.#deps.account();
    return account && toHex(account.user[1]);
  }

  /**
   * Returns the pools to which names are written, starting with those most likely to have the person's current name.
   * Pools in which the person's always-on devices take no part come last, because an always-on device may have only
   * an outdated name from those pools.
   */
  writtenPools(): readonly PoolInstance[] {
    const rank = ({ isOwn, values }: PoolInstance): number => (isOwn ? 1 : values.isKept ? 0 : 2);
    const written = [...this.#deps.openPools.values()].filter(
      (it) => it.isMember && !it.isSendingPaused,
    );
    const byRank = Map.groupBy(written, rank);
    return [0, 1, 2].flatMap((it) => byRank.get(it) ?? []);
  }
}
