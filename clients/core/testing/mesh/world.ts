// One pool in the simulated network, what its members do, and what is counted.

import type { Bytes, ChannelFrame, Ref } from '@rockpool/protocol';
import { type Position, positionOf, type StoredRecord } from '../../src/records/logs/device-log.ts';
import { loadFolders } from '../load-folders.ts';
import { SimClock } from './clock.ts';
import type { SimConnection } from './connection.ts';
import { Device, type OfferedFile, type Surroundings } from './device.ts';
import type { Dice } from './dice.ts';
import { type Machine, Network } from './network.ts';
import { Program } from './program.ts';
import { Servers } from './servers.ts';

const SYNC_FRAMES = new Set(['vector', 'want', 'records', 'page', 'early', 'bodies']);

let loading: Promise<void> | undefined;

export function loadLazyCode(): Promise<void> {
  loading ??= loadFolders('net/mesh', 'records/sync', 'blocks/files');
  return loading;
}

export class World implements Surroundings {
  readonly clock = new SimClock();
  readonly pool: Ref;
  readonly network: Network<SimConnection>;
  readonly servers: Servers;
  readonly devices = new Map<string, Device>();
  readonly programs = new Map<Device, Program>();
  readonly records: Position[] = [];
  /** By log and seq. */
  readonly signedRecords = new Map<string, Bytes>();
  readonly files: OfferedFile[] = [];
  /** What honest devices have received from each other. */
  readonly counts = { deliveries: 0, copies: 0, syncFrames: 0, blockBytes: 0 };
  lastDeliveryMs = 0;
  readonly #dice: Dice;

  constructor(dice: Dice) {
    this.#dice = dice.split();
    this.pool = [0, dice.bytes(32)];
    this.network = new Network(this.clock, dice.split());
    this.servers = new Servers(this.clock, dice.split(), this.pool);
  }

  addDevice(link: Pick<Machine, 'nat' | 'delayMs' | 'bytesPerMs'> & Partial<Machine>): Device {
    const number = this.devices.size;
    const usual = { site: number, loss: 0, side: 0 as const, turns: [], tamper: undefined };
    const device = new Device({ number, ...usual, ...link }, this.#dice.split());
    this.devices.set(device.id, device);
    return device;
  }

  start(device: Device): void {
    if (this.programs.has(device)) return;
    const program = new Program(device, this);
    this.programs.set(device, program);
    void program.start();
  }

  stop(device: Device, isPowerLost: boolean): void {
    this.programs.get(device)?.stop(isPowerLost);
    this.programs.delete(device);
  }

  /** The running programs of honest members. */
  honest(): readonly Program[] {
    return [...this.programs.values()].filter(({ owner }) => owner.vice === undefined);
  }

  /** A line for each running device with its neighbours. That of a circuit is followed by its relay. */
  describe(): string {
    const numberOf = (id: string) => this.devices.get(id)?.machine.number;
    const lines = [...this.programs.values()].map(({ owner, peers }) => {
      const names = [...peers.values()].map(({ device, through }) =>
        through === undefined ? numberOf(device) : `${numberOf(device)}/${numberOf(through)}`,
      );
      return `           ${owner}${owner.mayRelay ? '' : ', no relay'}: ${names.join(' ')}`;
    });
    return lines.join('\n');
  }

  write(author: Program): void {
    void author.write(`Message ${this.records.length}`, (record) => this.#addRecord(record));
  }

  async offer(author: Program, size: number, wantedBy?: ReadonlySet<Device>): Promise<void> {
    const content = new Uint8Array(Buffer.alloc(size, this.#dice.bytes(251)));
    const root = await author.share(content);
    await author.write('An offer', (record) => {
      const file = { position: positionOf(record), root, content, wantedBy };
      this.#addRecord(record);
      this.files.push(file);
      author.addOffer(file);
    });
  }

  #addRecord(record: StoredRecord): void {
    this.records.push(positionOf(record));
    this.signedRecords.set(positionOf(record).join('/'), record.wire.record);
  }

  onFrame(to: Device, from: string, frame: ChannelFrame): void {
    if (to.vice !== undefined || this.devices.get(from)?.vice !== undefined) return;
    if (SYNC_FRAMES.has(frame.type)) this.counts.syncFrames++;
    if (frame.type === 'records' || frame.type === 'early')
      this.counts.copies += frame.records.length;
  }

  onBlockBytes(to: Device, bytes: number): void {
    if (to.vice === undefined) this.counts.blockBytes += bytes;
  }

  onDelivered(to: Device): void {
    if (to.vice !== undefined) return;
    this.counts.deliveries++;
    this.lastDeliveryMs = this.clock.nowMs();
  }
}
