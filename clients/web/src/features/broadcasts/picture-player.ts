// Decodes a broadcast's video frames slightly ahead of time, and shows each frame when it is due. Chunks arrive in
// decoding order, which differs from presentation order if there are B-frames.

import type { BroadcastTracks, MediaChunk } from '@rockpool/client-core';
import { log } from '../../platform/log.ts';
import { isSupported, type Player, type Timing } from './players.ts';

/** At most this many frames are decoded ahead, because a decoder has only a few output buffers. */
const DECODED_MAX = 4;
/**
 * The limit on undecoded chunks. It has room for the long playout buffer of a film, plus the backlog since the last key
 * frame that a new listener receives first.
 */
const WAITING_MAX = 1_000;
/** A frame that is shown later than this is out of sync with the audio. */
const LATE_MS = 1_000;
/** No playout buffer is this long. A frame that is due even later has a wrong timestamp, and would block all other frames. */
const EARLY_MS = 10_000;

/** Returns undefined if this browser cannot decode the track. */
export async function picturePlayer(
  { width, height, ...track }: NonNullable<BroadcastTracks['video']>,
  canvas: HTMLCanvasElement,
  timing: Timing,
): Promise<Player | undefined> {
  const config = { ...track, codedWidth: width, codedHeight: height, optimizeForLatency: true };
  if (!(await isSupported(() => VideoDecoder.isConfigSupported(config)))) return undefined;
  return new PicturePlayer(config, Object.assign(canvas, { width, height }), timing);
}

class PicturePlayer implements Player {
  readonly #config: VideoDecoderConfig;
  readonly #canvas: HTMLCanvasElement;
  readonly #timing: Timing;
  readonly #waiting: MediaChunk[] = [];
  /** The frames are sorted by timestamp. */
  #decoded: VideoFrame[] = [];
  #decoder: VideoDecoder | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** True once a frame was on time. Earlier frames are a new listener's backlog, and do not count as dropped. */
  #hasCaughtUp = false;

  constructor(config: VideoDecoderConfig, canvas: HTMLCanvasElement, timing: Timing) {
    this.#config = config;
    this.#canvas = canvas;
    this.#timing = timing;
  }

  add(chunk: MediaChunk): void {
    if (this.#waiting.length >= WAITING_MAX) {
      this.#dropWaiting(this.#waiting.length);
      this.#closeDecoder();
    }
    this.#waiting.push(chunk);
    this.#advance();
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#closeDecoder();
    this.#waiting.length = 0;
    for (const frame of this.#decoded.splice(0)) frame.close();
  }

  #advance(): void {
    clearTimeout(this.#timer);
    const due = this.#decoded.filter(({ timestamp }) => {
      const waitMs = this.#waitMs(timestamp);
      return waitMs <= 0 || waitMs > EARLY_MS;
    });
    this.#decoded = this.#decoded.filter((frame) => !due.includes(frame));
    for (const frame of due) this.#show(frame, frame === due.at(-1));
    // If the processor is too slow, playback skips to the newest key frame that is due, just as frames are dropped on a
    // slow connection.
    this.#dropWaiting(
      this.#waiting.findLastIndex((it) => it.isKey && this.#waitMs(it.timestampUs) <= 0),
    );
    while (this.#decoded.length + this.#queued < DECODED_MAX) {
      const chunk = this.#waiting.shift();
      if (chunk === undefined) break;
      this.#decode(chunk);
    }
    const [next] = this.#decoded;
    if (next === undefined) return;
    this.#timer = setTimeout(() => this.#advance(), Math.ceil(this.#waitMs(next.timestamp)));
  }

  get #queued(): number {
    return this.#decoder?.state === 'configured' ? this.#decoder.decodeQueueSize : 0;
  }

  #waitMs(timestampUs: number): number {
    return this.#timing.playout.dueMs(timestampUs) - performance.now();
  }

  #show(frame: VideoFrame, isNewest: boolean): void {
    if (isNewest) this.#draw(frame);
    const isInTime = this.#waitMs(frame.timestamp) > -LATE_MS;
    this.#hasCaughtUp ||= isInTime;
    // Frames count as shown while the page is hidden, because its timers are throttled and nobody is watching.
    const isShown = document.hidden || (isNewest && isInTime);
    if (this.#hasCaughtUp) this.#timing.meter.onPicture(isShown, performance.now());
    frame.close();
  }

  /**
   * Annex B H.264 (without a decoder description) states its aspect ratio in each key frame, and the ratio can change
   * where two streams were joined. Other video is drawn with the ratio that the broadcast announced, because its frames
   * may not say that their pixels are not square: only the container does.
   */
  #draw(frame: VideoFrame): void {
    const { width, height } = this.#canvas;
    const { codec, description } = this.#config;
    const hasOwnShape = codec.startsWith('avc') && description === undefined;
    const shape = hasOwnShape ? frame.displayWidth / frame.displayHeight : width / height;
    const w = Math.min(width, Math.round(height * shape));
    const h = Math.min(height, Math.round(width / shape));
    const context = this.#canvas.getContext('2d', { alpha: false });
    if (w < width || h < height) context?.fillRect(0, 0, width, height);
    context?.drawImage(frame, (width - w) / 2, (height - h) / 2, w, h);
  }

  #dropWaiting(count: number): void {
    for (const _ of this.#waiting.splice(0, count))
      this.#timing.meter.onPicture(false, performance.now());
  }

  #decode({ isKey, timestampUs: timestamp, data }: MediaChunk): void {
    // A closed decoder is replaced at the next key frame.
    if (this.#decoder?.state !== 'configured' && isKey) this.#decoder = this.#openDecoder();
    if (this.#decoder?.state !== 'configured') {
      this.#timing.meter.onPicture(false, performance.now());
      return;
    }
    try {
      this.#decoder.decode(
        new EncodedVideoChunk({ type: isKey ? 'key' : 'delta', timestamp, data }),
      );
    } catch {
      // The source has marked a chunk as a key frame although it is not one.
      this.#closeDecoder();
    }
  }

  #openDecoder(): VideoDecoder {
    const decoder = new VideoDecoder({
      output: (frame) => {
        this.#decoded.push(frame);
        this.#decoded.sort((a, b) => a.timestamp - b.timestamp);
        this.#advance();
      },
      error: (cause) => log.warn('A picture of a broadcast was not decoded.', cause),
    });
    decoder.addEventListener('dequeue', () => this.#advance());
    decoder.configure(this.#config);
    return decoder;
  }

  #closeDecoder(): void {
    if (this.#decoder?.state === 'configured') this.#decoder.close();
  }
}
