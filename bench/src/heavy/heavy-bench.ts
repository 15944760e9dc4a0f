// Measures what many pools and a long history cost a page that shows only one pool, beside a person with five small pools,
// and beside the floor.

import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nativePeers } from '@rockpool/desktop/testing';
import { NEWEST_TEXT, writeRows } from '../conversation/filled-browser.ts';
import { type Bench, type Contestant, HEAVY_DEFAULTS, type PersonSize } from '../harness/bench.ts';
import { missingBrowser, openMeasuredBrowser } from '../transfer/measured-browser.ts';
import { floor } from './floor.ts';
import { backUpAll, LAST_TEXT, liveYear, uploadNews } from './lived-year.ts';
import { measureNotified, measureOpening, openTab } from './opening.ts';
import { measureRestoring } from './restoring.ts';

const SMALL = { pools: 5, chats: 0, messages: 300 };

const running = new AsyncDisposableStack();

export const heavyBench: Bench = {
  name: 'heavy',
  summary:
    'opens the page of a person with 50 pools and chats, beside a small one and an empty page',
  missingRequirement: missingBrowser,
  async contestants({ size, profiles } = { size: HEAVY_DEFAULTS }) {
    if (profiles !== undefined) await mkdir(profiles, { recursive: true });
    const all = [
      person('ours', size, profiles),
      person('small', { ...size, ...SMALL }, profiles),
      floor(running),
    ];
    // If one fails, the others must not start anything after cleanUp().
    await Promise.allSettled(all);
    return Promise.all(all);
  },
  cleanUp: () => running.disposeAsync(),
  defaultRounds: 3,
  // A rest includes one renewal of the mailbox's `wait`.
  defaultSeconds: 25,
  ratios: [
    { key: 'readableToFloor', figure: 'readableCpuMs', peer: 'floor' },
    { key: 'usableToFloor', figure: 'usableCpuMs', peer: 'floor' },
    { key: 'notifiedReadableToFloor', figure: 'notifiedReadableCpuMs', peer: 'floor' },
    { key: 'notifiedUsableToFloor', figure: 'notifiedUsableCpuMs', peer: 'floor' },
    { key: 'keyToFloor', figure: 'keyCpuMs', peer: 'floor' },
    { key: 'idleToFloor', figure: 'aloneIdleCpuPercent', peer: 'floor' },
    { key: 'open', figure: 'openMs', peer: 'small' },
    { key: 'idleCpu', figure: 'idleCpuPercent', peer: 'small' },
    { key: 'memory', figure: 'memoryMiB', peer: 'small' },
  ],
};

async function person(key: string, size: PersonSize, profiles?: string): Promise<Contestant> {
  const tell = (words: string) =>
    process.stderr.write(`${process.uptime().toFixed(0)} s  ${key}: ${words}\n`);
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-bench-'));
  running.defer(() => rm(directory, { recursive: true, force: true, maxRetries: 5 }));
  const peers = running.adopt(nativePeers(), (it) => it.close());
  const { origin, first, second, lastPool, passkey } = await liveYear(
    running,
    directory,
    size,
    tell,
  );
  tell(`the store has ${first.store.rows.size} rows`);
  second.start({ peers });
  const profile = join(directory, 'profile');
  await mkdir(profile);
  await moveIntoBrowser(profile, origin, first);
  // Another browser opens the profile, so that the memory which the move took is not counted.
  const browser = running.adopt(await openMeasuredBrowser([], profile), (it) => it.close());
  tell('the page opens for the first time');
  const [lastHash, newest] = [`#/pools/${lastPool}`, { readable: NEWEST_TEXT }];
  const { page } = await openTab(browser, `${origin}/${lastHash}`, newest);
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  await page.close();
  // Chromium keeps compiled code only after it has run a script more than once.
  await (await openTab(browser, origin, newest)).page.close();
  if (profiles !== undefined)
    await (
      await openTab(browser, origin, newest, join(profiles, `${key}.cpuprofile`))
    ).page.close();
  let round = 0;
  let backedUp: Promise<void> | undefined;
  return {
    key,
    description: `${size.pools} pools, ${size.chats} chats and ${size.messages} messages, in Chromium`,
    async measure(seconds) {
      const { figures, requests } = await measureOpening(browser, origin, seconds);
      tell(
        `requests: ${Object.entries(requests)
          .map((it) => it.join(' '))
          .join(', ')}`,
      );
      const news = `${LAST_TEXT} (${++round})`;
      const address = `${origin}/${await uploadNews(second, lastPool, news)}`;
      const place = { address, lastHash, readable: LAST_TEXT, news };
      const notified = await measureNotified(browser, place, seconds);
      second.start({ peers });
      return { ...figures, ...notified };
    },
    async measureLast() {
      backedUp ??= backUpAll(second);
      await backedUp;
      const shown = { count: size.pools + size.chats, newest: [NEWEST_TEXT, LAST_TEXT] };
      const path = profiles && join(profiles, `${key}-restore.cpuprofile`);
      return measureRestoring({ origin, directory, passkey, ...shown }, path);
    },
  };
}

async function moveIntoBrowser(
  profile: string,
  origin: string,
  { store, pairs }: Awaited<ReturnType<typeof liveYear>>['first'],
): Promise<void> {
  await using moving = new AsyncDisposableStack();
  const { context } = moving.adopt(await openMeasuredBrowser([], profile), (it) => it.close());
  const page = await context.newPage();
  // The page makes its database. The icon is a document of the same origin in which no engine runs.
  await page.goto(origin);
  await page.getByRole('button', { name: 'Sign in with a passkey' }).waitFor();
  await page.goto(`${origin}/icon.svg`);
  await writeRows(page, await store.list(''));
  for (const [name, pair] of pairs) {
    const exported = async (key: CryptoKey) => {
      const { algorithm, usages } = key;
      return { jwk: await crypto.subtle.exportKey('jwk', key), algorithm, usages };
    };
    const keys = await Promise.all([pair.privateKey, pair.publicKey].map(exported));
    await page.evaluate(putKeys, { name, keys });
  }
}

interface ExportedPair {
  readonly name: string;
  readonly keys: { jwk: JsonWebKey; algorithm: KeyAlgorithm; usages: KeyUsage[] }[];
}

/** Runs in the page. */
async function putKeys({ name, keys }: ExportedPair): Promise<void> {
  const [privateKey, publicKey] = await Promise.all(
    keys.map(({ jwk, algorithm, usages }) =>
      crypto.subtle.importKey('jwk', jwk, algorithm, jwk.d === undefined, usages),
    ),
  );
  const request = indexedDB.open('rockpool');
  await new Promise((resolve) => request.addEventListener('success', resolve));
  const transaction = request.result.transaction('keys', 'readwrite');
  transaction.objectStore('keys').put({ privateKey, publicKey }, name);
  await new Promise((resolve, reject) => {
    transaction.oncomplete = resolve;
    transaction.onabort = () => reject(transaction.error);
  });
  request.result.close();
}
