// Finds a listener's parent, the device from which it gets a broadcast, and replaces the parent when it fails or a
// better device has room for a child. The former parent keeps sending until the new parent's first packet arrives.

import { type Bytes, toHex } from '@rockpool/protocol';
import type { BroadcastFrame, Place } from '@rockpool/protocol/live';
import type { LivePeer, TopicDeps } from '../../pool/live/topic.ts';
import type { Frame } from './children.ts';
import { chooseParent, isExcused, type ParentOffer, type Standing } from './choose-parent.ts';
import {
  CHECK_MS,
  JOIN_WAIT_MS,
  OFFER_WAIT_MS,
  PARENT_SEEK_PAUSE_MS,
  SEEK_SLOW_MS,
  SILENCE_MS,
  THINNED_MOVE_PAUSE_MS,
} from './limits.ts';
import type { Reception } from './reception.ts';
import { Standbys } from './standbys.ts';

export interface ParentDeps extends TopicDeps {
  readonly id: Bytes;
  readonly reception: Reception;
  mayRelay(device: string): boolean;
  places(): readonly Place[];
  slots(): number;
  children(): readonly string[];
  ticket(): Bytes | undefined;
}

interface Joining {
  readonly peer: LivePeer;
  readonly after: number;
  readonly sinceMs: number;
  /** If true, the former parent is at fault, and its score is lowered once the new parent delivers a packet. */
  readonly blames: boolean;
}

export class Parent {
  peer: LivePeer | undefined;
  readonly #deps: ParentDeps;
  readonly #standbys: Standbys;
  /** These offers have answered this listener's latest `seek` frames. */
  readonly #offers = new Map<LivePeer, ParentOffer & { readonly peer: LivePeer }>();
  /** These devices have sent a packet that the source did not sign. */
  readonly #forgers = new Set<string>();
  #joining: Joining | undefined;
  #lastSeekMs = Number.NEGATIVE_INFINITY;
  #depthAtLastSeek = 0;
  #thinnedMoveMs = Number.NEGATIVE_INFINITY;
  #isRoundOpen = false;
  #cutOffMs: number | undefined;
  #cancelChoice: (() => void) | undefined;

  constructor(deps: ParentDeps) {
    this.#deps = deps;
    this.#standbys = new Standbys(deps);
  }

  get isCutOff(): boolean {
    const { clock, reception } = this.#deps;
    return this.peer === undefined || clock.nowMs() - reception.arrivedMs > SILENCE_MS;
  }

  get wanted(): readonly string[] {
    const peers = [this.peer, this.#joining?.peer];
    return [...peers.flatMap((peer) => peer?.device ?? []), ...this.#standbys.devices];
  }

  sends(peer: LivePeer): boolean {
    return peer === this.peer || peer === this.#joining?.peer;
  }

  /** Call this method every CHECK_MS. */
  check(): void {
    const nowMs = this.#deps.clock.nowMs();
    const joining = this.#joining;
    const waitMs = JOIN_WAIT_MS + 2 * (joining?.peer.roundTripMs ?? 0);
    if (joining !== undefined && Math.abs(nowMs - joining.sinceMs) > waitMs) {
      joining.peer.score?.strike('forwarder');
      this.#leave(joining.peer);
    }
    if (this.#isRoundOpen && nowMs - this.#lastSeekMs >= this.#roundMs()) this.#endRound();
    this.#cutOffMs = this.isCutOff ? (this.#cutOffMs ?? nowMs) : undefined;
    const cutOffPauseMs =
      nowMs - (this.#cutOffMs ?? 0) > PARENT_SEEK_PAUSE_MS ? SEEK_SLOW_MS : CHECK_MS;
    const pauseMs = this.isCutOff ? cutOffPauseMs : PARENT_SEEK_PAUSE_MS;
    if (this.#joining === undefined && Math.abs(nowMs - this.#lastSeekMs) >= pauseMs) this.#seek();
  }

  onPeer(peer: LivePeer): void {
    if (this.isCutOff) this.#ask(peer);
  }

  onOffer(peer: LivePeer, frame: Frame<'offer'>): void {
    if (!this.#isUsable(peer)) return;
    this.#offers.set(peer, {
      ...frame,
      peer,
      roundTripMs: peer.roundTripMs ?? 0,
      isRelayed: peer.relayed || peer.through !== undefined,
      penalty: peer.score?.penalty('forwarder') ?? 0,
    });
    if (!this.isCutOff || frame.place === 'none') return;
    this.#cancelChoice ??= this.#deps.clock.after(OFFER_WAIT_MS, () => this.#choose());
  }

  /** Called when the current parent, or the one being joined, has sent a packet with a valid signature. */
  onPacket(peer: LivePeer, seq: number): void {
    const [former, joining] = [this.peer, this.#joining];
    if (peer !== joining?.peer || seq <= joining.after) return;
    [this.peer, this.#joining] = [peer, undefined];
    this.#deps.reception.forgetLoss();
    if (joining.blames) former?.score?.strike('forwarder');
    if (former !== undefined) this.#leave(former);
  }

  /** [CAST-4] A device that has sent a packet with an invalid signature is never a parent again in this broadcast. */
  onForged(peer: LivePeer): void {
    this.#forgers.add(peer.device);
    peer.score?.strike('forwarder');
    this.#leave(peer);
    this.#seek();
  }

  /** Called when the peer has sent `leave`, or its connection has closed. */
  onLost(peer: LivePeer, instead?: Bytes): void {
    const wasSending = this.sends(peer);
    this.#forget(peer);
    if (!wasSending) return;
    if (instead !== undefined) this.#standbys.add(toHex(instead));
    if (!this.isCutOff) return;
    // Another offer from the last round may still be valid.
    this.#choose();
    if (this.#joining === undefined) this.#seek();
  }

  stop(): void {
    this.#cancelChoice?.();
    for (const peer of [this.peer, this.#joining?.peer]) if (peer) this.#leave(peer);
  }

  #seek(): void {
    this.#lastSeekMs = this.#deps.clock.nowMs();
    this.#depthAtLastSeek = this.#deps.reception.depth;
    this.#isRoundOpen = true;
    // A listener that gets no packets asks so often that distant devices answer only during the next round. So it keeps
    // the earlier offers.
    if (!this.isCutOff) this.#offers.clear();
    else if (this.peer && this.#cutOffMs === this.#lastSeekMs) this.#offers.delete(this.peer);
    for (const peer of this.#deps.peers.values()) this.#ask(peer);
  }

  #ask(peer: LivePeer): void {
    const { id, slots } = this.#deps;
    if (this.#isUsable(peer)) this.#send(peer, { type: 'seek', id, slots: slots() });
  }

  #roundMs(): number {
    return this.isCutOff ? CHECK_MS : 2 * CHECK_MS;
  }

  #endRound(): void {
    this.#isRoundOpen = false;
    const { reception, places, children } = this.#deps;
    const isUseful = ({ peer, place, depth, seq }: ParentOffer & { peer: LivePeer }) =>
      place !== 'none' &&
      !children().includes(peer.device) &&
      // A deeper device may be a descendant of this device, and would then lose the broadcast together with it.
      (this.isCutOff ? seq > reception.seq : depth <= reception.depth);
    const useful = [...this.#offers.values()].filter(isUseful).map(({ peer }) => peer.device);
    this.#standbys.update(useful, places(), this.isCutOff);
    this.#choose();
  }

  #choose(): void {
    const { id, clock, reception, slots, ticket, children } = this.#deps;
    this.#cancelChoice?.();
    this.#cancelChoice = undefined;
    if (this.#joining !== undefined) return;
    const { seq, time, depth, lossPercent: loss, isWeak } = reception;
    // A listener with a slow connection rarely changes its parent. Another parent is unlikely to help, and during the
    // change both parents send, which doubles the load on the connection.
    const hasTried =
      isWeak && Math.abs(clock.nowMs() - this.#thinnedMoveMs) < THINNED_MOVE_PAUSE_MS;
    const thinned = hasTried ? 0 : reception.thinnedPercent;
    const own: Standing = { seq, time, depth, loss, thinned, isWeak, isCutOff: this.isCutOff };
    // If this device has moved deeper in the tree since it asked, the offers may come from its own descendants.
    if (!own.isCutOff && depth > this.#depthAtLastSeek) return;
    const offers = [...this.#offers.values()].filter(
      ({ peer }) => peer !== this.peer && (own.isCutOff || !children().includes(peer.device)),
    );
    const chosen = chooseParent(own, offers);
    if (chosen === undefined) return;
    const { peer } = chosen.offer;
    const blames = !isExcused(chosen.reason, own, this.peer && this.#offers.get(this.peer));
    if (chosen.reason === 'thinned' && isWeak) this.#thinnedMoveMs = clock.nowMs();
    const sig = ticket();
    const known = { after: seq, picture: reception.newest.picture, ...(sig && { ticket: sig }) };
    this.#offers.delete(peer);
    this.#joining = { peer, after: seq, sinceMs: clock.nowMs(), blames };
    this.#send(peer, { type: 'join', id, slots: slots(), ...known });
    this.#deps.onWantedChanged();
  }

  #isUsable({ device, score }: LivePeer): boolean {
    return this.#deps.mayRelay(device) && !this.#forgers.has(device) && !score?.rests('forwarder');
  }

  #leave(peer: LivePeer): void {
    this.#send(peer, { type: 'leave', id: this.#deps.id });
    this.#forget(peer);
    this.#deps.onWantedChanged();
  }

  #forget(peer: LivePeer): void {
    this.#offers.delete(peer);
    if (peer === this.peer) this.peer = undefined;
    if (peer === this.#joining?.peer) this.#joining = undefined;
  }

  #send(peer: LivePeer, frame: BroadcastFrame): void {
    this.#deps.send(peer, frame);
  }
}
