// Opens the page in a new tab, and watches it from outside the engine: the screen, the network and the browser's interfaces.
import { writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { NEWEST_TEXT } from '../conversation/filled-browser.ts';
import type { Sample } from '../harness/bench.ts';
import { processAnonymousKib } from '../harness/process-memory.ts';
import { cpuSpent } from '../transfer/cpu-by-process.ts';
import type { MeasuredBrowser } from '../transfer/measured-browser.ts';
import { Traffic, untilQuiet } from './quiet.ts';

/** Longer than the 10 seconds after which the engine writes a status. */
const QUIET_MS = 11_000;
const SHOWN_MAX_MS = 600_000;

declare global {
  /** Set in the page. */
  var opening: {
    readonly counts: { storeReads: number; storeWrites: number; connectionsMade: number };
    readonly shown: { readableMs?: number; openMs?: number; storeReadsToOpen?: number };
    readonly connected: Set<RTCPeerConnection>;
  };
}

/** Resolves once the store and the network are quiet. A CPU profile of that time goes to `profilePath`. */
export async function openTab({ context }: MeasuredBrowser, address: string, profilePath?: string) {
  // A new tab has a new process, as an installed app has.
  const page = await context.newPage();
  const traffic = new Traffic();
  page.on('request', (request) => traffic.onHttp(new URL(request.url()).pathname));
  page.on('websocket', (socket) => {
    socket.on('framesent', ({ payload }) => traffic.onSent(new Uint8Array(Buffer.from(payload))));
    socket.on('framereceived', ({ payload }) =>
      traffic.onReceived(new Uint8Array(Buffer.from(payload))),
    );
  });
  await page.addInitScript(watchOpening, NEWEST_TEXT);
  const devTools = await context.newCDPSession(page);
  if (profilePath !== undefined) {
    await devTools.send('Profiler.enable');
    await devTools.send('Profiler.start');
  }
  await page.goto(address, { timeout: SHOWN_MAX_MS });
  await page.waitForFunction(() => opening.shown.openMs, null, {
    polling: 500,
    timeout: SHOWN_MAX_MS,
  });
  const counts = async () => ({
    ...(await page.evaluate(() => opening.counts)),
    ...traffic.activity,
  });
  await untilQuiet(counts, QUIET_MS);
  if (profilePath !== undefined)
    await writeFile(profilePath, JSON.stringify((await devTools.send('Profiler.stop')).profile));
  return { page, traffic, devTools };
}

export async function measureOpening(
  browser: MeasuredBrowser,
  origin: string,
  idleSeconds: number,
) {
  const before = await browser.cpu();
  const { page, traffic, devTools } = await openTab(browser, origin);
  const requests = { ...traffic.requests };
  if (!['node.', 'mailbox.'].every((to) => Object.keys(requests).some((it) => it.startsWith(to))))
    throw new Error('the page has not asked both the node and the mailbox');
  const opened = {
    ...(await page.evaluate(() => ({ ...opening.shown, ...opening.counts }))),
    openRequests: Object.values(requests).reduce((sum, count) => sum + count),
    signals: traffic.signals,
    rateRefusals: traffic.rateRefusals,
  };
  const [quiet, quietMs] = [await browser.cpu(), performance.now()];
  await sleep(1000 * idleSeconds);
  const [rested, restedMs] = [await browser.cpu(), performance.now()];
  await devTools.send('HeapProfiler.collectGarbage');
  const pids = [...(await browser.cpu()).keys()];
  const figures: Sample = {
    ...opened,
    openCpuSeconds: cpuSpent(before, quiet),
    idleCpuPercent: (100_000 * cpuSpent(quiet, rested)) / (restedMs - quietMs),
    memoryMiB: pids.reduce((sum, pid) => sum + processAnonymousKib(pid), 0) / 1024,
    heapMiB: (await devTools.send('Runtime.getHeapUsage')).usedSize / 2 ** 20,
    connections: await page.evaluate(() => opening.connected.size),
  };
  await page.close();
  return { figures, requests };
}

/** Runs in the page, before its scripts. */
function watchOpening(newest: string): void {
  const counts = { storeReads: 0, storeWrites: 0, connectionsMade: 0 };
  globalThis.opening = { counts, shown: {}, connected: new Set() };
  const { shown, connected } = opening;
  const { transaction } = IDBDatabase.prototype;
  IDBDatabase.prototype.transaction = function (names, mode, options) {
    counts[mode === 'readwrite' ? 'storeWrites' : 'storeReads'] += 1;
    return transaction.call(this, names, mode, options);
  };
  globalThis.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      counts.connectionsMade += 1;
      this.addEventListener('connectionstatechange', () =>
        this.connectionState === 'connected' ? connected.add(this) : connected.delete(this),
      );
    }
    override close(): void {
      connected.delete(this);
      super.close();
    }
  };
  // The timer fires after that frame is drawn.
  const note = (name: 'readableMs' | 'openMs') =>
    requestAnimationFrame(() => setTimeout(() => (shown[name] ??= performance.now())));
  const observer = new MutationObserver(() => {
    const lists = [...document.querySelectorAll('.entry-list')];
    if (!lists.some(({ textContent }) => textContent.includes(newest))) return;
    note('readableMs');
    if (document.querySelector('textarea:enabled:not([inert] *)') === null) return;
    note('openMs');
    shown.storeReadsToOpen = counts.storeReads;
    observer.disconnect();
  });
  observer.observe(document, { childList: true, subtree: true, attributes: true });
}
