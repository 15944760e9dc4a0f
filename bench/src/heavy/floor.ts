// Serves the floor, a page that does next to nothing, and measures it as ours is measured.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { build } from 'rolldown';
import type { Contestant } from '../harness/bench.ts';
import { LOOPBACK } from '../signal/loopback.ts';
import { openMeasuredBrowser } from '../transfer/measured-browser.ts';
import { idleCpuPercent, keyCpuMs } from './main-thread.ts';
import { openTab } from './opening.ts';

const SOURCE = join(import.meta.dirname, '../../../clients/web/test/floor-page.ts');
const LAST_LINE = 'Line 20.';
const PAGE =
  '<!doctype html><meta name="viewport" content="width=device-width"><body><script type="module" src="/main.js"></script>';
const WORKER = `
oninstall = (event) => event.waitUntil(caches.open('floor').then((it) => it.addAll(['/', '/main.js'])));
onactivate = (event) => event.waitUntil(clients.claim());
onfetch = (event) => event.respondWith(caches.match(event.request).then((it) => it ?? fetch(event.request)));`;

export async function floor(running: AsyncDisposableStack): Promise<Contestant> {
  const { output } = await build({
    input: SOURCE,
    write: false,
    transform: { define: { 'process.env.NODE_ENV': '"production"' } },
    output: { minify: true },
  });
  const scripts: Record<string, string> = { '/main.js': output[0].code, '/sw.js': WORKER };
  const server = createServer(({ url = '' }, answer) => {
    answer.setHeader('content-type', url in scripts ? 'text/javascript' : 'text/html');
    answer.end(scripts[url] ?? PAGE);
  });
  await once(running.use(server).listen(0, LOOPBACK), 'listening');
  const origin = `http://localhost:${(server.address() as AddressInfo).port}`;
  const browser = running.adopt(await openMeasuredBrowser(), (it) => it.close());
  const open = () => openTab(browser, origin, { readable: LAST_LINE });
  const first = await open();
  await first.page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  await first.page.close();
  // Chromium keeps compiled code only after it has run a script more than once.
  await (await open()).page.close();
  return {
    key: 'floor',
    description: 'React, a service worker, one stored row, 20 lines and a field, in Chromium',
    async measure(seconds) {
      const tab = await open();
      const { readable, usable } = tab.cpuMs;
      const figures = {
        ...{ readableCpuMs: readable, notifiedReadableCpuMs: readable },
        ...{ usableCpuMs: usable, notifiedUsableCpuMs: usable },
        aloneIdleCpuPercent: await idleCpuPercent(browser, tab.page, seconds),
        keyCpuMs: await keyCpuMs(tab.page, tab.devTools),
      };
      await tab.page.close();
      return figures;
    },
  };
}
