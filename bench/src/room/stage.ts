// The servers of all libraries, and two browsers in networks of their own, from which nothing else can be reached.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { forwardPort, joinBySlowLink } from '@rockpool/e2e';
import { freeTcpPort } from '@rockpool/server';
import type { Rolldown } from 'vite';
import { Child } from '../harness/child.ts';
import { LOOPBACK } from '../signal/loopback.ts';
import { waitForHttp } from '../signal/wait-for-http.ts';
import { openMeasuredBrowser } from '../transfer/measured-browser.ts';
import { RECEIVER_END, SENDER_END, twoNetworks } from '../transfer/two-networks.ts';
import { carryDelayed } from './delayed-connection.ts';
import type { Library } from './libraries.ts';
import type { Load } from './page-main.ts';

const PAGE = '<!doctype html><script type="module" src="/app.js"></script>';
/** The host's last frames reach its server, and both pages finish loading, before the guest's clock starts. */
const SETTLE_MS = 500;
const STEP_MAX_MS = 60_000;

export interface Servers {
  readonly page: string;
  readonly of: Readonly<Record<Library, string>>;
  approve(fragment: string): Promise<string>;
}

/** Two pages that have met. */
export interface Pair extends AsyncDisposable {
  readonly firstMessageMs: number;
  /** Returns the seconds from the guest's request to the last byte. */
  transfer(load: Load): Promise<number>;
}

export type Meet = (library: Library) => Promise<Pair>;

export async function startServers(running: AsyncDisposableStack, module: string) {
  const files: Record<string, string> = { '/room.js': module, '/app.js': await bundleApp() };
  const pages = createServer(({ url = '' }, response) => {
    response.setHeader('content-type', files[url] ? 'text/javascript' : 'text/html');
    response.end(files[url] ?? PAGE);
  });
  await once(pages.listen(0, LOOPBACK), 'listening');
  running.defer(() => pages.close().closeAllConnections());
  const page = `http://${LOOPBACK}:${(pages.address() as AddressInfo).port}`;
  const start = async (file: string, argument: string) => {
    const args = [join(import.meta.dirname, file), argument];
    const child = await Child.start({ command: process.execPath, args, servesCalls: true });
    return running.adopt(child, () => child.stop());
  };
  const listening = async (file: string) => {
    const port = await freeTcpPort();
    const address = `http://${LOOPBACK}:${port}`;
    await waitForHttp(await start(file, `${port}`), address);
    return address;
  };
  const node = await start('node-main.ts', page);
  const peerjs = await listening('../signal/peerjs-main.ts');
  const relay = await listening('relay-main.ts');
  const ours = await node.call('address');
  running.defer(async () => void (await node.call('stop')));
  return {
    page,
    of: { ours, peerjs, trystero: relay, bare: relay },
    approve: (fragment) => node.call('approve', fragment),
  } satisfies Servers;
}

/** `delayMs` is for one direction, between the browsers and from each to the servers. */
export async function openBrowsers(
  running: AsyncDisposableStack,
  servers: Servers,
  delayMs: number,
): Promise<Meet> {
  const networks = running.use(
    await twoNetworks((spaces) =>
      delayMs === 0
        ? spaces.cable(...SENDER_END, ...RECEIVER_END)
        : joinBySlowLink(spaces, SENDER_END, RECEIVER_END, { delayMs, lossPercent: 0 }),
    ),
  );
  await networks.forward(servers.page);
  const open = async (enter: readonly string[]) => {
    for (const server of new Set(Object.values(servers.of))) {
      const port = Number(new URL(server).port);
      const proxy = await forwardPort(enter, port, (inside) => carryDelayed(inside, port, delayMs));
      running.defer(() => void proxy.close());
    }
    const { context } = running.adopt(await openMeasuredBrowser(enter), (it) => it.close());
    const page = await context.newPage();
    const place = { server: servers.of.ours, room: '', isHost: true };
    await page.goto(servers.page);
    await page.evaluate((it) => void roomApp.join('ours', it), place);
    await page.waitForURL(`${place.server}/**`);
    await page.goto(await servers.approve(new URL(page.url()).hash.slice(1)));
    await page.evaluate((it) => roomApp.join('ours', it), place);
    await page.close();
    return context;
  };
  const [hosts, guests] = [await open(networks.sender), await open(networks.receiver)];

  return async (library) => {
    await using opening = new AsyncDisposableStack();
    const [host, guest] = [opening.use(await hosts.newPage()), opening.use(await guests.newPage())];
    await Promise.all([host.goto(servers.page), guest.goto(servers.page)]);
    const enter = (page: typeof host) =>
      inTime(
        `joining with ${library}`,
        page.evaluate((it) => roomApp.join(it.library, it), { ...place, isHost: page === host }),
      );
    const place = { library, server: servers.of[library], room: randomUUID() };
    await enter(host);
    await sleep(SETTLE_MS);
    const firstMessageMs = await enter(guest);
    const opened = opening.move();
    return {
      firstMessageMs,
      async transfer(load) {
        const sent = await host.evaluate((it) => roomApp.prepare(it), load);
        const fetching = guest.evaluate((it) => roomApp.fetch(it), load);
        const { ms, digest } = await inTime(`sending with ${library}`, fetching);
        if (digest !== sent) throw new Error(`${library} delivered other bytes than were sent`);
        return ms / 1000;
      },
      [Symbol.asyncDispose]: () => opened.disposeAsync(),
    };
  };
}

function inTime<Value>(what: string, work: Promise<Value>): Promise<Value> {
  const late = sleep(STEP_MAX_MS, undefined, { ref: false });
  return Promise.race([work, late.then(() => Promise.reject(new Error(`${what} does not end`)))]);
}

async function bundleApp(): Promise<string> {
  const input = join(import.meta.dirname, 'page-main.ts');
  const rolldownOptions = { input, output: { codeSplitting: false } };
  const { build } = await import('vite');
  const built = await build({
    configFile: false,
    logLevel: 'warn',
    build: { write: false, modulePreload: false, target: 'esnext', rolldownOptions },
  });
  return (built as Rolldown.RolldownOutput).output[0].code;
}
