// Measures what a page would play, which no test can hear.
import type { Page } from 'playwright-core';

/** Chromium's fake microphone beeps twice a second. */
const LISTEN_MS = 2_500;
const AUDIBLE = 0.01;

/** From now on, counts the blocks of decoded sound that a page starts to play and that are not silent. */
export async function countPlayedBlocks(page: Page) {
  const counted = await page.evaluateHandle((audible) => {
    const counts = { blocks: 0 };
    const { start } = AudioBufferSourceNode.prototype;
    AudioBufferSourceNode.prototype.start = function (...times) {
      if (this.buffer?.getChannelData(0).some((sample) => sample > audible)) counts.blocks++;
      start.apply(this, times);
    };
    return counts;
  }, AUDIBLE);
  return { untilHeard: () => page.waitForFunction(({ blocks }) => blocks > 0, counted) };
}

/** Whether an `audio` element that a CSS selector finds plays, and has some sound within a few seconds. */
export function isAudible(page: Page, selector: string): Promise<boolean> {
  return page.locator(selector).evaluate(
    async (element: HTMLAudioElement, { listenMs, audible }) => {
      const context = new AudioContext();
      const analyser = new AnalyserNode(context, { fftSize: 8192 });
      context.createMediaStreamSource(element.srcObject as MediaStream).connect(analyser);
      const samples = new Float32Array(analyser.fftSize);
      let isHeard = false;
      for (let ms = 0; ms < listenMs && !isHeard; ms += 50) {
        await new Promise((on) => setTimeout(on, 50));
        analyser.getFloatTimeDomainData(samples);
        isHeard = samples.some((sample) => sample > audible);
      }
      await context.close();
      return isHeard && !element.paused;
    },
    { listenMs: LISTEN_MS, audible: AUDIBLE },
  );
}
