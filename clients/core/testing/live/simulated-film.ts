// A broadcast with the sound and the pictures of a 720p film in a LiveWorld, and what its listeners get of each.

import type { BroadcastOptions, MediaChunk, SourceStatus } from '../../src/index.ts';
import { type DeviceOptions, type LiveDevice, LiveWorld } from './world.ts';

const TICK_MS = 40;
const SOUND_BYTES = 400;
const KEY_FRAME_BYTES = 80_000;
/** With a key frame every two seconds, the picture has 1.5 Mbit/s. */
const FRAME_BYTES = 6_000;

export interface FilmOptions extends BroadcastOptions {
  readonly keyFrameMs?: number;
}

/** How one track has arrived. */
interface Arrival {
  readonly percent: number;
  readonly delayMaxMs: number;
  readonly pauseMaxMs: number;
}

export class SimulatedFilm {
  status: SourceStatus | undefined;
  readonly world: LiveWorld;
  readonly source: LiveDevice;
  readonly #id: string;
  readonly #startMs: number;
  readonly #arrivals = new Map<
    LiveDevice,
    (Pick<MediaChunk, 'track'> & { sentMs: number; ms: number })[]
  >();

  /** The first device is the source. The others listen one after another, so the next three are its children. */
  static async start(seed: number, devices: readonly DeviceOptions[], options: FilmOptions = {}) {
    const world = new LiveWorld(seed);
    const [source, ...listeners] = await world.add(devices.length, (at) => devices[at] ?? {});
    if (source === undefined) throw new Error('there is no source');
    const film = new SimulatedFilm(world, source, options);
    const sessions = [];
    for (const listener of listeners) {
      await world.clock.pass(1_000);
      sessions.push(film.listen(listener));
    }
    await world.clock.pass(3_000);
    return { film, listeners, sessions };
  }

  private constructor(
    world: LiveWorld,
    source: LiveDevice,
    { keyFrameMs = 2_000, ...options }: FilmOptions,
  ) {
    const started = source.broadcasts.start({
      audio: { codec: 'opus', sampleRate: 48_000, channels: 2 },
      video: { codec: 'vp8', width: 1280, height: 720 },
      onStatus: (status) => Object.assign(this, { status }),
      ...options,
    });
    if (!started.ok) throw new Error(started.error.message);
    this.world = world;
    this.source = source;
    this.#id = started.value.id;
    this.#startMs = world.clock.nowMs();
    const next = (ms: number) => {
      const [isKey, timestampUs] = [ms % keyFrameMs === 0, ms * 1000];
      const data = new Uint8Array(isKey ? KEY_FRAME_BYTES : FRAME_BYTES);
      void started.value.push([
        { track: 'video', isKey, timestampUs, data },
        { track: 'audio', isKey: true, timestampUs, data: new Uint8Array(SOUND_BYTES) },
      ]);
      world.clock.after(TICK_MS, () => next(ms + TICK_MS));
    };
    next(0);
  }

  /** Lets time pass, and describes for each listener what it has got of the chunks of that time. */
  async measure(durationMs: number): Promise<{ sound: Arrival; picture: Arrival }[]> {
    const { clock } = this.world;
    const fromMs = clock.nowMs();
    await clock.pass(durationMs + 3_000);
    const isWithin = (ms: number) => ms >= fromMs && ms < fromMs + durationMs;
    return [...this.#arrivals.values()].map((all) => {
      const of = (track: MediaChunk['track']): Arrival => {
        const own = all.filter((it) => it.track === track);
        const got = own.filter(({ sentMs }) => isWithin(sentMs));
        const times = [fromMs, ...own.map(({ ms }) => ms).filter(isWithin), fromMs + durationMs];
        return {
          percent: (100 * got.length * TICK_MS) / durationMs,
          delayMaxMs: Math.round(Math.max(...got.map(({ ms, sentMs }) => ms - sentMs))),
          pauseMaxMs: Math.round(Math.max(...times.map((ms, at) => ms - (times[at - 1] ?? ms)))),
        };
      };
      return { sound: of('audio'), picture: of('video') };
    });
  }

  listen(device: LiveDevice) {
    this.#arrivals.set(device, []);
    const listening = device.broadcasts.listen(this.#id, {
      onStatus: () => {},
      onChunks: (chunks) => {
        const ms = this.world.clock.nowMs();
        for (const { track, timestampUs } of chunks)
          this.#arrivals
            .get(device)
            ?.push({ track, ms, sentMs: this.#startMs + timestampUs / 1000 });
      },
    });
    if (!listening.ok) throw new Error(listening.error.message);
    return listening.value;
  }
}
