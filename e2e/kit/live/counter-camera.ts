// A camera whose picture is a counter, and a reader for pages that show it. The counter is the machine's time in ticks, so that a
// reader can tell both the pauses and the delay. Each bit is a black or white stripe, which survives any encoder.
import type { JSHandle, Page } from 'playwright-core';

const COUNTER = { bits: 16, tickMs: 20, width: 160, height: 90, framesPerSecond: 5 };

export interface Sightings {
  /** The longest time without a new picture, up to now. */
  readonly gapMs: number;
  /** From the camera to the screen: the median of the pictures. */
  readonly delayMs: number;
  readonly pictures: number;
}

/** Replaces the page's camera. The microphone stays Chromium's fake one. */
export async function useCounterCamera(page: Page): Promise<void> {
  await page.context().grantPermissions(['camera', 'microphone']);
  await page.evaluate(({ bits, tickMs, width, height, framesPerSecond }) => {
    const canvas = Object.assign(document.createElement('canvas'), { width, height });
    const context = canvas.getContext('2d');
    setInterval(() => {
      const count = Math.floor(Date.now() / tickMs);
      for (let bit = 0; context && bit < bits; bit++) {
        context.fillStyle = Math.floor(count / 2 ** bit) % 2 === 1 ? 'white' : 'black';
        context.fillRect((bit * width) / bits, 0, width / bits, height);
      }
    }, 1000 / framesPerSecond);
    const devices = navigator.mediaDevices;
    const capture = devices.getUserMedia.bind(devices);
    devices.getUserMedia = async ({ audio = false, video } = {}) => {
      const stream = audio ? await capture({ audio }) : new MediaStream();
      const [track] = video ? canvas.captureStream(framesPerSecond).getTracks() : [];
      if (track === undefined) return stream;
      stream.addTrack(track);
      addEventListener('unplug-camera', () => {
        track.stop();
        track.dispatchEvent(new Event('ended'));
      });
      return stream;
    };
  }, COUNTER);
}

/** Replaces the picker of screens. The screen shows the page's camera, and its sound is a steady tone. */
export async function useScreenWithSound(page: Page): Promise<void> {
  await page.evaluate(() => {
    navigator.mediaDevices.getDisplayMedia = async ({ audio } = {}) => {
      const stream = await navigator.mediaDevices.getUserMedia({ video: true });
      const context = new AudioContext();
      const [tone, sound] = [context.createOscillator(), context.createMediaStreamDestination()];
      tone.connect(sound);
      tone.start();
      return new MediaStream([...stream.getTracks(), ...(audio ? sound.stream.getTracks() : [])]);
    };
  });
}

export async function unplugCamera(page: Page): Promise<void> {
  await page.evaluate(() => dispatchEvent(new Event('unplug-camera')));
}

export class CounterReader {
  readonly #seen: JSHandle<[timeMs: number, count: number][]>;

  private constructor(seen: JSHandle<[number, number][]>) {
    this.#seen = seen;
  }

  /** Reads the canvas or video that a CSS selector finds. */
  static async start(page: Page, selector: string): Promise<CounterReader> {
    const seen = await page.evaluateHandle(
      ({ bits, selector: css }) => {
        const seen: [number, number][] = [];
        const context = new OffscreenCanvas(bits * 3, 1).getContext('2d', {
          willReadFrequently: true,
        });
        setInterval(() => {
          const shown = document.querySelector<HTMLCanvasElement>(css);
          if (!shown || !context) return;
          context.drawImage(shown, 0, 0, bits * 3, 1);
          const { data } = context.getImageData(0, 0, bits * 3, 1);
          let count = 0;
          for (let bit = 0; bit < bits; bit++)
            if ((data[bit * 12 + 4] ?? 0) > 128) count += 2 ** bit;
          if (count > 0 && count !== seen.at(-1)?.[1]) seen.push([Date.now(), count]);
        }, 50);
        return seen;
      },
      { bits: COUNTER.bits, selector },
    );
    return new CounterReader(seen);
  }

  /** Waits until so many pictures have come after a time, and describes those. */
  async after(sinceMs: number, pictures: number, timeoutMs = 60_000): Promise<Sightings> {
    const all = await this.#seen.evaluate(
      async (seen, wanted) => {
        const isDone = () => seen.filter(([ms]) => ms > wanted.sinceMs).length >= wanted.pictures;
        while (!isDone() && Date.now() < wanted.endMs)
          await new Promise((on) => setTimeout(on, 100));
        return isDone() ? seen : undefined;
      },
      { sinceMs, pictures, endMs: Date.now() + timeoutMs },
    );
    if (all === undefined) throw new Error(`fewer than ${pictures} pictures came`);
    const seen = all.slice(Math.max(0, all.findIndex(([ms]) => ms > sinceMs) - 1));
    const periodMs = 2 ** COUNTER.bits * COUNTER.tickMs;
    const delays = seen.map(([ms, count]) => (ms - count * COUNTER.tickMs) % periodMs);
    return {
      gapMs: Math.max(...seen.map(([ms], at) => ms - (seen[at - 1]?.[0] ?? ms))),
      delayMs: delays.sort((a, b) => a - b)[delays.length >> 1] ?? 0,
      pictures: seen.length,
    };
  }
}
