// Tracks delivery receipts, called claims: "this recipient has this log up to this length". Devices forward claims, so
// that an author learns of a delivery through any member. Claims are unverified and affect only the displayed status.
// While the author is online, claims go only towards the author's devices, because flooding them would cost O(n²) per
// message. The other neighbours get them once the author is offline.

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
  /** This device's id, in hex. */
  readonly device: string;
  readonly recipients: {
    /** Returns the numbers that identify the recipients (see recipients.ts). */
    all(): ReadonlySet<number>;
    /** Returns the number of the recipient for whom a device (hex id) fetches messages. */
    ofDevice(device: string): number | undefined;
  };
  /** Returns the length of this device's copy of a log, limited to the part for which a delivery status is shown. */
  lengthOf(logKey: string): number;
  /** Returns the online devices (hex ids) of the user who writes the log, which may include this device. */
  authorDevices(logKey: string): readonly string[];
  changed(logKey: string): void;
}

interface PeerDeliveryState {
  /** For each log key, the length of the log that the peer last reported to store. */
  readonly stored: Map<string, number>;
  /** For each log key, its counter in `#changes` and the peer's stored length when claims were last sent to it. */
  readonly told: Map<string, { readonly change: number; readonly stored: number }>;
}

interface Claim {
  readonly length: number;
  /**
   * The log's counter in `#changes` when this claim was recorded. Comparing counters shows which claims a neighbour has
   * not been sent, so no queue per neighbour is needed.
   */
  readonly change: number;
  /** The device (hex id) that passed the claim on, and so need not be sent the claim. */
  readonly from?: string | undefined;
}

export class Deliveries {
  readonly #deps: DeliveriesDeps;
  /** The claims, by log key and then by recipient number. */
  readonly #lengths = new Map<string, Map<number, Claim>>();
  readonly #peerStates = new Map<Peer, PeerDeliveryState>();
  readonly #unsaved = new Set<string>();
  /** The logs that have unsent updates, or whose route to the author may have changed. */
  readonly #due = new Set<string>();
  /** The logs whose claims go to all neighbours, because a claim came from a device that had no route to the author. */
  readonly #floodedLogs = new Set<string>();
  /** For each log key, how often its claims have changed since the pool was opened. */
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

  /** Returns a counter that grows whenever `lengthAt` grows for this log. */
  changesOf(logKey: string): number {
    return this.#changes.get(logKey) ?? 0;
  }

  /** Returns true if any device has reported how much of this log it has. */
  knows(logKey: string): boolean {
    return this.#lengths.has(logKey);
  }

  addPeer(peer: Peer): void {
    this.#peerStates.set(peer, { told: new Map(), stored: new Map() });
  }

  removePeer(peer: Peer): void {
    if (this.#peerStates.delete(peer)) this.onPathsChanged();
  }

  /**
   * Schedules sending the claims of all logs after devices have connected or disconnected. The route to an author may
   * then lead through a neighbour that has not got them.
   */
  onPathsChanged(): void {
    for (const logKey of this.#lengths.keys()) this.#due.add(logKey);
    if (this.#due.size > 0) this.#flushSoon();
  }

  /**
   * Records how much of these logs a connected device (hex id) stores. A device accepts claims only up to the length of
   * its own copy, so this also schedules sending it the claims that it can newly accept.
   */
  onStored(holder: string, lengths: readonly LogLength[]): void {
    if (this.#deps.recipients.all().size === 0) return;
    const recipient = this.#deps.recipients.ofDevice(holder);
    if (recipient === undefined || !this.#deps.recipients.all().has(recipient)) return;
    const listener = [...this.#peerStates].find(([peer]) => peer.device === holder)?.[1];
    for (const [logKey, length] of lengths) {
      this.#applyClaims(logKey, [[recipient, length]]);
      if (listener === undefined || !this.knows(logKey)) continue;
      listener.stored.set(logKey, length);
      this.#due.add(logKey);
    }
    this.#flushSoon();
  }

  onDelivered(from: Peer, logs: readonly DeliveredLog[]): void {
    for (const [device, incarnation, claims] of logs) {
      const logKey = logKeyOf(device, incarnation);
      const isNew = this.#applyClaims(logKey, claims, from.device);
      if (isNew && !this.#isTowardsAuthor(from, logKey)) this.#floodedLogs.add(logKey);
    }
  }

  #isTowardsAuthor(from: Peer, logKey: string): boolean {
    const { device, authorDevices } = this.#deps;
    return authorDevices(logKey).some((target) => isCloser(device, from.device, target));
  }

  /** Applies the claims whose lengths have grown, and passes on only those claims. Returns false if no length has grown. */
  #applyClaims(logKey: string, claims: DeliveredLog[2], from?: string): boolean {
    const recipients = this.#deps.recipients.all();
    const stored = this.#deps.lengthOf(logKey);
    const change = (this.#changes.get(logKey) ?? 0) + 1;
    let isRaised = false;
    for (const [recipient, claimed] of claims) {
      // A claim is capped at the local length of the log, because otherwise one false claim would cover all future
      // messages.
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
      this.#sendDueClaims();
    });
  }

  #sendDueClaims(): void {
    const neighbours = [...this.#peerStates.keys()].map(({ device }) => device);
    const routes = [...this.#due].map((key) => ({ key, to: this.#routeOf(key, neighbours) }));
    const unsent = new Set<string>();
    for (const [peer, listener] of this.#peerStates) {
      const due = routes.filter(({ to }) => to.includes(peer.device));
      const keys = due.map(({ key }) => key);
      for (const key of this.#sendClaims(peer, listener, keys)) unsent.add(key);
    }
    for (const { key } of routes.filter(({ key }) => !unsent.has(key))) {
      this.#due.delete(key);
      this.#floodedLogs.delete(key);
    }
    if (unsent.size > 0) this.#flushSoon();
  }

  /** Returns the neighbours (hex ids) that get the updates about a log. */
  #routeOf(logKey: string, neighbours: readonly string[]): readonly string[] {
    const { device, authorDevices } = this.#deps;
    const targets = authorDevices(logKey);
    if (targets.length === 0 || this.#floodedLogs.has(logKey)) return neighbours;
    const others = targets.filter((target) => target !== device);
    return nextHops(device, neighbours, others) ?? neighbours;
  }

  /** Sends the peer the claims that are new to it. Returns the logs that were not sent because the channel's buffer was full. */
  #sendClaims(
    peer: Peer,
    { stored, told }: PeerDeliveryState,
    keys: readonly string[],
  ): readonly string[] {
    for (let at = 0; at < keys.length; at += DELIVERY_LOGS_PER_FRAME_MAX) {
      if (peer.controlBufferedBytes > CONTROL_BUFFER_HIGH_BYTES) return keys.slice(at);
      const page = keys.slice(at, at + DELIVERY_LOGS_PER_FRAME_MAX).flatMap((key) => {
        const before = told.get(key) ?? { change: -1, stored: 0 };
        const now = { change: this.#changes.get(key) ?? 0, stored: stored.get(key) ?? 0 };
        if (now.change === before.change && now.stored === before.stored) return [];
        told.set(key, now);
        // A device caps a claim at the length of its own copy of the log, so the claim is sent again when that copy has
        // grown.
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

  /** Saves the changed claims. A failed write, as on a full store, does no harm, because peers send them again. */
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
