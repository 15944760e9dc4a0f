// States that end by themselves. A journey that only waits for one fails on a machine that is very fast, or freezes. So it
// makes the state last, or watches for it in the page before it causes it.
import type { Person } from '../person.ts';

/** The first blocks leave at full speed. */
const FREE_BYTES = 1024 * 1024;
/** A block leaves this often, because a receiver gives up a source that is silent for 10 seconds. */
const TRICKLE_MS = 4_000;

/** From now on, files leave this person's page as on a very slow network. Returns the function that ends this. */
export async function slowUploads({ page }: Person): Promise<() => Promise<void>> {
  const limits = { freeBytes: FREE_BYTES, trickleMs: TRICKLE_MS };
  const end = await page.evaluateHandle(fillBulkChannels, limits);
  return () => end.evaluate((run) => run());
}

/** Runs in the page. The channels claim to have full buffers, so the engine waits by itself and no frame is delayed. */
function fillBulkChannels(limits: { freeBytes: number; trickleMs: number }): () => void {
  const { prototype } = RTCDataChannel;
  const original = Object.getOwnPropertyDescriptors(prototype);
  const waiting = new Set<RTCDataChannel>();
  let remainingBytes = limits.freeBytes;
  const allow = (bytes: number) => {
    remainingBytes = bytes;
    for (const channel of [...waiting]) channel.dispatchEvent(new Event('bufferedamountlow'));
  };
  Object.defineProperties(prototype, {
    send: {
      value(this: RTCDataChannel, frame: Uint8Array) {
        if (this.label === 'bulk') remainingBytes -= frame.length;
        Reflect.apply(original.send.value as RTCDataChannel['send'], this, [frame]);
      },
    },
    bufferedAmount: {
      get(this: RTCDataChannel) {
        if (this.label !== 'bulk' || remainingBytes > 0)
          return original.bufferedAmount.get?.call(this);
        waiting.add(this);
        return Number.MAX_SAFE_INTEGER;
      },
    },
  });
  const timer = setInterval(() => allow(1), limits.trickleMs);
  return () => {
    clearInterval(timer);
    allow(Number.POSITIVE_INFINITY);
  };
}

/** Runs the action, and waits until the page has shown the notice, however briefly. */
export async function causesNotice(
  { page }: Person,
  notice: string,
  action: () => Promise<void>,
): Promise<void> {
  const watch = await page.evaluateHandle((text) => {
    const state = { wasShown: false };
    const observer = new MutationObserver(() => {
      const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
      for (let node = texts.nextNode(); node !== null; node = texts.nextNode()) {
        if (node.textContent?.includes(text) && node.parentElement?.checkVisibility())
          state.wasShown = true;
      }
      if (state.wasShown) observer.disconnect();
    });
    observer.observe(document.body, { subtree: true, childList: true, characterData: true });
    return state;
  }, notice);
  await action();
  await page.waitForFunction(({ wasShown }) => wasShown, watch);
}

/** From now on, a sound that this person plays repeats until it is paused. */
export async function repeatSounds({ page }: Person): Promise<void> {
  await page.evaluate(() => {
    const { play } = HTMLAudioElement.prototype;
    HTMLAudioElement.prototype.play = function (this: HTMLAudioElement) {
      this.loop = true;
      return play.call(this);
    };
  });
}
