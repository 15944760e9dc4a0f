// [EXT-9] Moves the control and bulk channels of a connection to two TLS sockets, without losing or reordering frames.
// Each side ends its data channel with an end mark, and buffers later frames until the other side has read that mark.

import { type Bytes, CHANNEL_FRAME_BYTES_MAX } from '@rockpool/protocol';
import type { PathMeasurement } from '../../../base/network/measurement.ts';
import type { ChannelWriter, MovableChannel } from '../movable-channel.ts';
import type { ExtraDeps } from './extra-deps.ts';
import { StallWatch } from './stall-watch.ts';
import { STREAM_KIND } from './stream-frames.ts';
import type { Stream } from './tls-stream.ts';

/**
 * The end mark is a single byte, which no valid frame is. A device that does not expect the mark treats it as a bad
 * frame and closes the connection.
 */
const END_MARK = Uint8Array.of(0xff);
const READY = Uint8Array.of(0);
/** This timeout is long, because the end mark may be queued behind file blocks. */
const MOVE_TIMEOUT_MS = 60_000;
/**
 * The connection stays open this long after the bulk socket has closed, because the other side's last control frames
 * may arrive later.
 */
const LAST_FRAMES_MS = 500;

type MoveDeps = Pick<ExtraDeps, 'channels' | 'onMoved' | 'onStalled' | 'close'> & {
  readonly platform: Pick<ExtraDeps['platform'], 'clock'>;
  readonly first: Pick<ExtraDeps['first'], 'close'>;
};

export class TlsMove {
  /** True once the move has begun, after which the connection cannot stay on WebRTC. */
  hasBegun = false;
  readonly #deps: MoveDeps;
  readonly #streams: readonly Stream[];
  readonly #channels: readonly ChannelMove[];
  readonly #onBegun: () => void;
  readonly #path: PathMeasurement;
  #isMoved = false;
  #isClosed = false;
  #cancelMoveTimeout = () => {};

  /** `streams` are in the order of `deps.channels`. `path` is the measurement of the WebRTC connection. */
  constructor(
    deps: MoveDeps,
    streams: readonly Stream[],
    path: PathMeasurement,
    onBegun: () => void,
  ) {
    this.#deps = deps;
    this.#streams = streams;
    this.#path = path;
    this.#onBegun = onBegun;
    const events = {
      onEnded: () => this.#onEndMarkReceived(),
      onReady: () => this.#closeDataChannelsIfDone(),
      onClosed: (label: MovableChannel['label']) => {
        if (label === 'bulk' && this.hasBegun && !this.#isClosed) this.#closeAfter(LAST_FRAMES_MS);
        else this.close();
      },
    };
    this.#channels = deps.channels.flatMap((channel, at) => {
      const stream = streams[at];
      if (stream === undefined) return [];
      // Only the bulk channel is watched for stalls, because the connection's pings detect a stalled control channel.
      const isWatched = channel.label === 'bulk';
      const watch = isWatched
        ? new StallWatch(deps.platform.clock, stream, deps.onStalled)
        : undefined;
      return [new ChannelMove(channel, stream, watch, events)];
    });
  }

  begin(): void {
    if (this.hasBegun) return;
    this.hasBegun = true;
    this.#onBegun();
    this.#cancelMoveTimeout = this.#closeAfter(MOVE_TIMEOUT_MS);
    if (!this.#channels.every((channel) => channel.leave())) this.close();
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelMoveTimeout();
    for (const stream of this.#streams) stream.close();
    if (this.hasBegun) this.#deps.close();
    else for (const channel of this.#deps.channels) channel.listener = channel.handlers;
  }

  #closeAfter(delayMs: number): () => void {
    return this.#deps.platform.clock.after(delayMs, () => this.close());
  }

  #onEndMarkReceived(): void {
    this.begin();
    if (this.#isMoved || !this.#channels.every(({ hasEnded }) => hasEnded)) return;
    this.#isMoved = true;
    this.#deps.onMoved(() => this.#measure());
    this.#closeDataChannelsIfDone();
  }

  #closeDataChannelsIfDone(): void {
    const isDone = this.#isMoved && this.#channels.every(({ isReady }) => isReady);
    if (!isDone) return;
    this.#cancelMoveTimeout();
    this.#deps.first.close();
  }

  #measure(): PathMeasurement {
    let { bytesSent = 0, bytesReceived = 0, roundTripMs: _, ...path } = this.#path;
    for (const stream of this.#streams) {
      bytesSent += stream.bytesSent;
      bytesReceived += stream.bytesReceived;
    }
    return { ...path, bytesSent, bytesReceived };
  }
}

interface ChannelMoveEvents {
  onEnded(): void;
  onReady(): void;
  onClosed(label: MovableChannel['label']): void;
}

class ChannelMove implements ChannelWriter {
  /** True once the other side's end mark has arrived. */
  hasEnded = false;
  /** True once the other side has read this side's end mark. */
  isReady = false;
  readonly #channel: MovableChannel;
  readonly #stream: Stream;
  readonly #watch: StallWatch | undefined;
  readonly #events: ChannelMoveEvents;
  readonly #buffered: Bytes[] = [];
  #bufferedBytes = 0;

  constructor(
    channel: MovableChannel,
    stream: Stream,
    watch: StallWatch | undefined,
    events: ChannelMoveEvents,
  ) {
    this.#watch = watch;
    this.#channel = channel;
    this.#stream = stream;
    this.#events = events;
    const { handlers } = channel;
    channel.listener = {
      ...handlers,
      onMessage: (frame) => this.#onDataChannelFrame(frame),
      onClose: () => void (this.hasEnded || handlers.onClose()),
    };
    stream.events = {
      onFrame: (kind, content) => this.#onStreamFrame(kind, content),
      onPart: () => watch?.onPart(),
      onDrained: () => handlers.onDrained(),
      onClosed: () => {
        watch?.stop();
        events.onClosed(channel.label);
      },
    };
  }

  get bufferedBytes(): number {
    return this.#bufferedBytes + this.#stream.bufferedBytes;
  }

  send(frame: Bytes): boolean {
    // An oversized frame is refused, as on a data channel. On a socket, the frame would end the connection.
    if (frame.length > CHANNEL_FRAME_BYTES_MAX) return false;
    if (this.isReady) {
      this.#watch?.onSent();
      return this.#stream.write(STREAM_KIND.frame, frame);
    }
    this.#buffered.push(new Uint8Array(frame));
    this.#bufferedBytes += frame.length;
    return true;
  }

  /** Sends the end mark and diverts later frames to the socket. Returns false if the data channel did not accept the mark. */
  leave(): boolean {
    const isSent = this.#channel.send(END_MARK);
    this.#channel.outlet = this;
    return isSent;
  }

  #onDataChannelFrame(frame: Bytes): void {
    if (this.hasEnded) return;
    if (frame.length !== 1 || frame[0] !== END_MARK[0]) {
      this.#channel.handlers.onMessage(frame);
      return;
    }
    this.hasEnded = true;
    this.#stream.write(STREAM_KIND.ready, READY);
    this.#events.onEnded();
  }

  #onStreamFrame(kind: number, content: Bytes): void {
    const { handlers, outlet, label } = this.#channel;
    if (kind === STREAM_KIND.frame && this.hasEnded) {
      this.#watch?.onReceived();
      // A control frame is copied, because the decoded frame may keep references to the reused buffer.
      handlers.onMessage(label === 'control' ? content.slice() : content);
    } else if (kind === STREAM_KIND.count && this.isReady) {
      this.#watch?.onCount(content);
    } else if (kind === STREAM_KIND.ready && outlet === this && !this.isReady) {
      this.isReady = true;
      this.#bufferedBytes = 0;
      for (const frame of this.#buffered.splice(0)) this.send(frame);
      this.#events.onReady();
      handlers.onDrained();
    } else this.#stream.close();
  }
}
