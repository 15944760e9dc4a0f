// One WebRTC connection to a verified peer. It is never repaired: the next one takes its place.

import { type Bytes, encodeCbor, readFrame, utf8 } from '@rockpool/protocol';
import { type MemberName, type RoomSignal, roomSignalSchema } from '@rockpool/protocol/app';
import type { IcePaths, PeerConnection } from '../../core/src/base/ports.ts';
import { Negotiation } from '../../core/src/net/mesh/negotiation.ts';
import type { Json } from './api.ts';
import { Inbox, KIND, type Message, Outbox, pack } from './messages.ts';
import type { Platform } from './platform.ts';

const CONNECT_TIMEOUT_MS = 15_000;
/** Browsers report `disconnected` after some seconds of silence, and `failed` only much later. */
const DISCONNECTED_MAX_MS = 4000;
/** A peer that leaves waits for the other to take its last messages, as long as they move. */
const FAREWELL_MS = 5000;

export interface ConnectionDeps {
  readonly platform: Platform;
  readonly paths: IcePaths;
  readonly member: MemberName;
  readonly isOfferer: boolean;
  nextSeq(): number;
  /** Through the nodes. */
  sendSignal(plain: Bytes): void;
  onOpen(): void;
  onMessage(data: Json | Bytes): void;
  onStream(stream: MediaStream): void;
  onEnd(): void;
}

export class Connection {
  readonly number: number;
  readonly rtc: RTCPeerConnection | undefined;
  readonly outbox: Outbox;
  readonly received = new Set<MediaStream>();
  isOpen = false;
  readonly #deps: ConnectionDeps;
  readonly #port: PeerConnection;
  readonly #negotiation: Negotiation;
  readonly #inbox = new Inbox();
  readonly #senders = new Map<MediaStream, RTCRtpSender[]>();
  #takesMedia = false;
  #isLeaving = false;
  #isEnded = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(number: number, deps: ConnectionDeps) {
    this.number = number;
    this.#deps = deps;
    const { port, rtc } = deps.platform.connect(deps.paths, {
      onNegotiationNeeded: () => {
        if (deps.isOfferer || this.#negotiation.remoteFingerprint)
          this.#negotiation.onNegotiationNeeded();
      },
      onCandidate: (candidate, mid) => this.#negotiation.onLocalCandidate(candidate, mid),
      // Further channels are the app's own.
      onChannel: () => {},
      onState: (state) => {
        if (state === 'failed' || state === 'closed') this.end();
        else if (!this.isOpen || this.#isLeaving) return;
        else if (state === 'disconnected') this.#endAfter(DISCONNECTED_MAX_MS);
        else clearTimeout(this.#timer);
      },
    });
    this.#port = port;
    this.rtc = rtc;
    const place = () => ({ seq: deps.nextSeq(), connection: number });
    this.#negotiation = new Negotiation(port, !deps.isOfferer, {
      sendDescription: async (role, sdp, offer) => {
        const own = { member: deps.member, media: rtc ? 1 : 0 } as const;
        this.#signal({
          type: 'description',
          ...place(),
          role,
          sdp,
          ...own,
          ...(offer && { offer }),
        });
      },
      sendCandidate: (candidate, mid) =>
        this.#signal({ type: 'candidate', ...place(), candidate, mid }),
      onBroken: () => this.end(),
    });
    const events = {
      onOpen: () => this.#opened(),
      onMessage: (piece: Bytes) => this.#receive(piece),
      onClose: () => this.end(),
      onDrained: () => {
        if (this.#isLeaving) this.#endAfter(FAREWELL_MS);
        this.outbox.flush();
      },
    };
    this.outbox = new Outbox(port.createChannel('rockpool', events, 'agreed'));
    const seen = this.received;
    rtc?.addEventListener('track', ({ streams: [stream] }) => {
      if (stream === undefined || seen.has(stream)) return;
      seen.add(stream);
      stream.addEventListener('removetrack', () => {
        if (stream.getTracks().length === 0) seen.delete(stream);
      });
      deps.onStream(stream);
    });
    this.#endAfter(CONNECT_TIMEOUT_MS);
  }

  onSignal(signal: RoomSignal): void {
    if (signal.type === 'restart') return;
    if (signal.type === 'candidate') {
      this.#negotiation.onRemoteCandidate(signal.candidate, signal.mid);
      return;
    }
    this.#takesMedia = signal.media === 1;
    const sdp = new TextDecoder().decode(signal.sdp);
    // The whole description is authenticated. Negotiation only compares this with that of the next one.
    const fingerprint = utf8(/^a=fingerprint:(.*)/m.exec(sdp)?.[1]?.toLowerCase() ?? '');
    this.#negotiation.onRemoteDescription({ description: signal, sdp, fingerprint });
  }

  /** Makes these the streams that the peer gets. */
  setStreams(streams: ReadonlySet<MediaStream>): void {
    const { rtc } = this;
    if (rtc === undefined || !this.isOpen || !this.#takesMedia) return;
    for (const [stream, senders] of this.#senders) {
      if (streams.has(stream)) continue;
      this.#senders.delete(stream);
      for (const sender of senders) rtc.removeTrack(sender);
    }
    for (const stream of streams) {
      if (this.#senders.has(stream)) continue;
      const sent = new Set(rtc.getSenders().map(({ track }) => track));
      const tracks = stream.getTracks().filter((track) => !sent.has(track));
      this.#senders.set(
        stream,
        tracks.map((track) => rtc.addTrack(track, stream)),
      );
    }
  }

  /** The peer closes the connection once it has all messages. */
  leave(): void {
    if (!this.isOpen) {
      this.end();
      return;
    }
    this.setStreams(new Set());
    this.#isLeaving = true;
    this.#endAfter(FAREWELL_MS);
    void this.outbox.send(pack(KIND.bye));
  }

  end(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.isOpen = false;
    clearTimeout(this.#timer);
    this.#negotiation.close();
    this.#port.close();
    this.outbox.end();
    this.#deps.onEnd();
  }

  #opened(): void {
    if (this.#isEnded || this.isOpen) return;
    clearTimeout(this.#timer);
    this.isOpen = true;
    this.#deps.onOpen();
  }

  #endAfter(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.end(), delayMs);
  }

  /** Descriptions with streams are too large for the nodes, and need none. */
  #signal(signal: RoomSignal): void {
    const plain = encodeCbor(signal);
    if (this.isOpen) void this.outbox.send(pack(KIND.signal, plain));
    else this.#deps.sendSignal(plain);
  }

  #receive(piece: Bytes): void {
    // The first message may come before the event that says that the channel is open.
    this.#opened();
    for (const message of this.#inbox.add(piece)) {
      if (this.#isEnded) return;
      this.#handle(message);
    }
  }

  #handle(message: Message | 'broken'): void {
    if (message === 'broken' || message.kind === KIND.bye) this.end();
    else if (message.kind === KIND.bytes) this.#deps.onMessage(message.content);
    else if (message.kind === KIND.json) {
      const data = parseJson(message.content);
      if (data === undefined) this.end();
      else this.#deps.onMessage(data);
    } else if (message.kind === KIND.signal) {
      const signal = readSignal(message.content);
      if (signal) this.onSignal(signal);
    }
  }
}

export function readSignal(plain: Bytes): RoomSignal | undefined {
  const read = readFrame(plain, roomSignalSchema, plain.length);
  return read.ok ? read.value : undefined;
}

function parseJson(content: Bytes): Json | undefined {
  try {
    return JSON.parse(new TextDecoder().decode(content));
  } catch {
    return undefined;
  }
}
