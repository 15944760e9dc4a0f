// Lets this device listen to one broadcast: verifies the packets from its parent, plays them, and relays them.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { type Bytes, fromHex } from '@rockpool/protocol';
import { BROADCAST_COPIES_MAX } from '@rockpool/protocol/limits';
import {
  type AnnouncedBroadcast,
  BROADCAST_DEPTH_MAX,
  type BroadcastFrame,
  packetSignInput,
  readPacket,
  ticketSignInput,
} from '@rockpool/protocol/live';
import { notify } from '../../pool/live/notify.ts';
import type { LivePeer, TopicDeps } from '../../pool/live/topic.ts';
import type { ListenerEvents, ListenerStatus, Played } from './api.ts';
import { Children, type Frame } from './children.ts';
import {
  CHECK_MS,
  SEEK_SLOW_MS,
  SOUND_PERCENT_MIN,
  STATUS_MS,
  THINNED_PERCENT_MAX,
  UNCHECKED_PACKETS_MAX,
} from './limits.ts';
import { ChunkJoiner, signedPacket } from './packets.ts';
import { Parent } from './parent.ts';
import { Reception } from './reception.ts';
import { mayRelay } from './relay-rule.ts';

export interface ListenerDeps extends TopicDeps {
  readonly source: string;
  /** Returns the broadcast's announcement, or undefined once the source has stopped announcing the broadcast. */
  current(): AnnouncedBroadcast | undefined;
  onEnded(): void;
}

/** A phone relays to fewer children, because it has less battery and often a slower uplink. */
const PHONE_COPIES_MAX = 1;
/** A shorter silence is not shown to the person, because most interruptions are repaired within this time. */
const SHOWN_SILENCE_MS = 1_500;

export class Listener {
  readonly #deps: ListenerDeps;
  readonly #broadcast: AnnouncedBroadcast;
  readonly #events: ListenerEvents;
  readonly #reception = new Reception();
  readonly #chunkJoiners = {
    sound: new ChunkJoiner(),
    picture: new ChunkJoiner(),
  };
  readonly #children: Children;
  readonly #parent: Parent;
  /** These peers want to join a closed broadcast as children, and their admission tickets are still being verified. */
  readonly #joining = new Set<LivePeer>();
  #ticket: Bytes | undefined;
  #played: Played = {};
  readonly #unverifiedPackets = new SerialQueue();
  #lastReported = { state: '', ms: 0 };
  #ackedMs = Number.NEGATIVE_INFINITY;
  #askedMs = Number.NEGATIVE_INFINITY;
  #end: 'ended' | 'refused' | undefined;
  #cancelCheck: () => void;

  constructor(deps: ListenerDeps, broadcast: AnnouncedBroadcast, events: ListenerEvents) {
    const [reception, { id }] = [this.#reception, broadcast];
    const relays = (device: string) => mayRelay(deps, broadcast, deps.source, device);
    this.#deps = deps;
    this.#broadcast = broadcast;
    this.#events = events;
    this.#children = new Children({
      ...{ ...deps, id, broadcast, mayRelay: relays },
      capacity: () => (relays(deps.self) && deps.relayQuota.mayRelay ? this.#copiesMax() : 0),
      way: () => ({
        depth: reception.depth,
        delay: reception.wayMs,
        loss: Math.max(reception.lossPercent, reception.thinnedPercent),
      }),
      onSent: (bytes) => deps.relayQuota.add(bytes),
    });
    this.#parent = new Parent({
      ...{ ...deps, id, reception, mayRelay: relays },
      places: () => deps.current()?.places ?? [],
      slots: () => this.#children.slots,
      children: () => this.#children.devices,
      ticket: () => this.#ticket,
    });
    this.#cancelCheck = deps.clock.after(0, () => this.#check());
  }

  get source(): string {
    return this.#deps.source;
  }

  get wanted(): readonly string[] {
    if (this.#needsTicket) return [this.#deps.source];
    return [...this.#parent.wanted, ...this.#children.devices];
  }

  stop(end: 'ended' | 'refused' = 'ended'): void {
    if (this.#end !== undefined) return;
    this.#end = end;
    this.#cancelCheck();
    this.#parent.stop();
    this.#children.stop();
    this.#reportStatus();
    this.#deps.onEnded();
  }

  report(played: Played): void {
    this.#played = { ...played };
  }

  onFrame(peer: LivePeer, frame: BroadcastFrame): void {
    if (frame.type === 'packet') this.#onPacket(peer, frame);
    else if (frame.type === 'ack' || frame.type === 'got') this.#children.onAck(peer, frame);
    else if (frame.type === 'seek') this.#children.onSeek(peer, frame);
    else if (frame.type === 'join')
      void this.#onJoin(peer, frame).catch(this.#deps.log.warning('A listener could not join.'));
    else if (frame.type === 'leave') this.onPeerClosed(peer, frame.instead);
    else if (frame.type === 'offer' && !this.#needsTicket) this.#parent.onOffer(peer, frame);
    else if (frame.type === 'ticket' && this.#needsTicket && peer.device === this.#deps.source) {
      this.#ticket = frame.sig;
      if (frame.sig === undefined) this.stop('refused');
    }
  }

  onPeer(peer: LivePeer): void {
    if (!this.#needsTicket) this.#parent.onPeer(peer);
  }

  onPeerClosed(peer: LivePeer, instead?: Bytes): void {
    this.#joining.delete(peer);
    this.#children.remove(peer);
    this.#parent.onLost(peer, instead);
  }

  get #needsTicket(): boolean {
    return this.#broadcast.closed === 1 && this.#ticket === undefined;
  }

  #copiesMax(): number {
    const { device, self } = this.#deps;
    return device(self)?.kind === 'phone' ? PHONE_COPIES_MAX : BROADCAST_COPIES_MAX;
  }

  #check(): void {
    const { clock, current } = this.#deps;
    this.#cancelCheck = clock.after(CHECK_MS, () => this.#check());
    // After the source has withdrawn its announcement, listening continues until the last packets have arrived.
    if (current() === undefined && this.#parent.isCutOff) {
      this.stop();
      return;
    }
    if (this.#needsTicket) this.#askForTicket();
    else this.#parent.check();
    this.#children.check();
    this.#ack();
    this.#reportStatus();
  }

  #askForTicket(): void {
    const { clock, peers, source, send } = this.#deps;
    const peer = peers.get(source);
    if (peer === undefined || Math.abs(clock.nowMs() - this.#askedMs) < SEEK_SLOW_MS) return;
    this.#askedMs = clock.nowMs();
    send(peer, { type: 'askTicket', id: this.#broadcast.id } satisfies BroadcastFrame);
  }

  /** [CAST-8] In a closed broadcast, a device needs a ticket, signed by the source, to become a child. */
  async #onJoin(peer: LivePeer, join: Frame<'join'>): Promise<void> {
    const { id, closed } = this.#broadcast;
    if (closed === 1) {
      const device = fromHex(peer.device);
      if (device === undefined || join.ticket === undefined || this.#joining.has(peer)) return;
      this.#joining.add(peer);
      const input = ticketSignInput(this.#deps.pool, id, device);
      const isValid = await this.#isSigned(input, join.ticket);
      if (!this.#joining.delete(peer) || !isValid || this.#end) return;
    }
    this.#children.onJoin(peer, join);
  }

  /** Signatures are checked concurrently, but the packets are processed in order. */
  #onPacket(peer: LivePeer, frame: Frame<'packet'>): void {
    if (!this.#parent.sends(peer) || this.#unverifiedPackets.length >= UNCHECKED_PACKETS_MAX)
      return;
    const input = packetSignInput(this.#deps.pool, this.#broadcast.id, frame.body);
    const checked = this.#isSigned(input, frame.sig);
    this.#unverifiedPackets.push(async () => {
      const isValid = await checked;
      if (this.#end !== undefined) return;
      if (isValid) this.#receive(peer, frame);
      else if (this.#parent.sends(peer)) this.#parent.onForged(peer);
    });
  }

  async #isSigned(input: Bytes, sig: Bytes): Promise<boolean> {
    const { crypto, device, source } = this.#deps;
    const point = device(source)?.sign;
    if (point === undefined) this.stop();
    return point !== undefined && crypto.verifyP256(point, input, sig).catch(() => false);
  }

  #receive(peer: LivePeer, frame: Frame<'packet'>): void {
    const read = readPacket(frame.body);
    if (!read.ok) return;
    const [{ id, video }, reception] = [this.#broadcast, this.#reception];
    const packet = signedPacket(read.value, frame, video !== undefined);
    const isNew = reception.add(packet, this.#deps.clock.nowMs());
    this.#parent.onPacket(peer, packet.seq);
    if (peer === this.#parent.peer) {
      reception.depth = Math.min(frame.depth + 1, BROADCAST_DEPTH_MAX);
      reception.wayMs = Math.round(Math.min(frame.delay, 60_000) + (peer.roundTripMs ?? 0) / 2);
      reception.parentLossPercent = frame.loss ?? 0;
    }
    // [CAST-10] A picture packet is acknowledged at once, because the parent delays further pictures until then.
    if (packet.lane === 'picture')
      this.#deps.send(peer, { type: 'got', id, seq: packet.seq } satisfies BroadcastFrame);
    if (!isNew) return;
    this.#children.forward(packet);
    // The timer in `#check` acknowledges and reports too, but browsers throttle timers while a page is hidden.
    this.#ack();
    this.#reportStatus();
    const chunks = this.#chunkJoiners[packet.lane].add(packet.index, read.value.pieces);
    if (chunks.length > 0) this.#notify(() => this.#events.onChunks(chunks));
  }

  #ack(): void {
    const nowMs = this.#deps.clock.nowMs();
    const { peer } = this.#parent;
    if (peer === undefined || Math.abs(nowMs - this.#ackedMs) < CHECK_MS) return;
    this.#ackedMs = nowMs;
    const [{ id }, children] = [this.#broadcast, this.#children];
    const { seq, lossPercent, thinnedPercent, isWeak } = this.#reception;
    const { soundPercent = 100 - lossPercent, picturePercent = 100 - thinnedPercent } =
      this.#played;
    const { listeners, withGaps, withFewerPictures } = children.audience();
    this.#deps.send(peer, {
      ...{ type: 'ack', id, seq, slots: children.slots, places: children.places() },
      listeners: listeners + 1,
      withGaps: withGaps + Number(soundPercent < SOUND_PERCENT_MIN),
      withFewerPictures: withFewerPictures + Number(picturePercent < 100 - THINNED_PERCENT_MAX),
      weak: Number(isWeak),
    } satisfies BroadcastFrame);
  }

  #reportStatus(): void {
    const nowMs = this.#deps.clock.nowMs();
    const { arrivedMs, delayMs, lossPercent, thinnedPercent, wayMs, depth: hops } = this.#reception;
    const waiting = this.#needsTicket ? 'asking' : 'seeking';
    const state = this.#end ?? (nowMs - arrivedMs < SHOWN_SILENCE_MS ? 'playing' : waiting);
    if (state === this.#lastReported.state && Math.abs(nowMs - this.#lastReported.ms) < STATUS_MS)
      return;
    this.#lastReported = { state, ms: nowMs };
    const copies = this.#children.devices.length;
    const status: ListenerStatus = {
      state,
      delayMs,
      lossPercent,
      thinnedPercent,
      roundTripMs: 2 * wayMs,
      hops,
      copies,
    };
    this.#notify(() => this.#events.onStatus(status));
  }

  #notify(call: () => unknown): void {
    notify(call, () => this.stop());
  }
}
