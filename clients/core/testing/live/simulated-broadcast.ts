// A broadcast in a LiveWorld whose frames carry a counter, and what each listener has seen of it.

import { type ChannelFrame, encodeCbor } from '@rockpool/protocol';
import { type BroadcastFrame, readBroadcastFrame } from '@rockpool/protocol/live';
import type { Broadcast, BroadcastOptions, ListenerStatus, SourceStatus } from '../../src/index.ts';
import type { LiveDevice, LiveWorld } from './world.ts';

const FRAME_MS = 100;
export const KEY_FRAME_EVERY = 20;

export interface Heard {
  readonly device: LiveDevice;
  /** The counters of the frames, in the order of their arrival. */
  readonly frames: number[];
  /** Frames whose bytes were not those that the source had sent. */
  changedFrames: number;
  status?: ListenerStatus;
  /** The time of the newest frame's arrival, and its delay. */
  arrivedMs: number;
  delayMs: number;
  /** The longest time between two frames. A test sets it to 0 to measure anew. */
  gapMs: number;
  stop(): void;
}

export class SimulatedBroadcast {
  status: SourceStatus | undefined;
  /** The counter of the newest frame. */
  frame = -1;
  /** The source's packets, and the copies of them that it has sent. */
  readonly counts = { packets: new Set<string>(), copies: 0 };
  readonly broadcast: Broadcast;
  readonly #world: LiveWorld;
  readonly #startMs: number;

  constructor(
    world: LiveWorld,
    source: LiveDevice,
    { frameBytes = 200, ...options }: BroadcastOptions & { readonly frameBytes?: number } = {},
  ) {
    const started = source.broadcasts.start({
      video: { codec: 'vp8', width: 160, height: 90 },
      onStatus: (status) => {
        this.status = status;
      },
      ...options,
    });
    if (!started.ok) throw new Error(started.error.message);
    this.#world = world;
    this.broadcast = started.value;
    this.#startMs = world.clock.nowMs();
    changeFrames(source, (frame) => {
      if (frame.type === 'packet') {
        this.counts.packets.add(frame.sig.slice(0, 4).join());
        this.counts.copies++;
      }
      return frame;
    });
    const next = () => {
      const frame = ++this.frame;
      const [isKey, timestampUs] = [frame % KEY_FRAME_EVERY === 0, frame * FRAME_MS * 1000];
      const data = new Uint8Array(frameBytes).fill(frame);
      void this.broadcast.push([{ track: 'video', isKey, timestampUs, data }]);
      world.clock.after(FRAME_MS, next);
    };
    next();
  }

  listen(device: LiveDevice): Heard {
    const { clock } = this.#world;
    const listening = device.broadcasts.listen(this.broadcast.id, {
      onStatus: (status) => {
        heard.status = status;
      },
      onChunks: (chunks) => {
        const nowMs = clock.nowMs();
        if (heard.frames.length > 0) heard.gapMs = Math.max(heard.gapMs, nowMs - heard.arrivedMs);
        heard.arrivedMs = nowMs;
        for (const { timestampUs, data } of chunks) {
          const frame = timestampUs / 1000 / FRAME_MS;
          heard.frames.push(frame);
          heard.delayMs = nowMs - this.#startMs - timestampUs / 1000;
          if (data.some((byte) => byte !== frame % 256)) heard.changedFrames++;
        }
      },
    });
    if (!listening.ok) throw new Error(listening.error.message);
    const times = { arrivedMs: 0, delayMs: 0, gapMs: 0 };
    const heard: Heard = { device, frames: [], changedFrames: 0, ...times, ...listening.value };
    return heard;
  }

  /** Whether a listener has a frame of the last second. */
  isUpToDate({ frames }: Heard): boolean {
    return (frames.at(-1) ?? Number.NEGATIVE_INFINITY) >= this.frame - 1000 / FRAME_MS;
  }
}

/** Changes the broadcast frames that a device sends. Undefined drops one. */
export function changeFrames(
  device: LiveDevice,
  change: (frame: BroadcastFrame, to: LiveDevice) => BroadcastFrame | undefined,
): void {
  device.tamper = (sent, to): ChannelFrame | undefined => {
    const read = sent.type === 'live' ? readBroadcastFrame(sent.body) : undefined;
    if (sent.type !== 'live' || !read?.ok) return sent;
    const changed = change(read.value, to);
    return changed === read.value ? sent : changed && { ...sent, body: encodeCbor(changed) };
  };
}

/** The number of frames that are missing between a listener's first and last one. */
export function missedFrames({ frames }: Heard): number {
  return (frames.at(-1) ?? 0) - (frames[0] ?? 1) + 1 - frames.length;
}
