// Tracks the online devices of one pool, as reported by the servers. Devices in verified chains form the ring from
// which neighbours are chosen; the other devices are unidentified until a chain lists them.

import { type Bytes, fromHex, type Ref, toHex } from '@rockpool/protocol';
import { ONLINE_DEVICES_MAX } from '../limits.ts';
import { Ring } from './neighbours.ts';

export interface OnlineDevice {
  readonly user: Ref;
  readonly device: Bytes;
}

interface OnlineChange {
  readonly up: readonly OnlineDevice[];
  readonly down: readonly Bytes[];
}

export class OnlineDevices {
  readonly #self: string;
  readonly #users = new Map<string, Ref>();
  /** The ring always contains this device. */
  readonly #ring = new Ring();
  readonly #unidentified = new Set<string>();
  /** Collects the pages of a list of online devices until the last page arrives. */
  #pages: Map<string, OnlineDevice> | undefined;

  constructor(self: string) {
    this.#self = self;
    this.#ring.add(self);
  }

  has(device: string): boolean {
    return this.#users.has(device);
  }

  /** Returns the number of online devices in verified chains, including this device. */
  get identifiedCount(): number {
    return this.#ring.ids.length;
  }

  identified(): readonly string[] {
    return this.#ring.ids;
  }

  /** Adds a page of the list of online devices. Returns the changes once the last page has arrived, and undefined before. */
  addPage(page: readonly OnlineDevice[], isMore: boolean): OnlineChange | undefined {
    const list = this.#pages ?? new Map<string, OnlineDevice>();
    this.#pages = isMore ? list : undefined;
    for (const present of page) {
      if (list.size < ONLINE_DEVICES_MAX) list.set(toHex(present.device), present);
    }
    if (isMore) return undefined;
    const gone = [...this.#users.keys()].filter((id) => !list.has(id));
    const down = gone.flatMap((id) => fromHex(id) ?? []);
    return { up: [...list.values()], down };
  }

  dropPages(): void {
    this.#pages = undefined;
  }

  /** Returns the ids whose state changed. */
  apply(up: readonly OnlineDevice[], down: readonly Bytes[]): readonly string[] {
    const removed = down.map(toHex).filter((id) => this.#delete(id));
    const added = up.flatMap(({ user, device }) => {
      const id = toHex(device);
      return this.#add(id, user) ? [id] : [];
    });
    return [...removed, ...added];
  }

  unidentified(): readonly (readonly [device: string, user: Ref])[] {
    return [...this.#unidentified].flatMap((device) => {
      const user = this.#users.get(device);
      return user === undefined ? [] : [[device, user] as const];
    });
  }

  /** Moves a device into the ring because a verified chain lists it. */
  markIdentified(device: string): void {
    if (this.#unidentified.delete(device)) this.#ring.add(device);
  }

  /** Returns the devices to connect to. Devices that `isKnown` rejects become unidentified again. */
  neighbours(isKnown: (device: string) => boolean): readonly string[] {
    for (;;) {
      const found = this.#ring.neighbours(this.#self);
      const unknown = found.filter((device) => !isKnown(device));
      if (unknown.length === 0) return found;
      for (const device of unknown) {
        this.#ring.delete(device);
        this.#unidentified.add(device);
      }
    }
  }

  #add(device: string, user: Ref): boolean {
    if (this.#users.has(device) || this.#users.size >= ONLINE_DEVICES_MAX) return false;
    this.#users.set(device, user);
    if (device !== this.#self) this.#unidentified.add(device);
    return true;
  }

  #delete(device: string): boolean {
    if (!this.#unidentified.delete(device) && device !== this.#self) this.#ring.delete(device);
    return this.#users.delete(device);
  }
}
