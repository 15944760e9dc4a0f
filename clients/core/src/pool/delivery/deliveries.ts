// How much of each log each recipient has. Devices pass this on, so that an author learns of a delivery through whichever
// member brought it. It is a claim of members and has no effect but words on a screen.
// While the author is online, news goes only towards the author's devices: if every device learned of every other, the cost
// of a message would grow with the square of the pool. The other neighbours are told once the author has left.

import {
  DELIVERY_LOGS_PER_FRAME_MAX,
  type DeliveredLog,
  decodeCbor,
  deliveredLogSchema,
  encodeCbor,
  type Ref,
} from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { RowWriter } from '../../base/store/row-writer.ts';
import { isCloser, nextHops } from '../../net/mesh/next-hops.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import { CONTROL_BUFFER_HIGH_BYTES } from '../../records/limits.ts';
import { type LogLength, logIdOf, logKeyOf } from '../../records/logs/device-log.ts';
import { DELIVERY_DELAY_MS } from '../limits.ts';

const ROW_BYTES_MAX = 4096;

export interface DeliveriesDeps {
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
  /** The length of a log on this device, counting only the part whose delivery is shown to its author. */
  lengthOf(logKey: string): number;
  /** The online devices (hex) of the person who writes a log, maybe including this one. */
  authorDevices(logKey: string): readonly string[];
  changed(logKey: string): void;
}

interface Listener {
  /** By log: how much of it the device had when it last said so. */
  readonly stored: Map<string, number>;
  /** By log: the newest change, and what the device held, when it was last told. */
  readonly told: Map<string, { readonly change: number; readonly stored: number }>;
}

interface Claim {
  readonly length: number;
  /** The log's change count when this claim was made. With it, a change costs nothing for neighbours that are not told. */
  readonly change: number;
  /** The device (hex) that passed it on, and need not be told. */
  readonly from?: string | undefined;
}

export class Deliveries {
  readonly #deps: DeliveriesDeps;
  /** By log and recipient. */
  readonly #lengths = new Map<string, Map<number, Claim>>();
  readonly #listeners = new Map<Peer, Listener>();
  readonly #unsaved = new Set<string>();
  /** Logs that have news, or whose way to the author may have changed. */
  readonly #due = new Set<string>();
  /** Logs whose news goes to all neighbours, because it came from a device that found no way to the author. */
  readonly #spreading = new Set<string>();
  /** By log: the number of changes since the start. */
  readonly #changes = new Map<string, number>();
  #cancelTimer: (() => void) | undefined;

  constructor(deps: DeliveriesDeps) {
    this.#deps = deps;
  }

  async load(): Promise<void> {
    const { platform, pool } = this.#deps;
    for (const [, row] of await platform.store.list(rowKeys.deliveries(pool[1]))) {
      const decoded = decodeCbor(row, deliveredLogSchema, ROW_BYTES_MAX);
      if (!decoded.ok) continue;
      const [device, incarnation, lengths] = decoded.value;
      const claims = lengths.map(([id, length]) => [id, { length, change: 0 }] as const);
      this.#lengths.set(logKeyOf(device, incarnation), new Map(claims));
    }
  }

  lengthAt(recipient: number, logKey: string): number {
    return this.#lengths.get(logKey)?.get(recipient)?.length ?? 0;
  }

  /** Grows whenever `lengthAt` does for this log. */
  changesOf(logKey: string): number {
    return this.#changes.get(logKey) ?? 0;
  }

  /** Whether any device has said how much of this log it has. */
  knows(logKey: string): boolean {
    return this.#lengths.has(logKey);
  }

  addPeer(peer: Peer): void {
    this.#listeners.set(peer, { told: new Map(), stored: new Map() });
  }

  removePeer(peer: Peer): void {
    if (this.#listeners.delete(peer)) this.onPathsChanged();
  }

  /** Devices have come or gone, so other neighbours may need what was held back. */
  onPathsChanged(): void {
    for (const logKey of this.#lengths.keys()) this.#due.add(logKey);
    if (this.#due.size > 0) this.#flushSoon();
  }

  /** A connected device (hex) has this much of these logs. It now accepts claims up to these lengths, so they are sent to it. */
  onStored(holder: string, lengths: readonly LogLength[]): void {
    if (this.#deps.recipients.all().size === 0) return;
    const recipient = this.#deps.recipients.ofDevice(holder);
    if (recipient === undefined || !this.#deps.recipients.all().has(recipient)) return;
    const listener = [...this.#listeners].find(([peer]) => peer.device === holder)?.[1];
    for (const [logKey, length] of lengths) {
      this.#raise(logKey, [[recipient, length]]);
      if (listener === undefined || !this.knows(logKey)) continue;
      listener.stored.set(logKey, length);
      this.#due.add(logKey);
    }
    this.#flushSoon();
  }

  onDelivered(from: Peer, logs: readonly DeliveredLog[]): void {
    for (const [device, incarnation, claims] of logs) {
      const logKey = logKeyOf(device, incarnation);
      const isNew = this.#raise(logKey, claims, from.device);
      if (isNew && !this.#isOnWay(from, logKey)) this.#spreading.add(logKey);
    }
  }

  #isOnWay(from: Peer, logKey: string): boolean {
    const { device, authorDevices } = this.#deps;
    return authorDevices(logKey).some((target) => isCloser(device, from.device, target));
  }

  /** Takes over the lengths that have grown, and passes only those on. Returns false if none has. */
  #raise(logKey: string, claims: DeliveredLog[2], from?: string): boolean {
    const recipients = this.#deps.recipients.all();
    const stored = this.#deps.lengthOf(logKey);
    const change = (this.#changes.get(logKey) ?? 0) + 1;
    let isRaised = false;
    for (const [recipient, claimed] of claims) {
      // Otherwise one false claim would cover all messages that are not written yet.
      const length = Math.min(claimed, stored);
      if (!recipients.has(recipient) || length <= this.lengthAt(recipient, logKey)) continue;
      const lengths = this.#lengths.get(logKey) ?? new Map<number, Claim>();
      this.#lengths.set(logKey, lengths.set(recipient, { length, change, from }));
      isRaised = true;
    }
    if (!isRaised) return false;
    this.#changes.set(logKey, change);
    this.#due.add(logKey);
    this.#unsaved.add(logKey);
    this.#flushSoon();
    this.#deps.changed(logKey);
    return true;
  }

  #flushSoon(): void {
    this.#cancelTimer ??= this.#deps.platform.clock.after(DELIVERY_DELAY_MS, () => {
      this.save();
      this.#tellDue();
    });
  }

  #tellDue(): void {
    const neighbours = [...this.#listeners.keys()].map(({ device }) => device);
    const routes = [...this.#due].map((key) => ({ key, to: this.#routeOf(key, neighbours) }));
    const unsent = new Set<string>();
    for (const [peer, listener] of this.#listeners) {
      const due = routes.filter(({ to }) => to.includes(peer.device));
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
    const { device, authorDevices } = this.#deps;
    const targets = authorDevices(logKey);
    if (targets.length === 0 || this.#spreading.has(logKey)) return neighbours;
    const others = targets.filter((target) => target !== device);
    return nextHops(device, neighbours, others) ?? neighbours;
  }

  /** Returns the logs for which the channel had no room. */
  #tell(peer: Peer, { stored, told }: Listener, keys: readonly string[]): readonly string[] {
    for (let at = 0; at < keys.length; at += DELIVERY_LOGS_PER_FRAME_MAX) {
      if (peer.controlBufferedBytes > CONTROL_BUFFER_HIGH_BYTES) return keys.slice(at);
      const page = keys.slice(at, at + DELIVERY_LOGS_PER_FRAME_MAX).flatMap((key) => {
        const before = told.get(key) ?? { change: -1, stored: 0 };
        const now = { change: this.#changes.get(key) ?? 0, stored: stored.get(key) ?? 0 };
        if (now.change === before.change && now.stored === before.stored) return [];
        told.set(key, now);
        // A device cuts a claim to the length of its own log, so it is told again when that log has grown.
        const isUntold = ({ length, change, from }: Claim) =>
          from !== peer.device &&
          (change > before.change || Math.min(length, now.stored) > before.stored);
        return [this.#logOf(key, isUntold)];
      });
      const logs = page.filter(([, , lengths]) => lengths.length > 0);
      if (logs.length > 0) peer.send({ type: 'delivered', logs });
    }
    return [];
  }

  /** Saves the changed claims. If the store is full, other devices send them again. */
  save(): void {
    const { writer, pool } = this.#deps;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    for (const key of this.#unsaved) {
      writer.putUnawaited(rowKeys.deliveries(pool[1]) + key, encodeCbor(this.#logOf(key)));
    }
    this.#unsaved.clear();
  }

  #logOf(logKey: string, isNamed = (_: Claim) => true): DeliveredLog {
    const [device, incarnation] = logIdOf(logKey);
    const recipients = this.#deps.recipients.all();
    const lengths: (readonly [number, number])[] = [];
    for (const [id, claim] of this.#lengths.get(logKey) ?? []) {
      if (isNamed(claim) && recipients.has(id)) lengths.push([id, claim.length]);
    }
    return [device, incarnation, lengths];
  }
}
