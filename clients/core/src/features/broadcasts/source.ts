// Makes this device the source of a broadcast: packs the chunks into signed packets, announces the broadcast, and
// issues the tickets that admit listeners to a closed broadcast.

import { SerialQueue } from '@rockpool/async/serial-queue';
import { type Bytes, encodeCbor, toHex } from '@rockpool/protocol';
import { BROADCAST_CHUNK_BYTES_MAX, BROADCAST_COPIES_MAX } from '@rockpool/protocol/limits';
import {
  type AnnouncedBroadcast,
  type BroadcastFrame,
  type Packet,
  type Piece,
  packetSignInput,
  ticketSignInput,
} from '@rockpool/protocol/live';
import { type ActionResult, succeeded } from '../../base/result.ts';
import { notify } from '../../pool/live/notify.ts';
import type { LivePeer, TopicDeps } from '../../pool/live/topic.ts';
import type { BroadcastOptions, MediaChunk } from './api.ts';
import { failed } from './api.ts';
import { Children } from './children.ts';
import {
  CHECK_MS,
  EMPTY_PACKET_MS,
  FILM_PACKET_PAUSE_MS,
  PACKET_PAUSE_MS,
  PLACES_PAUSE_MS,
  REFUSAL_KEPT_MS,
  STATUS_MS,
} from './limits.ts';
import { cutChunks, signedPacket } from './packets.ts';
import { mayRelay } from './relay-rule.ts';

export interface SourceDeps extends TopicDeps {
  /** Called when `announced` has changed, or the broadcast has ended. */
  onChanged(): void;
}

/** `sig` is missing for a refusal. `answeredMs` is missing while the source is still deciding. */
interface Ticket {
  readonly sig?: Bytes | undefined;
  readonly answeredMs?: number;
}

export class BroadcastSource {
  announced: AnnouncedBroadcast;
  isEnded = false;
  readonly #deps: SourceDeps;
  readonly #options: Pick<BroadcastOptions, 'admit' | 'onStatus'>;
  readonly #children: Children;
  /** The map's keys are device ids. Only members' devices can connect, so the pool's size bounds the map. */
  readonly #tickets = new Map<string, Ticket>();
  #chunks: MediaChunk[] = [];
  readonly #sentPacketCounts = { sound: 0, picture: 0 };
  #soundMs = Number.NEGATIVE_INFINITY;
  readonly #sends = new SerialQueue();
  #sentMs = Number.NEGATIVE_INFINITY;
  #announcedMs = Number.NEGATIVE_INFINITY;
  #statusReportedMs = Number.NEGATIVE_INFINITY;
  #cancelSend: (() => void) | undefined;
  #cancelCheck: (() => void) | undefined;

  constructor(deps: SourceDeps, broadcast: AnnouncedBroadcast, options: BroadcastOptions) {
    this.#deps = deps;
    this.#options = options;
    this.announced = broadcast;
    this.#children = new Children({
      ...deps,
      id: broadcast.id,
      broadcast,
      capacity: () => BROADCAST_COPIES_MAX,
      way: () => ({ depth: 0, delay: 0, loss: 0 }),
      mayRelay: (device) => mayRelay(deps, broadcast, deps.self, device),
      onSent: () => {},
    });
  }

  start(): void {
    this.#send();
    this.#check();
  }

  get wanted(): readonly string[] {
    return this.#children.devices;
  }

  /** Resolves when the earlier chunks are sent, so that a caller who awaits it cannot fill the memory. */
  async push(chunks: readonly MediaChunk[]): Promise<ActionResult> {
    if (this.isEnded) return failed('BROADCAST_ENDED');
    if (!chunks.every((chunk) => this.#isValid(chunk))) return failed('BROADCAST_CHUNK');
    for (const chunk of chunks) this.#chunks.push({ ...chunk, data: Uint8Array.from(chunk.data) });
    const waiting = this.#chunks.reduce((sum, { data }) => sum + data.length, 0);
    const sinceMs = Math.abs(this.#deps.clock.nowMs() - this.#sentMs);
    const pauseMs = this.announced.film ? FILM_PACKET_PAUSE_MS : PACKET_PAUSE_MS;
    if (sinceMs >= pauseMs || waiting >= BROADCAST_CHUNK_BYTES_MAX) this.#send();
    else this.#sendAfter(pauseMs - sinceMs);
    await this.#sends.settled();
    return succeeded();
  }

  async end(): Promise<void> {
    if (this.isEnded) return;
    this.#send();
    this.isEnded = true;
    this.#cancelSend?.();
    this.#cancelCheck?.();
    this.#deps.announce();
    this.#deps.onChanged();
    await this.#sends.settled();
    this.#children.stop();
    this.#reportStatus();
  }

  onFrame(peer: LivePeer, frame: BroadcastFrame): void {
    const isAdmitted = !this.announced.closed || this.#tickets.get(peer.device)?.sig !== undefined;
    if (frame.type === 'ack' || frame.type === 'got') this.#children.onAck(peer, frame);
    else if (frame.type === 'seek') this.#children.onSeek(peer, frame);
    else if (frame.type === 'join' && isAdmitted) this.#children.onJoin(peer, frame);
    else if (frame.type === 'leave') this.#children.remove(peer);
    else if (frame.type === 'askTicket')
      void this.#answer(peer).catch(this.#deps.log.warning('A listener got no answer.'));
  }

  onPeerClosed(peer: LivePeer): void {
    this.#children.remove(peer);
  }

  #isValid({ track, timestampUs, data }: MediaChunk): boolean {
    const isTrack = (track === 'audio' || track === 'video') && this.announced[track] !== undefined;
    const isData = data?.length > 0 && data.length <= BROADCAST_CHUNK_BYTES_MAX;
    return isTrack && isData && Number.isSafeInteger(timestampUs) && timestampUs >= 0;
  }

  #sendAfter(delayMs: number): void {
    this.#cancelSend?.();
    this.#cancelSend = this.#deps.clock.after(delayMs, () => this.#send());
  }

  /** [CAST-1] Sends the waiting chunks. Without sound, empty sound packets show that the broadcast is still alive. */
  #send(): void {
    const time = Math.floor(this.#deps.clock.nowMs());
    const cut = (track: MediaChunk['track']) =>
      cutChunks(this.#chunks.filter((chunk) => chunk.track === track));
    const sounds = cut('audio');
    for (const pieces of sounds) this.#sendPacket('sound', time, pieces);
    const isQuiet = sounds.length === 0 && Math.abs(time - this.#soundMs) >= EMPTY_PACKET_MS;
    if (isQuiet) this.#sendPacket('sound', time, []);
    if (isQuiet || sounds.length > 0) this.#soundMs = time;
    for (const pieces of cut('video')) this.#sendPacket('picture', time, pieces);
    [this.#chunks, this.#sentMs] = [[], time];
    this.#sendAfter(EMPTY_PACKET_MS - Math.abs(time - this.#soundMs));
  }

  #sendPacket(lane: 'sound' | 'picture', time: number, pieces: readonly Piece[]): void {
    const [{ pool, sign }, { id, video }, counts] = [
      this.#deps,
      this.announced,
      this.#sentPacketCounts,
    ];
    const index = ++counts[lane];
    const packet: Packet = { seq: counts.sound + counts.picture, time, pieces, [lane]: index };
    const body = encodeCbor(packet);
    const signed = sign(packetSignInput(pool, id, body)).catch(() => void this.end());
    this.#sends.push(async () => {
      const sig = await signed;
      if (sig) this.#children.forward(signedPacket(packet, { body, sig }, video !== undefined));
    });
  }

  #check(): void {
    const { clock, announce } = this.#deps;
    const nowMs = clock.nowMs();
    this.#cancelCheck = clock.after(CHECK_MS, () => this.#check());
    this.#children.check();
    if (Math.abs(nowMs - this.#statusReportedMs) >= STATUS_MS) this.#reportStatus();
    if (Math.abs(nowMs - this.#announcedMs) < PLACES_PAUSE_MS) return;
    this.#announcedMs = nowMs;
    const { listeners } = this.#children.audience();
    this.announced = { ...this.announced, listeners, places: this.#children.places() };
    announce(encodeCbor(this.announced));
    this.#deps.onChanged();
  }

  #reportStatus(): void {
    const children = this.#children;
    const status = {
      isEnded: this.isEnded,
      ...children.audience(),
      copies: children.devices.length,
      isCongested: children.uplink.isCongested,
    };
    this.#statusReportedMs = this.#deps.clock.nowMs();
    notify(
      () => this.#options.onStatus?.(status),
      () => void this.end(),
    );
  }

  /**
   * [CAST-8] Answers a request for a ticket. A request that arrives while the source is still deciding can be ignored,
   * because the listener asks until it gets an answer.
   */
  async #answer(peer: LivePeer): Promise<void> {
    const { clock, send } = this.#deps;
    let ticket = this.#tickets.get(peer.device);
    if (ticket !== undefined && ticket.answeredMs === undefined) return;
    if (!ticket?.sig && clock.nowMs() - (ticket?.answeredMs ?? 0) >= REFUSAL_KEPT_MS) {
      this.#tickets.set(peer.device, {});
      const sig = await this.#decide(peer.device).catch(
        this.#deps.log.warning('A listener is refused, because asking has failed.'),
      );
      ticket = { sig, answeredMs: clock.nowMs() };
      this.#tickets.set(peer.device, ticket);
    }
    const { id } = this.announced;
    const frame: BroadcastFrame = { type: 'ticket', id, ...(ticket?.sig && { sig: ticket.sig }) };
    send(peer, frame);
  }

  async #decide(deviceId: string): Promise<Bytes | undefined> {
    const { device, pool, sign } = this.#deps;
    const asking = device(deviceId);
    if (asking === undefined) return undefined;
    const isAdmitted = await this.#options.admit?.({ userId: toHex(asking.user[1]), deviceId });
    if (isAdmitted !== true) return undefined;
    return sign(ticketSignInput(pool, this.announced.id, asking.device));
  }
}
