// The pools that are open on this device, and what the person's devices share. Both exist while it has an account.

import { type Ref, toHex } from '@rockpool/protocol';
import { loadHpke } from '../base/webcrypto/load-hpke.ts';
import type { Swarm } from '../blocks/files/swarm.ts';
import type { Core } from '../core.ts';
import type { OwnDevices, OwnDevicesHost } from '../features/own-devices/own-devices.ts';
import type { Account } from '../identity/account.ts';
import { isTemporaryDevice } from '../identity/temporary-device.ts';
import type { PoolRoom } from '../pool/pool-room.ts';

export class OpenRooms {
  readonly byId = new Map<string, PoolRoom>();
  own: OwnDevices | undefined;
  /** Loaded with the first account, because the first page needs none of it. */
  swarm: Swarm | undefined;
  readonly #core: Core;
  readonly #host: OwnDevicesHost;
  readonly #opening = new Map<string, Promise<PoolRoom>>();
  #loading: Promise<OwnDevices> | undefined;

  constructor(core: Core, host: OwnDevicesHost) {
    this.#core = core;
    this.#host = host;
  }

  /** Opens the person's own pool, and returns it. A borrowed computer has none. */
  async openOwn(account: Account): Promise<PoolRoom | undefined> {
    await this.#loadOwn(account);
    const isListed = this.#core.chains.user(account.user) !== undefined;
    return isListed && !isTemporaryDevice(this.#core) ? this.open(account.user) : undefined;
  }

  open(ref: Ref): Promise<PoolRoom> {
    const id = toHex(ref[1]);
    const held = this.byId.get(id);
    if (held !== undefined) return Promise.resolve(held);
    let opening = this.#opening.get(id);
    if (opening === undefined) {
      opening = this.#load(ref).finally(() => this.#opening.delete(id));
      this.#opening.set(id, opening);
    }
    return opening;
  }

  /** After this device has got new keys. */
  async reopenAll(): Promise<void> {
    for (const room of [...this.byId.values()]) {
      await room.close();
      await this.#load(room.ref);
    }
  }

  /** Resolves once no pool uses the store any more. */
  close(): Promise<unknown> {
    return Promise.all([this.own?.stop(), ...[...this.byId.values()].map((room) => room.close())]);
  }

  /** After the sign-in has ended. */
  forget(): void {
    this.byId.clear();
    this.own = undefined;
    this.#loading = undefined;
  }

  #loadOwn(account: Account): Promise<OwnDevices> {
    // HPKE is loaded before any pool opens: if it failed to load later, a whisper would count as somebody else's.
    this.#loading ??= Promise.all([import('./own-parts.ts'), loadHpke()]).then(async ([parts]) => {
      const own = new parts.OwnDevices(this.#core, this.#host, account);
      this.swarm ??= parts.createSwarm(this.#core, () => this.own?.files);
      await Promise.all([own.load(), this.swarm.load()]);
      this.own = own;
      return own;
    });
    return this.#loading;
  }

  async #load(ref: Ref): Promise<PoolRoom> {
    const account = this.#core.account();
    if (account === undefined)
      throw new Error('cannot open a pool, because this device has no account');
    const own = await this.#loadOwn(account);
    const room = await own.loadRoom(ref, account);
    this.byId.set(room.id, room);
    own.pools.update();
    room.valuesChanged();
    room.readMembers();
    return room;
  }
}
