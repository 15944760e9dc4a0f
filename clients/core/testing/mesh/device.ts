// A member's device: what stays when its program ends.

import { type Bytes, type ChannelFrame, type Ref, toHex } from '@rockpool/protocol';
import { MemoryBlobs } from '../../src/base/memory/memory-blobs.ts';
import { MemoryStore } from '../../src/base/memory/memory-store.ts';
import type { Position } from '../../src/records/logs/device-log.ts';
import { createPoint } from './cheap-crypto.ts';
import type { SimConnection } from './connection.ts';
import type { Dice } from './dice.ts';
import type { Machine, Network } from './network.ts';
import type { Servers } from './servers.ts';

export class Device {
  readonly id: string;
  readonly user: Ref;
  readonly device: Bytes;
  readonly sign: Bytes;
  readonly ecdh: Bytes;
  readonly machine: Machine;
  readonly dice: Dice;
  readonly store = new MemoryStore();
  readonly blobs = new MemoryBlobs();
  kind: 'browser' | 'desktop' | 'phone' | 'anchor' = 'browser';
  mayRelay = true;
  /** How long each read and write of its store takes. */
  storeDelayMs = 0;
  /** How it misbehaves; undefined for an honest member. */
  vice: string | undefined;

  constructor(machine: Machine, dice: Dice) {
    this.device = dice.bytes(32);
    this.id = toHex(this.device);
    this.user = [0, dice.bytes(32)];
    this.sign = createPoint(dice);
    this.ecdh = createPoint(dice);
    this.machine = machine;
    this.dice = dice;
  }

  toString(): string {
    return `${this.machine.number} (${this.machine.nat}${this.vice ? `, ${this.vice}` : ''})`;
  }
}

export interface OfferedFile {
  /** The record that stands for its offer. */
  readonly position: Position;
  readonly root: Bytes;
  readonly content: Bytes;
  /** The devices that request the file. Undefined if all download it automatically. */
  readonly wantedBy: ReadonlySet<Device> | undefined;
}

/** What the program of a device finds around it. */
export interface Surroundings {
  readonly pool: Ref;
  readonly network: Network<SimConnection>;
  readonly servers: Servers;
  /** By id. */
  readonly devices: ReadonlyMap<string, Device>;
  readonly files: readonly OfferedFile[];
  onFrame(to: Device, from: string, frame: ChannelFrame): void;
  onBlockBytes(to: Device, bytes: number): void;
  /** The device has stored a record of another one. */
  onDelivered(to: Device): void;
}
