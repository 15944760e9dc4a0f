// Tests WebKit, the engine of Safari: the whole page at a phone's size, with stand-ins for passkeys, WebRTC and stored files, and an
// agent's window. Chromium imitates the oldest browsers that work, an older one, and one that cannot write files.
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TestNode } from '@rockpool/desktop/testing';
import { buildWebClient } from '@rockpool/server';
import { build, loadConfigFromFile } from 'vite';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { PHONE } from '../kit/browser/touch-checks.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { smallPicture } from '../kit/files/picture.ts';
import { findHorizontalScrolling } from '../kit/gallery/gallery.ts';
import { type ClusterTest, journey, requires, runOnServers, tags } from '../kit/journey.ts';
import { messageSays } from '../kit/messages/message-actions.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { expect } from '../kit/waiting.ts';
import { StandIns, withStandIns } from '../kit/webkit/stand-ins.ts';
import { ENTER_KEY, WebKit } from '../kit/webkit/webkit.ts';

const WEB_CLIENT = join(import.meta.dirname, '..', '..', 'clients', 'web');
const POOL = 'Tide tables';
/** The browser's toolbar needs 447 pixels, which is about as wide as the largest iPhone. */
const PHONE_PIXELS_MAX = 450;
const FIELD = "//textarea[@aria-label='Message']";
const FILE_FIELD = "//*[contains(@class, 'composer')]//input[@type='file']";

/** What came to JavaScript after the oldest browsers. Libraries are not type-checked, and could use it. */
const NEWER = [
  ...['Iterator', 'Float16Array', 'Promise.try', 'RegExp.escape', 'Error.isError', 'URL.parse'],
  ...['Array.fromAsync', 'Math.sumPrecise', 'Uint8Array.fromBase64', 'Uint8Array.fromHex'],
  ...['toBase64', 'toHex'].map((name) => `Uint8Array.prototype.${name}`),
  ...['union', 'intersection', 'difference'].map((name) => `Set.prototype.${name}`),
  ...['getOrInsert', 'getOrInsertComputed'].map((name) => `Map.prototype.${name}`),
];

type Test = ClusterTest<Awaited<ReturnType<typeof startNode>>>;

interface Scene {
  readonly test: Test;
  readonly ada: Person;
  readonly webkit: WebKit;
  shoot(name: string): Promise<void>;
}

requires(() => WebKit.missingRequirement());

journey(
  'somebody joins, writes and sees photos in WebKit; a browser that is too old is told so',
  tags({ tier: 'nightly' }),
  async () => runOnServers(await startNode(), run),
);

/** One node that serves a build with the stand-ins. */
async function startNode() {
  const directory = await mkdtemp(join(tmpdir(), 'rockpool-webkit-'));
  const outDir = join(directory, 'web');
  const loaded = await loadConfigFromFile(
    { command: 'build', mode: 'production' },
    undefined,
    WEB_CLIENT,
  );
  const { plugins = [], ...config } = loaded?.config ?? {};
  // Compressing would take most of the time.
  const kept = plugins.filter((it) => Reflect.get(it || {}, 'name') !== 'rockpool-precompress');
  await build({
    ...{ ...config, root: WEB_CLIENT, configFile: false, logLevel: 'error' },
    plugins: [...kept, withStandIns()],
    build: { ...config.build, outDir, sourcemap: false, reportCompressedSize: false },
  });
  const node = await TestNode.start(directory, { ROCKPOOL_WEB_DIR: outDir });
  const discard = () => node.stop().then(() => rm(directory, { recursive: true, force: true }));
  return { node, directory, trustedKeys: [], lastWords: async () => '', discard };
}

async function run(test: Test): Promise<void> {
  const { node } = test.cluster;
  const ada = await test.person('ada');
  await ada.page.addInitScript(NEWER.map((name) => `delete globalThis.${name};`).join(''));
  const webkit = await test.step('WebKit opens', () => WebKit.open());
  const standIns = new StandIns(webkit, node.origin);
  const { name, complaints } = webkit;
  const screenshot = (path: string) => webkit.screenshot(path);
  const close = () => standIns.stop().finally(() => webkit.close());
  test.addParticipant({ name, complaints, screenshot, close });
  const shoot = async (shot: string) => {
    await keepShot({ screenshot }, `webkit-${shot}`);
  };
  const scene = { test, ada, webkit, shoot };
  await test.step('somebody joins in WebKit, by an invite from Chromium', async () => {
    await ada.createAccount(await node.firstAdminLink(), 'Ada');
    await ada.createPool(POOL);
    await webkit.visit(await ada.invite());
    await webkit.type("//input[@id = //label[.='Your name']/@for]", 'Ben');
    await webkit.press('Join with a new account');
    await webkit.sees(FIELD);
    const width = await webkit.evaluate(() => innerWidth);
    assert.ok(width <= PHONE_PIXELS_MAX, `the window is ${width} pixels wide`);
  });
  await converse(scene);
  await test.step('keys and history outlast a reload', async () => {
    await webkit.reload();
    standIns.closeConnections();
    await webkit.reads('low water at six');
    await webkit.type(FIELD, `back again${ENTER_KEY}`);
    await ada.reads('back again');
  });
  await exchangePhotos(scene, test.cluster.directory, ['gull.png', 'tern.png']);
  await cannotStoreFiles(scene);
  await useWindow(scene);
  await isTooOld(test);
  assert.deepEqual([...ada.complaints, ...complaints], []);
}

async function converse({ test, ada, webkit, shoot }: Scene): Promise<void> {
  await test.step('messages and typing travel both ways', async () => {
    await ada.messageField.fill('low water at six');
    await webkit.sees("//*[@class='typing'][contains(., 'Ada')]");
    await ada.press('Send');
    await webkit.reads('low water at six');
    await webkit.type(FIELD, `I bring the bucket${ENTER_KEY}`);
    await ada.reads('I bring the bucket');
  });
  await test.step('WebKit replies, selects and forwards', async () => {
    const act = async (action: string) => {
      const row = "//article[.//*[@class='entry-text'][contains(., 'low water')]]";
      await webkit.type(`${row}//button[@aria-label='Message actions']`, ENTER_KEY);
      await webkit.press(action, '//dialog');
    };
    await act('Reply');
    await webkit.type(FIELD, `that is early${ENTER_KEY}`);
    await messageSays(ada, 'that is early', 'low water at six');
    await act('Select');
    await webkit.click("//input[@aria-label='Ben: I bring the bucket']");
    await shoot('selected');
    await webkit.press('Forward', "//*[@class='selection-bar']");
    await webkit.click("//dialog//label[contains(., 'My devices')]");
    await webkit.press('Forward', '//dialog');
    await webkit.sees("//*[@class='pool-rail-newest'][contains(., 'I bring the bucket')]");
    assert.deepEqual(await webkit.evaluate(findHorizontalScrolling), []);
  });
}

async function cannotStoreFiles({ test, ada }: Scene): Promise<void> {
  await test.step('a browser that cannot write files is told so', async () => {
    // The worker's access handles fail as those of WebKitGTK do. A service worker would bring the unchanged script.
    const cam = await test.person('cam', { serviceWorkers: 'block' });
    const refusal = `FileSystemSyncAccessHandle.prototype.write = () => {
      throw new DOMException('Cannot write to file', 'NotSupportedError');
    };`;
    await cam.page.context().route('**/blob-worker-*.js', async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, body: refusal + (await response.text()) });
    });
    await cam.joinAsNewcomer(await ada.invite(), 'Cam');
    await ada.drop('tides.txt', 'text/plain', Buffer.from('high water at noon'));
    await cam.page.getByText('Stopped: this browser cannot store files').waitFor();
    await cam.drop('list.txt', 'text/plain', Buffer.from('boots'));
    await cam.page.getByText('This browser cannot store files.').first().waitFor();
    await cam.leave();
  });
}

async function useWindow(scene: Scene): Promise<void> {
  const { test, ada, webkit } = scene;
  // An agent shows the clone's own build, which the node above does not make.
  await buildWebClient(join(WEB_CLIENT, '..', '..'), () => {});
  const desk = await AgentDevice.create();
  const close = () => desk.leave();
  test.defer(close);
  await test.step('WebKit shows the window of an agent', async () => {
    await desk.joinAccount(ada, 2);
    const { out, code, errors } = await desk.agent.run(['open', '--print']);
    assert.equal(code, 0, errors);
    await webkit.visit(out.trim());
    await webkit.reads('back again');
  });
  await exchangePhotos(scene, desk.directory, ['seal.png', 'crab.png']);
}

async function exchangePhotos(
  { test, ada, webkit, shoot }: Scene,
  directory: string,
  [received, sent]: readonly [string, string],
): Promise<void> {
  await test.step(`WebKit shows ${received} and sends ${sent}`, async () => {
    const named = (name: string) => Buffer.concat([smallPicture(), Buffer.from(name)]);
    await ada.drop(received, 'image/png', named(received));
    const widthOf = (name: string) =>
      document.querySelector<HTMLImageElement>(`.entry img[alt="${name}"]`)?.naturalWidth;
    await expect.poll(() => webkit.evaluate(widthOf, received)).toBeTruthy();
    await writeFile(join(directory, sent), named(sent));
    await webkit.type(FILE_FIELD, join(directory, sent));
    await webkit.press('Send');
    await ada.previews(sent);
    await shoot(sent.replace('.png', ''));
  });
}

async function isTooOld(test: Test): Promise<void> {
  await test.step('a browser that is too old gets a plain page in its language', async () => {
    const old = await test.person('old', { ...PHONE, locale: 'de-DE' });
    await old.page.addInitScript('delete Promise.withResolvers; delete Map.groupBy;');
    await old.open(test.cluster.node.origin);
    await old.page.getByRole('heading', { name: 'Dieser Browser ist zu alt' }).waitFor();
    await old.page.getByRole('listitem').getByText('Safari 17.4').waitFor();
    assert.deepEqual(await accessibilityFaults(old.page), []);
    assert.deepEqual(old.complaints, []);
    await keepShot(old, 'webkit-too-old');
  });
}
