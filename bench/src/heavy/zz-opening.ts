// Opens the page in a new tab, and watches it from outside the engine: the screen, the network and the browser's interfaces.
import { writeFile } from 'node:fs/promises';
import { NEWEST_TEXT } from '../conversation/filled-browser.ts';
import type { Sample } from '../harness/bench.ts';
import { processAnonymousKib } from '../harness/process-memory.ts';
import type { MeasuredBrowser } from '../transfer/measured-browser.ts';
import { idleCpuPercent, keyCpuMs, traceMarks } from './main-thread.ts';
import { Traffic, untilQuiet } from './quiet.ts';

/** Longer than the 10 seconds after which the engine writes a status. */
const QUIET_MS = 2_000;
const SHOWN_MAX_MS = 600_000;

declare global {
  /** Set in the page. */
  var opening: {
    readonly counts: { storeReads: number; storeWrites: number; connectionsMade: number };
    readonly shown: {
      readableMs?: number;
      openMs?: number;
      newsMs?: number;
      storeReadsToOpen?: number;
    };
    readonly connected: Set<RTCPeerConnection>;
    /** Resolves when all of `shown` is known. */
    readonly ended: Promise<unknown>;
  };
}

/** The newest message that the device has, and one that waits for it. */
interface Texts {
  readonly readable: string;
  readonly news?: string;
}

/** Resolves once the store and the network are quiet. A CPU profile of the time until the page is usable goes to `profilePath`. */
export async function openTab(
  { context }: MeasuredBrowser,
  address: string,
  texts: Texts,
  profilePath?: string,
) {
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
  await page.addInitScript(watchOpening, texts);
  const devTools = await context.newCDPSession(page);
  if (profilePath !== undefined) {
    await devTools.send('Profiler.enable');
    await devTools.send('Profiler.start');
  }
  const endTrace = await traceMarks(devTools);
  await page.goto(address, { timeout: SHOWN_MAX_MS });
  // Playwright's own waiting would load its scripts into the page.
  await page.evaluate(
    (ms) => Promise.race([opening.ended, new Promise((resolve) => setTimeout(resolve, ms))]),
    SHOWN_MAX_MS,
  );
  const cpuMsTo = await endTrace();
  if (profilePath !== undefined)
    await writeFile(profilePath, JSON.stringify((await devTools.send('Profiler.stop')).profile));
  const counts = async () => ({
    ...(await page.evaluate(() => opening.counts)),
    ...traffic.activity,
  });
  const settle = () => untilQuiet(counts, QUIET_MS);
  await settle();
  const cpuMs = { readable: cpuMsTo('readableMs'), usable: cpuMsTo('openMs') };
  return { page, traffic, devTools, settle, cpuMs, cpuMsTo };
}

export async function measureOpening(
  browser: MeasuredBrowser,
  origin: string,
  idleSeconds: number,
) {
  const tab = await openTab(browser, origin, { readable: NEWEST_TEXT });
  const { page, traffic, devTools, cpuMs } = tab;
  const requests = { ...traffic.requests };
  if (!['node.', 'mailbox.'].every((to) => Object.keys(requests).some((it) => it.startsWith(to))))
    throw new Error('the page has not asked both the node and the mailbox');
  const opened = {
    ...{ readableCpuMs: cpuMs.readable, usableCpuMs: cpuMs.usable },
    ...(await page.evaluate(() => ({ ...opening.shown, ...opening.counts }))),
    openRequests: Object.values(requests).reduce((sum, count) => sum + count),
    signals: traffic.signals,
    rateRefusals: traffic.rateRefusals,
    idleCpuPercent: await idleCpuPercent(browser, page, idleSeconds),
  };
  await devTools.send('HeapProfiler.collectGarbage');
  const pids = [...(await browser.cpu()).keys()];
  const figures: Sample = {
    ...opened,
    memoryMiB: pids.reduce((sum, pid) => sum + processAnonymousKib(pid), 0) / 1024,
    heapMiB: (await devTools.send('Runtime.getHeapUsage')).usedSize / 2 ** 20,
    connections: await page.evaluate(() => opening.connected.size),
    keyCpuMs: await keyCpuMs(page, devTools),
  };
  await tab.settle();
  await page.close();
  return { figures, requests };
}

/** Opens the address that a notification has. No other device is online. `lastHash` is the place that the tab shows at its end. */
export async function measureNotified(
  browser: MeasuredBrowser,
  { address, lastHash, ...texts }: Required<Texts> & Record<'address' | 'lastHash', string>,
  idleSeconds: number,
): Promise<Sample> {
  const { page, cpuMs, cpuMsTo, settle } = await openTab(browser, address, texts);
  const figures = {
    notifiedReadableCpuMs: cpuMs.readable,
    notifiedUsableCpuMs: cpuMs.usable,
    notifiedNewsCpuMs: cpuMsTo('newsMs'),
    aloneIdleCpuPercent: await idleCpuPercent(browser, page, idleSeconds),
  };
  await page.evaluate((hash) => location.assign(hash), lastHash);
  await settle();
  await page.close();
  return figures;
}

/** Runs in the page, before its scripts. */
function watchOpening({ readable, news }: Texts): void {
  if (location.protocol === 'about:') return;
  performance.mark('start');
  const end = Promise.withResolvers<void>();
  const counts = { storeReads: 0, storeWrites: 0, connectionsMade: 0 };
  globalThis.opening = { counts, shown: {}, connected: new Set(), ended: end.promise };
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
  const awaited = new Set(['readableMs', 'openMs', ...(news ? ['newsMs'] : [])]);
  const note = (name: 'readableMs' | 'openMs' | 'newsMs') => {
    if (!awaited.delete(name)) return;
    if (name === 'openMs') shown.storeReadsToOpen = counts.storeReads;
    const isLast = awaited.size === 0;
    if (isLast) observer.disconnect();
    // The message arrives once that frame is drawn, and before any timer that the page has set.
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => {
      shown[name] = performance.mark(name).startTime;
      if (isLast) end.resolve();
    };
    requestAnimationFrame(() => port2.postMessage(0));
  };
  const trees: ParentNode[] = [document];
  const has = (tree: ParentNode, text: string) =>
    tree.querySelector('.entry-list')?.textContent.includes(text);
  const observer = new MutationObserver(() => {
    if (trees.some((tree) => has(tree, readable))) note('readableMs');
    // The field of the stored screen does not count, because it cannot send.
    if (has(document, readable) && document.querySelector('textarea:enabled')) note('openMs');
    if (news && has(document, news)) note('newsMs');
  });
  const changes = { childList: true, subtree: true, attributes: true };
  observer.observe(document, changes);
  const { attachShadow } = Element.prototype;
  Element.prototype.attachShadow = function (options) {
    const tree = attachShadow.call(this, options);
    trees.push(tree);
    if (awaited.size > 0) observer.observe(tree, changes);
    return tree;
  };
}
