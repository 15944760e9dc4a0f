// The names that the person chose for themselves and for this device. They are stored here, and written to each pool.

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
import type { PoolRoom } from '../pool/pool-room.ts';
import { logIdOf } from '../records/logs/device-log.ts';

export interface OwnNamesDeps {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly rooms: ReadonlyMap<string, PoolRoom>;
  account(): Account | undefined;
  /** Lets the features write what else a pool should know of the person. */
  introduce(room: PoolRoom): Promise<void>;
}

export class OwnNames {
  readonly #deps: OwnNamesDeps;
  #person: NameTag | undefined;
  #device: string | undefined;
  /** The device name that is being written, or was written last. */
  readonly #written = new WeakMap<PoolRoom, string>();
  readonly #profileWrites = new WeakMap<PoolRoom, Promise<unknown>>();
  readonly #programWrites = new WeakMap<PoolRoom, Promise<unknown>>();

  constructor(deps: OwnNamesDeps) {
    this.#deps = deps;
  }

  async load(): Promise<void> {
    const { store } = this.#deps.platform;
    this.#person = await loadProfile(store);
    this.#device = await loadDeviceName(store);
  }

  /** The newest name and colour that the person chose, here or on another device. */
  get chosen(): NameTag | undefined {
    const tagIn = (rooms: Iterable<PoolRoom>) =>
      [...rooms].map(({ people }) => people.tag(this.#userId ?? '')).find(Boolean);
    // New names are not written to pools that the person has left.
    return tagIn(this.writtenRooms()) ?? this.#person ?? tagIn(this.#deps.rooms.values());
  }

  get device(): string | undefined {
    return this.#device ?? this.#deps.platform.deviceName;
  }

  async renamePerson(person: NameTag): Promise<void> {
    this.#person = person;
    await saveProfile(this.#deps.writer, person);
    for (const room of this.writtenRooms()) await room.write('profile', { v: 1, ...person });
  }

  async renameDevice(name: string): Promise<void> {
    this.#device = name;
    await saveDeviceName(this.#deps.writer, name);
    await this.shareDevice();
  }

  /** Writes the names to a pool that does not have them yet. */
  async share(room: PoolRoom): Promise<void> {
    const { chosen } = this;
    const userId = this.#userId;
    if (userId === undefined || !room.isMember) return;
    await this.#shareProgram(room);
    const known = room.people.tag(userId);
    if (chosen !== undefined && (known?.name !== chosen.name || known.hue !== chosen.hue)) {
      // The action and the node's report both open a new pool. A welcome would lack the first of two equal records.
      const writing =
        this.#profileWrites.get(room) ??
        room
          .write('profile', { v: 1, name: chosen.name, hue: chosen.hue })
          .finally(() => this.#profileWrites.delete(room));
      this.#profileWrites.set(room, writing);
      await writing;
    }
    await this.#deps.introduce(room);
    await this.#shareDevice(room);
  }

  /** Also names the person in their own pool, which is missing in the accounts that 0.1.0 stored. */
  async shareDevice(): Promise<void> {
    for (const room of this.writtenRooms()) {
      const lacksPerson = room.isOwn && room.people.tag(room.id) === undefined;
      await (lacksPerson ? this.share(room) : this.#shareDevice(room));
    }
  }

  /** The same for a pool that wakes. */
  async shareDeviceIn(room: PoolRoom): Promise<void> {
    if (room.isMember && !room.isSendingPaused) await this.#shareDevice(room);
  }

  async #shareProgram(room: PoolRoom): Promise<void> {
    const program = ownProgram(this.#deps.platform);
    const [, incarnation] = logIdOf(room.logs.ownKeys[1] ?? '');
    const isAnew = room.programs.isNamedElsewhere(room.deviceId, incarnation);
    if (!isAnew && room.programs.isNamedAs(room.deviceId, program)) return;
    const body = isAnew ? ({ ...program, anew: 1 } as const) : program;
    const writing =
      this.#programWrites.get(room) ??
      room.writeSecond('program', body).finally(() => this.#programWrites.delete(room));
    this.#programWrites.set(room, writing);
    await writing;
  }

  async #shareDevice(room: PoolRoom): Promise<void> {
    await this.#shareProgram(room);
    const account = this.#deps.account();
    const name = this.device;
    if (account === undefined || name === undefined) return;
    const known = this.#written.get(room) ?? room.deviceNames.of(toHex(account.device));
    if (known === name) return;
    this.#written.set(room, name);
    await room.writeSecond('device', { v: 1, name });
  }

  get #userId(): string | undefined {
    const account = this.#deps.account();
    return account && toHex(account.user[1]);
  }

  /**
   * The pools to which names are written. Those with the newest names come first, because an always-on device
   * learns nothing in pools that it does not keep.
   */
  writtenRooms(): readonly PoolRoom[] {
    const rank = ({ isOwn, values }: PoolRoom): number => (isOwn ? 1 : values.isKept ? 0 : 2);
    const written = [...this.#deps.rooms.values()].filter(
      (it) => it.isMember && !it.isSendingPaused,
    );
    const byRank = Map.groupBy(written, rank);
    return [0, 1, 2].flatMap((it) => byRank.get(it) ?? []);
  }
}
