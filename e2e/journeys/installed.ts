import assert from 'node:assert/strict';
import { cp, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { encodeCbor, WIRE_VERSION } from '@rockpool/protocol';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { openProfile } from '../kit/browser/browser.ts';
import {
  anotherTab,
  hasDraft,
  isKeptOffline,
  openWithApp,
  shareFromAnotherApp,
  showsPool,
} from '../kit/browser/web-app.ts';
import { afterWorkerUpdate } from '../kit/browser/worker-update.ts';
import { type ClusterTest, journey, runOnServers, tags } from '../kit/journey.ts';
import { Person } from '../kit/person.ts';
import { canary } from '../kit/privacy/canary.ts';
import { MixedCluster, NODES } from '../kit/versions/mixed-cluster.ts';
import { Program } from '../kit/versions/program.ts';
import { expect } from '../kit/waiting.ts';

type Test = ClusterTest<MixedCluster>;

const IPHONE = { viewport: { width: 390, height: 760 }, isMobile: true, hasTouch: true };
const LATER_HELLO = Buffer.from(encodeCbor({ type: 'hello', version: WIRE_VERSION + 1 }));

const scriptOf = ({ page }: Person) => page.locator('script').first().getAttribute('src');

journey(
  'the page as an app: installation, sharing, an update while writing, a start offline',
  tags({ tier: 'ci', features: ['install'] }),
  async ({ directory, running }) => {
    const program = await Program.current();
    // Private windows install nothing.
    const profile = await openProfile(join(directory, 'profile'));
    running.defer(() => profile.close());
    const steps = async (test: Test) => {
      const ada = await Person.in(profile, 'ada');
      await installation(test, ada);
      await onIphone(test, ada, directory);
      await update(test, ada, program, directory);
      await refusal(test, ada, program, directory);
      await offline(test, ada, directory);
    };
    // The app must get everything from a member or an export. The journey restore gets it from the servers.
    await runOnServers(await MixedCluster.start(program, { hasMailbox: false }), steps);
  },
);

async function installation(test: Test, ada: Person): Promise<void> {
  await test.step('Chromium finds the page installable, and its shortcuts work', async () => {
    await ada.createAccount(await test.cluster.firstAdminLink());
    await ada.createPool('Harbour');
    await ada.say('low water at six');
    await isKeptOffline(ada);
    const devTools = await ada.page.context().newCDPSession(ada.page);
    assert.deepEqual(await devTools.send('Page.getInstallabilityErrors'), {
      installabilityErrors: [],
    });
    const { errors, data = '' } = await devTools.send('Page.getAppManifest');
    assert.deepEqual(errors, []);
    for (const { name, url } of JSON.parse(data).shortcuts) {
      await ada.open(test.cluster.origin + url);
      await ada.page.getByRole('heading', { name, exact: true }).first().waitFor();
    }
    await ada.open(`${test.cluster.origin}/#/pools`);
    await ada.page.getByRole('button', { name: /Harbour/ }).click();
  });
}

/** An iPhone gives the installed app a storage of its own, as a second profile has. */
async function onIphone(test: Test, ada: Person, directory: string): Promise<void> {
  const zip = join(directory, 'export.zip');
  const safari = await test.person('safari', IPHONE);
  const apps = [await test.person('app', IPHONE), await test.person('app alone', IPHONE)] as const;
  const hasEverything = async (app: Person) => {
    await showsPool(app, 'Harbour');
    await Promise.all([app.reads('low water at six'), app.reads('written in Safari')]);
    await app.page.getByText('Benedict').filter({ visible: true }).first().waitFor();
  };
  await test.step('somebody joins in Safari, and is told how to install', async () => {
    await safari.page.addInitScript(() => {
      Object.defineProperty(navigator, 'vendor', { value: 'Apple Computer, Inc.' });
    });
    await safari.joinAsNewcomer(await ada.invite());
    await safari.reads('low water at six');
    await safari.say('written in Safari');
    await safari.press('All pools');
    await safari.rename('Benedict');
    await Promise.all([
      ada.reads('written in Safari'),
      ada.page
        .getByText(/now called Benedict/)
        .first()
        .waitFor(),
    ]);
    await safari.openSetting('Install the app');
    await safari.page.getByText('Add to Home Screen').waitFor();
    assert.deepEqual(await accessibilityFaults(safari.page), []);
    await safari.press('Export everything');
    const download = safari.page.waitForEvent('download');
    await safari.page.getByRole('button', { name: /^Export \(about/ }).click();
    await (await download).saveAs(zip);
    for (const app of apps) await safari.passkeys.copyTo(app.passkeys);
    await safari.leave();
  });
  await test.step('the app has the same names and messages from a member', async () => {
    await apps[0].signIn(test.cluster.origin);
    await hasEverything(apps[0]);
    await apps[0].leave();
  });
  await test.step('with nobody online, it has them from the export', async () => {
    const [, app] = apps;
    await ada.open('about:blank');
    await app.signIn(test.cluster.origin);
    await app.press('Import an export');
    await app.page.getByLabel('Import a ZIP file').setInputFiles(zip);
    await app.page.getByText(/^Imported /).waitFor();
    await app.press('Close');
    await hasEverything(app);
    await app.leave();
    await ada.open(test.cluster.origin);
  });
}

async function update(test: Test, ada: Person, program: Program, directory: string) {
  await test.step('an upgrade does not interrupt writing, and a reload brings it', async () => {
    await ada.messageField.fill('still writing');
    const before = await scriptOf(ada);
    const webDirectory = await nextBuild(program.webDirectory, join(directory, 'next'));
    await Promise.all(
      NODES.map((node) => test.cluster.run(node, { rockpool: program.rockpool, webDirectory })),
    );
    const offer = ada.page.getByText('A new version of Rockpool is ready');
    await afterWorkerUpdate(ada.page, () => offer.isVisible());
    await ada.page.keyboard.type(' on');
    await hasDraft(ada, 'still writing on');
    assert.equal((await fetch(test.cluster.origin + before)).status, 200, 'nodes keep old scripts');
    const newer = await anotherTab(ada, test.cluster.origin);
    await newer.reads('low water at six');
    await expect.poll(() => scriptOf(newer)).not.toBe(before);
    await ada.press('Send');
    await newer.reads('still writing on');
    await ada.messageField.fill('a draft');
    await ada.press('Reload now');
    await ada.page.locator(`script[src="${await scriptOf(newer)}"]`).waitFor({ state: 'attached' });
    await hasDraft(ada, 'a draft');
    await newer.page.close();
  });
}

async function refusal(test: Test, ada: Person, program: Program, directory: string) {
  await test.step('a refused page says so, updates itself, and keeps what is unsent', async () => {
    const before = await scriptOf(ada);
    const visitor = await test.person('visitor');
    // Only the present build meets nodes of a later version.
    for (const person of [ada, visitor]) {
      // The route must not ask the page for its build, because the page may close before it answers.
      let hasUpdated = false;
      person.page.on('request', (request) => {
        hasUpdated ||= request.resourceType() === 'script' && request.url().includes('next-next-');
      });
      await person.page.routeWebSocket(/\/ws\b/, (socket) => {
        const isOld = !hasUpdated;
        socket.connectToServer().onMessage((bytes) => socket.send(isOld ? LATER_HELLO : bytes));
      });
    }
    await visitor.open(test.cluster.origin);
    await visitor.page.getByText('too old for your servers').waitFor();
    await ada.reload();
    await ada.page.getByRole('alert').getByText('too old for your servers').waitFor();
    assert.deepEqual(await accessibilityFaults(ada.page), []);
    await ada.say('sent while refused');
    await ada.messageField.fill('typed while refused');
    // An open dialog holds the reload back.
    await ada.openSetting('Install the app');
    const webDirectory = await nextBuild(join(directory, 'next'), join(directory, 'last'));
    await Promise.all(
      NODES.map((node) => test.cluster.run(node, { rockpool: program.rockpool, webDirectory })),
    );
    await afterWorkerUpdate(ada.page, () => ada.page.getByText('Reload now').isVisible());
    assert.equal(await scriptOf(ada), before);
    await ada.page.keyboard.press('Escape');
    await ada.page.locator(`script[src*="next-next-"]`).first().waitFor({ state: 'attached' });
    await hasDraft(ada, 'typed while refused');
    await ada.reads('sent while refused');
    await ada.messageField.fill('');
    // A signed-out page has no service worker.
    await visitor.page.locator(`script[src*="next-next-"]`).first().waitFor({ state: 'attached' });
    await visitor.leave();
  });
}

async function offline(test: Test, ada: Person, directory: string): Promise<void> {
  const { origin } = test.cluster;
  const shared = {
    title: canary('title'),
    url: 'https://example.org/',
    path: join(directory, 'tides.txt'),
  };
  await test.step('without servers, the page opens with its history and takes messages', async () => {
    await test.cluster.discard();
    await ada.open('about:blank');
    await ada.open(origin);
    await ada.reads('low water at six');
    await ada.hearsOfServers(/No server answers/);
    await ada.say('written offline');
    await ada.reads('written offline');
  });
  await test.step('another app shares a link and a file, and a file is opened with the app', async () => {
    await writeFile(shared.path, 'high water at noon');
    await shareFromAnotherApp(ada.page, origin, shared);
    await ada.page.getByText('tides.txt · 18 B').waitFor();
    assert.deepEqual(await accessibilityFaults(ada.page), []);
    await ada.list('Pools to share in').getByRole('button', { name: 'Harbour' }).click();
    await hasDraft(ada, `${shared.title}\n${shared.url}`);
    await ada.press('Send');
    await ada.button('Save tides.txt').waitFor();
    await openWithApp(ada.page, origin, 'map.pdf');
    await ada.list('Pools to share in').getByRole('button', { name: 'My devices' }).click();
    await showsPool(ada, 'My devices');
    await ada.button('Remove map.pdf').waitFor();
  });
}

/** A copy of a build in which every asset and the service worker's cache have another name. */
async function nextBuild(built: string, copy: string): Promise<string> {
  await cp(built, copy, { recursive: true, filter: (path) => !/\.(br|gz|map)$/.test(path) });
  const assets = await readdir(join(copy, 'assets'));
  for (const name of ['index.html', 'sw.js', ...assets.map((asset) => `assets/${asset}`)]) {
    if (!/\.(css|html|js)$/.test(name)) continue;
    const text = await readFile(join(copy, name), 'utf8');
    const renamed = assets.reduce((sum, asset) => sum.replaceAll(asset, `next-${asset}`), text);
    await writeFile(join(copy, name), renamed.replace('rockpool-build-', 'rockpool-build-next'));
  }
  for (const asset of assets) {
    await rename(join(copy, 'assets', asset), join(copy, 'assets', `next-${asset}`));
  }
  return copy;
}
