// A current device of somebody whose page and agent have a released version. Its engine does what has no button yet.
import assert from 'node:assert/strict';
import type { Platform, Rockpool } from '@rockpool/client-core';
import { Engine, FakeAuthenticator, rockpoolOf } from '@rockpool/client-core/testing';
import { FLAG_SHOWN } from '@rockpool/protocol';
import {
  confirmDigits,
  enterCode,
  openAddDevice,
  waitForDigits,
  waitUntilAdded,
} from '../devices/device-pairing.ts';
import type { Person } from '../person.ts';
import { Device, unwrap } from './device.ts';
import type { MixedCluster } from './mixed-cluster.ts';
import type { Program } from './program.ts';

export class SecondDevice extends Device {
  #engine: Engine | undefined;

  /** The owner's account then has this number of devices. */
  static async pair(
    owner: Person,
    devices: number,
    current: Program,
    cluster: MixedCluster,
  ): Promise<SecondDevice> {
    const name = `${owner.name}-tablet`;
    const device = new SecondDevice(name, current, cluster, new FakeAuthenticator());
    await device.open();
    const linked = device.rockpool.linkThisDevice();
    const { linking } = await device.until('a code', (view) => view.linking?.step === 'waiting');
    await openAddDevice(owner);
    await enterCode(owner, linking?.step === 'waiting' ? linking.code : '');
    const shown = (await waitForDigits(owner)).replace(' ', '');
    const { linking: compared } = await device.until(
      'digits',
      (view) => view.linking?.step === 'comparing',
    );
    assert.equal(compared?.step === 'comparing' && compared.digits, shown);
    await confirmDigits(owner);
    device.rockpool.answerDigits(true);
    unwrap(await linked);
    await waitUntilAdded(owner, devices);
    await device.entersPool();
    return device;
  }

  protected override async createRockpool(platform: Platform): Promise<Rockpool> {
    this.#engine = new Engine(platform);
    return rockpoolOf(this.#engine);
  }

  async makeOwner(name: string): Promise<void> {
    const named = () => this.pool.members.find((member) => member.name === name);
    await this.until(`the name ${name}`, () => named() !== undefined);
    unwrap(await this.rockpool.setRole(this.pool.id, named()?.userId ?? '', 'owner'));
  }

  async retract(text: string): Promise<void> {
    const entry = this.pool.entries.find((one) => one.kind === 'text' && one.text === text);
    await this.#room.retract(entry?.id ?? '');
  }

  /** Too long for the name field. */
  async takeLongName(name: string): Promise<void> {
    await this.#room.write('profile', { v: 1, name, hue: 0 });
  }

  /** Writes a record as a later version might. */
  async writeUnknownKind(): Promise<void> {
    const id = new Uint8Array(32);
    await this.#room.writeSecond('of a later version' as 'retract', { v: 1, of: id }, FLAG_SHOWN);
  }

  /** Ends the keys of this device. */
  async signOut(): Promise<void> {
    unwrap(await this.rockpool.signOut());
  }

  get #core(): Engine {
    if (this.#engine === undefined) throw new Error(`${this.name} is closed`);
    return this.#engine;
  }

  get #room() {
    const room = this.#core.rooms.get(this.pool.id);
    if (room === undefined) throw new Error(`${this.name} has not opened its pool`);
    return room;
  }
}
