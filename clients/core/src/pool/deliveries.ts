// How much of each log each recipient has. Devices pass this on, so that an author learns of a delivery through whichever
// member brought it. It is a claim of members and has no effect but words on a screen.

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

const ROW_BYTES_MAX = 4096;

export interface DeliveriesHost {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly pool: Ref;
  readonly recipients: {
    /** The numbers of all recipients. */
    all(): ReadonlySet<number>;
    /** The recipient for whom a device (hex) fetches messages. */
    ofDevice(device: string): number | undefined;
  };
  /** The length of a first log on this device; 0 for any other log. */
  lengthOf(logKey: string): number;
  changed(): void;
}

export class Deliveries {
  readonly #host: DeliveriesHost;
  /** By log and recipient. */
  readonly #lengths = new Map<string, Map<number, number>>();
  /** The logs of which each connected device is told next. */
  readonly #untold = new Map<Peer, Set<string>>();
  readonly #unsaved = new Set<string>();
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
    if (peer.level === 2) this.#untold.set(peer, new Set());
  }

  removePeer(peer: Peer): void {
    this.#untold.delete(peer);
  }

  /** A connected device (hex) has this much of these logs. From now on it accepts news of that part, so it is told. */
  onHeld(holder: string, entries: readonly VectorEntry[]): void {
    const recipient = this.#host.recipients.ofDevice(holder);
    if (recipient === undefined || !this.#host.recipients.all().has(recipient)) return;
    const untold = [...this.#untold].find(([peer]) => peer.device === holder)?.[1];
    for (const [device, incarnation, length] of entries) {
      const logKey = logKeyOf(device, incarnation);
      this.#raise(logKey, recipient, length);
      if (this.#lengths.has(logKey)) untold?.add(logKey);
    }
    this.#flushSoon();
  }

  onDelivered(logs: readonly DeliveredLog[]): void {
    const recipients = this.#host.recipients.all();
    for (const [device, incarnation, lengths] of logs) {
      const logKey = logKeyOf(device, incarnation);
      for (const [recipient, length] of lengths) {
        if (recipients.has(recipient)) this.#raise(logKey, recipient, length);
      }
    }
  }

  #raise(logKey: string, recipient: number, claimed: number): void {
    // Otherwise one false claim would cover all messages that are not written yet.
    const length = Math.min(claimed, this.#host.lengthOf(logKey));
    if (length <= this.lengthAt(recipient, logKey)) return;
    const lengths = this.#lengths.get(logKey) ?? new Map<number, number>();
    this.#lengths.set(logKey, lengths.set(recipient, length));
    this.#unsaved.add(logKey);
    for (const untold of this.#untold.values()) untold.add(logKey);
    this.#flushSoon();
    this.#host.changed();
  }

  #flushSoon(): void {
    this.#cancelTimer ??= this.#host.platform.clock.after(DELIVERY_DELAY_MS, () => {
      this.save();
      for (const [peer, untold] of this.#untold) this.#tell(peer, untold);
    });
  }

  #tell(peer: Peer, untold: Set<string>): void {
    const keys = [...untold];
    for (let at = 0; at < keys.length; at += DELIVERY_LOGS_PER_FRAME_MAX) {
      if (peer.controlBufferedBytes > CONTROL_BUFFER_HIGH_BYTES) break;
      const page = keys.slice(at, at + DELIVERY_LOGS_PER_FRAME_MAX);
      peer.send({ type: 'delivered', logs: page.map((key) => this.#logOf(key)) });
      for (const key of page) untold.delete(key);
    }
    if (untold.size > 0) this.#flushSoon();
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

  #logOf(logKey: string): DeliveredLog {
    const [device = new Uint8Array(), incarnation = device] = logKey.split('/').map(fromHex);
    const recipients = this.#host.recipients.all();
    const lengths = [...(this.#lengths.get(logKey) ?? [])].filter(([id]) => recipients.has(id));
    return [device, incarnation, lengths];
  }
}
