// How much of each log each recipient has. Devices pass this on, so that an author learns of a delivery through whichever
// member brought it. It is a claim of members and has no effect but words on a screen.
// While the author is online, news goes only towards the author's devices: if every device learned of every other, the cost
// of a message would grow with the square of the pool. The other neighbours are told once the author has left.

import {
  DELIVERY_LOGS_PER_FRAME_MAX,
  type DeliveredLog,
  decodeCbor,
  deliveredLogShape,
  encodeCbor,
  fromHex,
  type Ref,
  type VectorEntry,
} from '@rockpool/protocol';
import { CONTROL_BUFFER_HIGH_BYTES, DELIVERY_DELAY_MS } from '../limits.ts';
import type { Peer } from '../mesh/peer.ts';
import { logKeyOf } from '../messages/device-log.ts';
import type { Platform } from '../ports.ts';
import { rowKeys } from '../store/row-keys.ts';
import type { RowWriter } from '../store/row-writer.ts';
import { isCloser, nextHops } from './next-hops.ts';

const ROW_BYTES_MAX = 4096;

export interface DeliveriesHost {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly pool: Ref;
  /** This device (hex). */
  readonly device: string;
  readonly recipients: {
    /** The numbers of all recipients. */
    all(): ReadonlySet<number>;
    /** The recipient for whom a device (hex) fetches messages. */
    ofDevice(device: string): number | undefined;
  };
  /** The length of a log on this device, as far as its author is shown who has it. */
  lengthOf(logKey: string): number;
  /** The online devices (hex) of the person who writes a log, maybe including this one. */
  authorDevices(logKey: string): readonly string[];
  changed(logKey: string): void;
}

interface Listener {
  /** By log: the recipients of whom the device is told next. */
  readonly untold: Map<string, Set<number>>;
  /** By log: how much of it the device had when it last said so. */
  readonly held: Map<string, number>;
}

export class Deliveries {
  readonly #host: DeliveriesHost;
  /** By log and recipient. */
  readonly #lengths = new Map<string, Map<number, number>>();
  readonly #listeners = new Map<Peer, Listener>();
  readonly #unsaved = new Set<string>();
  /** Logs that have news, or whose way to the author may have changed. */
  readonly #due = new Set<string>();
  /** Logs whose news came from a device that found no way to the author. */
  readonly #spreading = new Set<string>();
  #cancelTimer: (() => void) | undefined;

  constructor(host: DeliveriesHost) {
    this.#host = host;
  }

  async load(): Promise<void> {
    const { platform, pool } = this.#host;
    for (const [, row] of await platform.store.list(rowKeys.deliveries(pool[1]))) {
      const decoded = decodeCbor(row, deliveredLogShape, ROW_BYTES_MAX);
      if (!decoded.ok) continue;
      const [device, incarnation, lengths] = decoded.value;
      this.#lengths.set(logKeyOf(device, incarnation), new Map(lengths));
    }
  }

  lengthAt(recipient: number, logKey: string): number {
    return this.#lengths.get(logKey)?.get(recipient) ?? 0;
  }

  /** Whether any device has said how much of this log it has. */
  knows(logKey: string): boolean {
    return this.#lengths.has(logKey);
  }

  addPeer(peer: Peer): void {
    if (peer.level === 2) this.#listeners.set(peer, { untold: new Map(), held: new Map() });
  }

  removePeer(peer: Peer): void {
    if (this.#listeners.delete(peer)) this.onPathsChanged();
  }

  /** Devices have come or gone, so other neighbours may need what was held back. */
  onPathsChanged(): void {
    for (const logKey of this.#lengths.keys()) this.#due.add(logKey);
    if (this.#due.size > 0) this.#flushSoon();
  }

  /** A connected device (hex) has this much of these logs. From now on it accepts news of that part, so it is told. */
  onHeld(holder: string, entries: readonly VectorEntry[]): void {
    const recipient = this.#host.recipients.ofDevice(holder);
    if (recipient === undefined || !this.#host.recipients.all().has(recipient)) return;
    const listener = [...this.#listeners].find(([peer]) => peer.device === holder)?.[1];
    for (const [device, incarnation, length] of entries) {
      const logKey = logKeyOf(device, incarnation);
      this.#raise(logKey, [[recipient, length]]);
      const lengths = this.#lengths.get(logKey);
      if (listener === undefined || lengths === undefined) continue;
      const before = listener.held.get(logKey) ?? 0;
      listener.held.set(logKey, length);
      for (const [other, known] of lengths) if (known > before) tellNext(listener, logKey, other);
      this.#due.add(logKey);
    }
    this.#flushSoon();
  }

  onDelivered(from: Peer, logs: readonly DeliveredLog[]): void {
    const { untold } = this.#listeners.get(from) ?? {};
    for (const [device, incarnation, claims] of logs) {
      const logKey = logKeyOf(device, incarnation);
      if (this.#raise(logKey, claims) && !this.#isOnWay(from, logKey)) this.#spreading.add(logKey);
      // The device need not be told what it knows.
      const due = untold?.get(logKey);
      for (const [to, length] of claims) if (length >= this.lengthAt(to, logKey)) due?.delete(to);
      if (due?.size === 0) untold?.delete(logKey);
    }
  }

  #isOnWay(from: Peer, logKey: string): boolean {
    const { device, authorDevices } = this.#host;
    return authorDevices(logKey).some((target) => isCloser(device, from.device, target));
  }

  /** Only what has grown is passed on. False if nothing has. */
  #raise(logKey: string, claims: DeliveredLog[2]): boolean {
    const recipients = this.#host.recipients.all();
    const held = this.#host.lengthOf(logKey);
    let isRaised = false;
    for (const [recipient, claimed] of claims) {
      // Otherwise one false claim would cover all messages that are not written yet.
      const length = Math.min(claimed, held);
      if (!recipients.has(recipient) || length <= this.lengthAt(recipient, logKey)) continue;
      const lengths = this.#lengths.get(logKey) ?? new Map<number, number>();
      this.#lengths.set(logKey, lengths.set(recipient, length));
      isRaised = true;
      for (const listener of this.#listeners.values()) tellNext(listener, logKey, recipient);
    }
    if (!isRaised) return false;
    this.#due.add(logKey);
    this.#unsaved.add(logKey);
    this.#flushSoon();
    this.#host.changed(logKey);
    return true;
  }

  #flushSoon(): void {
    this.#cancelTimer ??= this.#host.platform.clock.after(DELIVERY_DELAY_MS, () => {
      this.save();
      this.#tellDue();
    });
  }

  #tellDue(): void {
    const neighbours = [...this.#listeners.keys()].map(({ device }) => device);
    const routes = [...this.#due].map((key) => ({ key, to: this.#routeOf(key, neighbours) }));
    const unsent = new Set<string>();
    for (const [peer, listener] of this.#listeners) {
      const due = routes.filter(
        ({ key, to }) => listener.untold.has(key) && to.includes(peer.device),
      );
      const keys = due.map(({ key }) => key);
      for (const key of this.#tell(peer, listener, keys)) unsent.add(key);
    }
    for (const { key } of routes.filter(({ key }) => !unsent.has(key))) {
      this.#due.delete(key);
      this.#spreading.delete(key);
    }
    if (unsent.size > 0) this.#flushSoon();
  }

  /** The neighbours (hex) that are told about a log now. */
  #routeOf(logKey: string, neighbours: readonly string[]): readonly string[] {
    const { device, authorDevices } = this.#host;
    const targets = authorDevices(logKey);
    if (targets.length === 0 || this.#spreading.has(logKey)) return neighbours;
    const others = targets.filter((target) => target !== device);
    return nextHops(device, neighbours, others) ?? neighbours;
  }

  /** Returns the logs for which the channel had no room. */
  #tell(peer: Peer, { untold }: Listener, keys: readonly string[]): readonly string[] {
    for (let at = 0; at < keys.length; at += DELIVERY_LOGS_PER_FRAME_MAX) {
      if (peer.controlBufferedBytes > CONTROL_BUFFER_HIGH_BYTES) return keys.slice(at);
      const page = keys.slice(at, at + DELIVERY_LOGS_PER_FRAME_MAX);
      peer.send({ type: 'delivered', logs: page.map((key) => this.#logOf(key, untold.get(key))) });
      for (const key of page) untold.delete(key);
    }
    return [];
  }

  /** What a full store refuses, other devices tell again. */
  save(): void {
    const { writer, pool } = this.#host;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    for (const key of this.#unsaved) {
      writer.put(rowKeys.deliveries(pool[1]) + key, encodeCbor(this.#logOf(key))).catch(() => {});
    }
    this.#unsaved.clear();
  }

  #logOf(logKey: string, only?: ReadonlySet<number>): DeliveredLog {
    const [device = new Uint8Array(), incarnation = device] = logKey.split('/').map(fromHex);
    const recipients = this.#host.recipients.all();
    const named = [...(only ?? this.#lengths.get(logKey)?.keys() ?? [])];
    const lengths = named
      .filter((id) => recipients.has(id))
      .map((id) => [id, this.lengthAt(id, logKey)] as const);
    return [device, incarnation, lengths];
  }
}

function tellNext({ untold }: Listener, logKey: string, recipient: number): void {
  untold.set(logKey, (untold.get(logKey) ?? new Set<number>()).add(recipient));
}
