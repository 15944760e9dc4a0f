// Runs the contract suites of the engine's ports with the web client's adapters in a real browser, and connects a desktop to a
// browser.
import type { IcePaths } from '@rockpool/client-core';
import { Side, type SideSignal } from '@rockpool/client-core/suites';
import { nativePeers } from '@rockpool/desktop';
import { revealedBy, TurnServer } from '@rockpool/desktop/testing';
import { sdpFingerprint } from '@rockpool/protocol';
import { requirePrograms } from '@rockpool/system/testing';
import type { Page } from 'playwright-core';
import t, { type Test } from 'tap';
import { openBrowser } from '../kit/browser/browser.ts';
import { PortsPage, type SuiteOutcome } from '../kit/browser/ports-page.ts';
import { slowDownSignaling } from '../kit/browser/processes.ts';

requirePrograms({ turnserver: 'coturn', taskset: 'util-linux' });

type TurnAccess = NonNullable<IcePaths['turn']>;

interface Renewed {
  readonly taken: boolean;
  readonly relayed: boolean;
  readonly echoed: boolean;
  readonly before: string;
  readonly after: string;
}

/** The globals of the page (clients/web/test/port-suites-page.ts). */
interface PageWindow {
  readonly ports: {
    run(suite: string): Promise<readonly SuiteOutcome[]>;
    echo(begins: boolean, say: (signal: SideSignal) => void, paths?: IcePaths): Side;
    greet(count: number, onConnected: () => Promise<void>): Promise<number>;
    renew(first: TurnAccess, second: TurnAccess): Promise<Renewed>;
    heldElsewhere(): Promise<unknown>;
    readWhileAborted(): Promise<readonly string[]>;
    fillDevice(): Promise<unknown>;
  };
  readonly say: (signal: SideSignal) => void;
  readonly slowDown: () => Promise<void>;
  side: Side;
}

const FRAME_BYTES = 64 * 1024;
const FRAMES = 128;
const SUITES = ['store', 'blobs', 'locked store', 'locked blobs', 'transport'] as const;
const ASSERTIONS_MIN = 20;
const STATISTICS_MAX_MS = 15_000;

const ports = await PortsPage.open();
const browser = await openBrowser();
t.teardown(async () => {
  await browser.close();
  await ports.close();
});

for (const suite of SUITES) {
  t.test(`the ${suite} of a browser`, async (t) => {
    const page = await ports.visit(browser);
    await passes(t, page, suite);
    await page.context().close();
  });
}

t.test('the store of a browser that closes database connections', async (t) => {
  const page = await ports.visit(browser);
  await page.evaluate(() => {
    const real = IDBDatabase.prototype.transaction;
    let calls = 0;
    IDBDatabase.prototype.transaction = function (...options) {
      // Rare enough that a burst of writes has only one failure.
      if (++calls % 50 === 0) this.close();
      return real.apply(this, options);
    };
  });
  await passes(t, page, 'store');
  await page.context().close();
});

t.test('only its caller hears of a transaction that the browser has aborted', async (t) => {
  const page = await ports.visit(browser);
  const uncaught: string[] = [];
  page.on('pageerror', ({ message }) => uncaught.push(message));
  const reads = await page.evaluate(() =>
    (window as unknown as PageWindow).ports.readWhileAborted(),
  );
  // A page starts even if the handles of its originals cannot be read.
  t.same(reads, ['rejected', 'rejected', 'rejected', 'rejected', 'fulfilled']);
  t.same(uncaught, []);
  await page.context().close();
});

t.test('the blobs of a browser that closes open files', async (t) => {
  const page = await ports.visit(browser);
  // Insert code into the script of the worker, which has its own globals.
  await page.route(/worker.*\.js$/, async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: `(${closeFiles})();\n${await response.text()}` });
  });
  await passes(t, page, 'blobs');
  await page.context().close();
});

t.test('files that a suspended tab has locked can be read at once and written later', async (t) => {
  const page = await ports.visit(browser);
  const found = await page.evaluate(() => (window as unknown as PageWindow).ports.heldElsewhere());
  t.same(found, { read: [2, 3], size: 3, written: false, later: [9, 2, 3] });
  await page.context().close();
});

t.test('a message can be stored after files have filled the disk', async (t) => {
  const page = await ports.visit(browser);
  const quota = { origin: new URL(page.url()).origin, quotaSize: 40 * 1024 * 1024 };
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Storage.overrideQuotaForOrigin', quota);
  const found = await page.evaluate(() => (window as unknown as PageWindow).ports.fillDevice());
  t.same(found, { held: 16 * 1024 * 1024, told: true, kept: 64 * 1024 });
  await page.context().close();
});

for (const begins of ['the browser', 'the desktop'] as const) {
  t.test(
    `${begins} starts the connection, and the browser returns what the desktop sends`,
    async (t) => {
      const page = await ports.visit(browser);
      const { side, close } = await desktopSide(page, begins === 'the browser');
      const line = begins === 'the desktop' ? side.create('bulk') : side.channel('bulk');
      await line.until('the channel opens', () => line.isOpen);
      const sent = Array.from({ length: FRAMES }, (_, at) => new Uint8Array(FRAME_BYTES).fill(at));
      for (const frame of sent) t.ok(line.channel?.send(frame));
      await line.until('all frames were returned', () => line.received.length === FRAMES);
      t.ok(line.received.every((frame, at) => Buffer.compare(frame, sent[at] ?? frame) === 0));
      const live = side.connection.remoteFingerprint();
      const announced = sdpFingerprint((await page.evaluate(pageSdp)) ?? '');
      t.ok(announced.ok && live !== 'unavailable' && Buffer.compare(live, announced.value) === 0);
      await close();
    },
  );
}

t.test('a busy browser sends the first frame on a channel of the other side', async (t) => {
  const busy = await openBrowser();
  t.teardown(() => busy.close());
  const page = await ports.visit(busy);
  await page.exposeFunction('slowDown', async () => t.ok((await slowDownSignaling(busy)) > 0));
  const lost = await page.evaluate(() => {
    const { ports, slowDown } = window as unknown as PageWindow;
    return ports.greet(100, slowDown);
  });
  t.equal(lost, 0);
});

t.test('an ICE restart in the browser closes the connection of the desktop', async (t) => {
  const page = await ports.visit(browser);
  const { side, close } = await desktopSide(page, true);
  const line = side.channel('bulk');
  await line.until('the channel opens', () => line.isOpen);
  await page.evaluate(() => (window as unknown as PageWindow).side.connection.restartIce());
  await side.untilBroken();
  t.equal(side.broken, 'platform');
  await close();
});

for (const begins of ['the browser', 'the desktop'] as const) {
  t.test(
    `[CLI-12] ${begins} starts a connection with hidden addresses: it uses a relay and reveals no address`,
    async (t) => {
      const turn = await TurnServer.start();
      t.teardown(() => turn.stop());
      const server = { urls: [turn.url], ...turn.credentials() };
      const page = await ports.visit(browser);
      const paths = { stun: [], turn: server, relayOnly: true };
      const { side, said, close } = await desktopSide(page, begins === 'the browser', paths);
      const line = begins === 'the desktop' ? side.create('bulk') : side.channel('bulk');
      await line.until('the channel opens', () => line.isOpen);
      line.channel?.send(Uint8Array.of(1));
      await line.until('the frame was returned', () => line.received.length === 1);
      t.equal((await side.connection.stats()).relayed, true);
      // The browser updates its statistics with a delay.
      await page.waitForFunction(isRelayedInPage, undefined, { timeout: STATISTICS_MAX_MS });
      for (const text of [said.byBrowser.join('\n'), said.byDesktop.join('\n')]) {
        t.match(text, / typ relay /);
        t.same(revealedBy([text]), []);
      }
      await close();
    },
  );
}

t.test('[CLI-12] a browser renews relay credentials and path of an open connection', async (t) => {
  const turn = await TurnServer.start();
  t.teardown(() => turn.stop());
  const page = await ports.visit(browser);
  const renewed = await page.evaluate(renewInPage, [
    { urls: [turn.url], ...turn.credentials(60) },
    { urls: [turn.url], ...turn.credentials(120) },
  ] as const);
  t.match(renewed, { taken: true, relayed: true, echoed: true });
  t.not(renewed.before, renewed.after, 'the path has changed');
  await page.context().close();
});

async function passes(t: Test, page: Page, suite: (typeof SUITES)[number]): Promise<void> {
  const outcomes = await page.evaluate(
    (name) => (window as unknown as PageWindow).ports.run(name),
    suite,
  );
  t.ok(outcomes.length >= ASSERTIONS_MIN, `${outcomes.length} assertions`);
  t.same(
    outcomes.filter(({ ok }) => !ok),
    [],
  );
}

/** Runs in the worker. Closes open files before every fifth call. */
function closeFiles(): void {
  const files = (globalThis as unknown as { FileSystemSyncAccessHandle: { prototype: object } })
    .FileSystemSyncAccessHandle.prototype as Record<string, (...options: unknown[]) => unknown>;
  let calls = 0;
  for (const name of ['read', 'write', 'getSize', 'flush']) {
    const real = files[name];
    files[name] = function (...options) {
      if (++calls % 5 === 0) this['close']?.();
      return real?.apply(this, options);
    };
  }
}

/** Creates the desktop's side of a connection, and exchanges signals with the page. */
async function desktopSide(page: Page, browserBegins: boolean, paths?: IcePaths) {
  const peers = nativePeers();
  const side = new Side(peers, true, {}, paths);
  const said: { byBrowser: string[]; byDesktop: string[] } = { byBrowser: [], byDesktop: [] };
  let last: Promise<unknown> = Promise.resolve();
  side.sendSignal = (signal) => {
    said.byDesktop.push(textOf(signal));
    last = last.then(() => page.evaluate(takeInPage, signal));
  };
  await page.exposeFunction('say', (signal: SideSignal) => {
    said.byBrowser.push(textOf(signal));
    side.receiveSignal(signal);
  });
  await page.evaluate(
    ([begins, allowed]) => {
      const inside = window as unknown as PageWindow;
      inside.side = inside.ports.echo(begins, inside.say, allowed);
    },
    [browserBegins, paths] as const,
  );
  return {
    side,
    said,
    async close() {
      peers.close();
      await last;
      await page.context().close();
    },
  };
}

function textOf(signal: SideSignal): string {
  return signal.type === 'candidate' ? signal.candidate : signal.sdp;
}

async function isRelayedInPage(): Promise<boolean> {
  const { relayed } = await (window as unknown as PageWindow).side.connection.stats();
  return relayed === true;
}

function renewInPage(servers: readonly [TurnAccess, TurnAccess]) {
  return (window as unknown as PageWindow).ports.renew(...servers);
}

function takeInPage(signal: SideSignal): void {
  (window as unknown as PageWindow).side.receiveSignal(signal);
}

function pageSdp(): string | undefined {
  return (window as unknown as PageWindow).side.sdp;
}
