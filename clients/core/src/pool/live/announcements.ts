// [LIVE-1] Floods signed announcements through a whole pool, and keeps the newest announcement of each device and topic
// until it expires.

import { type Bytes, equalBytes, fromHex, toHex } from '@rockpool/protocol';
import { announcementSignInput, type LiveAnnouncement } from '@rockpool/protocol/live';
import { MinuteLimit } from '../../net/mesh/minute-limit.ts';
import { CONTROL_BUFFER_HIGH_BYTES } from '../../records/limits.ts';
import {
  ANNOUNCEMENT_CHECKS_MAX,
  ANNOUNCEMENT_PAUSE_MS,
  ANNOUNCEMENT_REPEAT_MAX_MS,
  ANNOUNCEMENT_REPEAT_MS,
  ANNOUNCEMENT_SKEW_MS,
  ANNOUNCEMENTS_PER_MINUTE_MAX,
  FORGED_ANNOUNCEMENTS_MAX,
  TOPICS_PER_DEVICE_MAX,
} from './limits.ts';
import type { AnnounceOptions, LiveDeps, LivePeer } from './topic.ts';

interface StoredAnnouncement {
  readonly frame: LiveAnnouncement;
  readonly heardMs: number;
  /**
   * Cancels the expiry timer. It is undefined once the announcement has expired. The frame stays stored after that, so
   * that a late duplicate is not taken for a new announcement.
   */
  cancelEnd?: (() => void) | undefined;
}

interface OwnAnnouncement {
  body: Bytes;
  isLasting: boolean;
  sentMs: number;
  /** The number of times the announcement was sent since it changed, or since the last new connection. */
  sends: number;
  cancel?: (() => void) | undefined;
}

const WITHDRAWN = new Uint8Array(0);

export class Announcements {
  readonly #deps: LiveDeps;
  readonly #peers: ReadonlyMap<string, LivePeer>;
  readonly #onChanged: (topic: string, device: string) => void;
  /** The newest announcements, by device id and then by topic. */
  readonly #stored = new Map<string, Map<string, StoredAnnouncement>>();
  readonly #own = new Map<string, OwnAnnouncement>();
  readonly #limit: MinuteLimit;
  readonly #forged: MinuteLimit;
  readonly #pendingVerifications = new WeakMap<LivePeer, number>();
  #lastTime = 0;

  constructor(
    deps: LiveDeps,
    peers: ReadonlyMap<string, LivePeer>,
    onChanged: (topic: string, device: string) => void,
  ) {
    this.#deps = deps;
    this.#peers = peers;
    this.#onChanged = onChanged;
    this.#limit = new MinuteLimit(deps.clock, ANNOUNCEMENTS_PER_MINUTE_MAX);
    this.#forged = new MinuteLimit(deps.clock, FORGED_ANNOUNCEMENTS_MAX);
  }

  topics(): readonly string[] {
    return this.#all().flatMap(({ frame, cancelEnd }) => (cancelEnd ? frame.topic : []));
  }

  /** Returns the bodies of the other devices' current announcements in this topic, by device id. */
  of(topic: string): ReadonlyMap<string, Bytes> {
    const bodies = new Map<string, Bytes>();
    for (const [device, topics] of this.#stored) {
      const stored = topics.get(topic);
      if (stored?.cancelEnd && device !== this.#deps.self && this.#deps.device(device))
        bodies.set(device, stored.frame.body);
    }
    return bodies;
  }

  announce(
    topic: string,
    body: Bytes = WITHDRAWN,
    { isLasting = false }: AnnounceOptions = {},
  ): void {
    const own = this.#ownOf(topic);
    if (equalBytes(own.body, body)) return;
    Object.assign(own, { body, isLasting });
    this.#restartRepetition(topic, own, ANNOUNCEMENT_PAUSE_MS);
  }

  onPeer(peer: LivePeer): void {
    const { clock, self, isReachable } = this.#deps;
    for (const [device, topics] of this.#stored) {
      // An offline device's announcement is not forwarded, because each receiver would give it a full lifetime again.
      const isThere = device === self || isReachable(device);
      for (const { frame, heardMs } of topics.values()) {
        const hasEnded = clock.nowMs() - heardMs >= frame.life;
        if (!hasEnded && (isThere || frame.body.length === 0)) peer.send(frame);
      }
    }
    // Long-lived announcements are repeated rarely. They are sent again here, because they may have expired everywhere
    // while this device slept or was cut off.
    for (const [topic, own] of this.#own) {
      if (own.isLasting && own.body.length > 0)
        this.#restartRepetition(topic, own, ANNOUNCEMENT_REPEAT_MS);
    }
  }

  async onFrame(peer: LivePeer, frame: LiveAnnouncement): Promise<void> {
    const { crypto, pool, self } = this.#deps;
    const from = toHex(frame.from);
    const point = this.#deps.device(from)?.sign;
    const checks = this.#pendingVerifications.get(peer) ?? 0;
    const isRecent = Math.abs(frame.time - this.#deps.serverMs()) <= ANNOUNCEMENT_SKEW_MS;
    if (point === undefined || !isRecent || !this.#isNew(frame)) return;
    if (checks >= ANNOUNCEMENT_CHECKS_MAX || this.#forged.isUsedUp(peer.device)) return;
    this.#pendingVerifications.set(peer, checks + 1);
    const isValid = await crypto.verifyP256(point, announcementSignInput(pool, frame), frame.sig);
    this.#pendingVerifications.set(peer, (this.#pendingVerifications.get(peer) ?? 1) - 1);
    if (!isValid) this.#forged.allows(peer.device);
    else if (!this.#isNew(frame) || !this.#limit.allows(from)) return;
    else if (from === self) this.#replaceEarlier(frame);
    else this.#storeAndForward(frame, peer);
  }

  /** Replaces an announcement that this device made before it restarted, such as a call in a page that was reloaded. */
  #replaceEarlier({ topic, time }: LiveAnnouncement): void {
    this.#lastTime = Math.max(this.#lastTime, time);
    this.#restartRepetition(topic, this.#ownOf(topic), 0);
  }

  #ownOf(topic: string): OwnAnnouncement {
    const none = { body: WITHDRAWN, isLasting: false, sentMs: Number.NEGATIVE_INFINITY, sends: 0 };
    const own = this.#own.get(topic) ?? none;
    this.#own.set(topic, own);
    return own;
  }

  /** Sends the announcement `pauseMs` after it was last sent, and restarts its repetitions with the shortest pause. */
  #restartRepetition(topic: string, own: OwnAnnouncement, pauseMs: number): void {
    own.sends = 0;
    this.#sendAfter(topic, own, pauseMs - Math.abs(this.#deps.clock.nowMs() - own.sentMs));
  }

  #sendAfter(topic: string, own: OwnAnnouncement, delayMs: number): void {
    own.cancel?.();
    if (this.#deps.scope.isClosed) return;
    if (delayMs <= 0)
      void this.#send(topic, own).catch(this.#deps.log.warning('An announcement was not sent.'));
    else own.cancel = this.#deps.scope.after(delayMs, () => this.#sendAfter(topic, own, 0));
  }

  async #send(topic: string, own: OwnAnnouncement): Promise<void> {
    const { clock, pool, self } = this.#deps;
    const { body } = own;
    own.sentMs = clock.nowMs();
    const pauseMs = nextPauseMs(own);
    own.sends += 1;
    // The lifetime covers two repetitions, so the announcement does not expire if one of them is lost.
    const life = pauseMs + 1.5 * nextPauseMs(own);
    if (body.length > 0) this.#sendAfter(topic, own, pauseMs);
    const time = Math.max(this.#lastTime + 1, Math.floor(this.#deps.serverMs()));
    this.#lastTime = time;
    const unsigned = { from: fromHex(self) ?? WITHDRAWN, topic, time, life, body };
    const sig = await this.#deps.sign(announcementSignInput(pool, unsigned));
    const frame = { type: 'announcement', ...unsigned, sig } as const;
    if (this.#isNew(frame)) this.#storeAndForward(frame);
  }

  #isNew({ from, topic, time }: LiveAnnouncement): boolean {
    const topics = this.#stored.get(toHex(from));
    const stored = topics?.get(topic)?.frame;
    if (this.#deps.scope.isClosed) return false;
    if (stored === undefined) return (topics?.size ?? 0) < TOPICS_PER_DEVICE_MAX;
    // A stored announcement that is dated far ahead is replaced, because it was written before its sender's clock was
    // corrected.
    return time > stored.time || stored.time > this.#deps.serverMs() + ANNOUNCEMENT_SKEW_MS;
  }

  #storeAndForward(frame: LiveAnnouncement, sender?: LivePeer): void {
    const { clock, scope, self } = this.#deps;
    const [device, { topic, body }] = [toHex(frame.from), frame];
    const topics = this.#stored.get(device) ?? new Map<string, StoredAnnouncement>();
    const before = topics.get(topic);
    const stored: StoredAnnouncement = { frame, heardMs: clock.nowMs() };
    const changed = () => {
      if (device !== self) this.#onChanged(topic, device);
      this.#deps.changed();
    };
    this.#stored.set(device, topics.set(topic, stored));
    before?.cancelEnd?.();
    if (body.length > 0) {
      stored.cancelEnd = scope.after(frame.life, () => {
        stored.cancelEnd = undefined;
        changed();
      });
    }
    for (const peer of this.#peers.values()) {
      const isTold = peer === sender || peer.device === device;
      // A repetition is not sent on a full channel, because the next repetition makes up for it.
      const isRepeated = before !== undefined && equalBytes(before.frame.body, body);
      const isFull = peer.controlBufferedBytes > (isRepeated ? 1 : 16) * CONTROL_BUFFER_HIGH_BYTES;
      if (!isTold && !isFull) peer.send(frame);
    }
    if (!equalBytes(before?.cancelEnd ? before.frame.body : WITHDRAWN, body)) changed();
  }

  #all(): readonly StoredAnnouncement[] {
    return [...this.#stored.values()].flatMap((topics) => [...topics.values()]);
  }
}

function nextPauseMs({ isLasting, sends }: OwnAnnouncement): number {
  const factor = isLasting ? 2 ** sends : 1;
  return Math.min(ANNOUNCEMENT_REPEAT_MS * factor, ANNOUNCEMENT_REPEAT_MAX_MS);
}
