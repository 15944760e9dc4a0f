// What a browser loads until it shows a pool, and what happens if it cannot load a part of the page.
import { readFile, rm } from 'node:fs/promises';
import t from 'tap';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { openBrowser } from '../kit/browser/browser.ts';
import { Person } from '../kit/person.ts';
import { RunningCluster } from '../kit/servers/cluster.ts';

const RECORDED_BYTES = 630_479;
const JUMP_PERCENT = 5;
/** The code of the export, in the engine and in the page. */
const EXPORT_PARTS = ['engine', 'devices-dialog', 'zip-file'];
const WITHOUT_WORKER = { serviceWorkers: 'block' } as const;

const cluster = await RunningCluster.start({ nodes: 1 });
const browser = await openBrowser();
t.teardown(async () => {
  await browser.close();
  await cluster.discard();
});

t.test('the bytes until a pool is on the screen have not jumped', async (t) => {
  const ada = await Person.arrive(browser, 'Ada', WITHOUT_WORKER);
  await ada.createAccount(await cluster.firstAdminLink());
  await ada.createPool('Harbour');
  await ada.say('Low tide is at noon');
  await ada.reads('Low tide is at noon');
  await ada.page.addInitScript(markFirstMessage);
  const devTools = await ada.page.context().newCDPSession(ada.page);
  await devTools.send('Network.enable');
  await devTools.send('Network.setCacheDisabled', { cacheDisabled: true });
  await ada.reload();
  await ada.reads('Low tide is at noon');
  // The screen waits neither for Inter nor for the sync runs with the mailbox, of which any number may have begun by
  // then.
  const loaded = (await ada.page.evaluate(loadedBeforeMark)).filter(
    ({ name }) => !name.endsWith('.woff2') && !name.startsWith('/mailbox/'),
  );
  const bytes = loaded.reduce((sum, { transferSize }) => sum + transferSize, 0);
  t.ok(loaded.some(({ name, transferSize }) => name.includes('/home-') && transferSize > 0));
  // The runner hides the standard output of a file that passes.
  process.stderr.write(`A pool is shown after ${bytes} bytes; ${RECORDED_BYTES} are recorded.\n`);
  t.ok(
    Math.abs(bytes / RECORDED_BYTES - 1) * 100 < JUMP_PERCENT,
    `the size is within ${JUMP_PERCENT} % of the recorded one`,
    { remedy: `If that is intended, set RECORDED_BYTES in this file to ${bytes}.`, loaded },
  );
});

t.test('parts that failed to load are tried again, and the report names them', async (t) => {
  await replaceCluster();
  const permissions = ['clipboard-read', 'clipboard-write'];
  const ada = await Person.arrive(browser, 'Ada', { ...WITHOUT_WORKER, permissions });
  for (const part of ['home', 'devices-dialog'])
    await ada.page.route(`**/${part}-*`, (route) => route.abort());
  await ada.open(await cluster.firstAdminLink());
  await ada.submitName();
  await ada.page.getByRole('heading', { name: 'This page is not complete' }).waitFor();
  t.same(await accessibilityFaults(ada.page), []);
  await ada.page.unroute('**/home-*');
  await ada.press('Try again');
  await ada.button('Create pool').waitFor();
  await ada.createPool('Harbour');

  await ada.openSetting('Account');
  await ada.page.getByText('This part of the page could not be loaded.').waitFor();
  // The page also loads its parts ahead, so the part must stay out of reach until the press. Such a request is held
  // and not aborted, because the press would share its failure.
  await ada.page.evaluate(() =>
    addEventListener('pointerdown', () => document.body.setAttribute('data-pressed', ''), true),
  );
  await ada.page.route('**/devices-dialog-*', async (route) => {
    await ada.page.locator('body[data-pressed]').waitFor({ state: 'attached' });
    await route.continue();
  });
  await ada.press('Try again');
  await ada.button('Close my account').waitFor();
  await ada.page.keyboard.press('Escape');
  await ada.openSetting('Connection check');
  await ada.press('Copy a report');
  await ada.page.getByText('Copied. It has the last errors').waitFor();
  const report = await ada.page.evaluate(() => navigator.clipboard.readText());
  t.match(report, /^Rockpool \d.*, Chrome on Linux\n/);
  t.match(report, /A part of the page was not loaded\. TypeError: .*devices-dialog/);
  t.notMatch(report, /Harbour|it does not answer/);
});

t.test('a page that has been open for a moment exports without servers', async (t) => {
  await replaceCluster();
  const ada = await Person.arrive(browser, 'Ada', WITHOUT_WORKER);
  await ada.createAccount(await cluster.firstAdminLink());
  await ada.createPool('Harbour');
  await ada.page.waitForFunction((parts) => {
    const loaded = performance.getEntriesByType('resource').map(({ name }) => name);
    return parts.every((part) => loaded.some((name) => name.includes(`/${part}-`)));
  }, EXPORT_PARTS);
  // The page has asked for the dialog by itself, but the shared parts that it imports may still be on their way.
  await ada.page.evaluate(async () => {
    for (const { name } of performance.getEntriesByType('resource'))
      if (/\/devices-dialog-.*\.js$/.test(name)) await import(name);
  });
  await cluster.stop();
  await ada.hearsOfServers(/No server answers/);
  await ada.openSetting('Account');
  await ada.press('Export or import everything');
  const download = ada.page.waitForEvent('download');
  await ada.page.getByRole('button', { name: /^Export \(about/ }).click();
  t.match((await download).suggestedFilename(), /^rockpool-.*\.zip$/);
  await ada.page.getByText('Everything is saved.').waitFor();
});

t.test('a first visit shows something while its scripts are on their way', async (t) => {
  const page = await browser.newPage();
  await page.route('**/*.js', (route) => route.abort());
  await replaceCluster();
  await page.goto(await cluster.firstAdminLink());
  const mark = await page.waitForFunction(() => {
    const { content, visibility } = getComputedStyle(document.querySelector('#root')!, '::before');
    return visibility === 'visible' && content;
  });
  t.equal(await mark.jsonValue(), '"Rockpool"');
  await page.close();
});

t.test('Settings leads to the licences of all libraries in the page', async (t) => {
  await replaceCluster();
  const ada = await Person.arrive(browser, 'Ada');
  await ada.createAccount(await cluster.firstAdminLink());
  await ada.openSetting();
  const opened = ada.page.context().waitForEvent('page');
  await ada.page.getByRole('link', { name: 'Open-source licences' }).click();
  const tab = await opened;
  await tab.waitForURL('**/licenses.txt');
  const text = (await tab.locator('pre').textContent())!;
  const manifest = new URL('../../clients/web/package.json', import.meta.url);
  const { dependencies } = JSON.parse(await readFile(manifest, 'utf8'));
  const missing = Object.entries(dependencies).filter(
    ([name, version]) => !name.startsWith('@rockpool/') && !text.includes(`${name} ${version} (`),
  );
  t.same(missing, []);
  // These come with another library, a worker, a font and a file of WebAssembly.
  for (const words of ['lib0 ', 'GNU LESSER GENERAL', 'SIL OPEN FONT LICENSE', 'de Louvain'])
    t.ok(text.includes(words), words);
});

t.test('a browser that knows a former cluster can start anew', async (t) => {
  await replaceCluster();
  const ada = await Person.arrive(browser, 'Ada');
  await ada.createAccount(await cluster.firstAdminLink());
  await ada.createPool('Old pool');
  await replaceCluster();
  const link = await cluster.firstAdminLink();
  await ada.open(link);
  await ada.page.getByText('Another Rockpool is at this address now').waitFor();
  t.equal(await ada.page.getByText('Old pool').first().isVisible(), true, 'it can still be read');
  await ada.button('Start anew').click();
  await ada.button('Delete and start anew').click();
  // Opening the link earlier would interrupt the deletion.
  await ada.button('Create account').waitFor();
  await ada.createAccount(link);
  await ada.createPool('New pool');
  t.equal(await ada.page.getByText('Old pool').count(), 0);
});

t.test('whoever closes their account reads what remains and how to begin anew', async (t) => {
  await replaceCluster();
  const ada = await Person.arrive(browser, 'Ada');
  await ada.createAccount(await cluster.firstAdminLink());
  await ada.openSetting('Account');
  await ada.press('Close my account');
  // The first button led to the question.
  await ada.page.getByText('You leave all pools').waitFor();
  await ada.press('Close my account');
  await ada.page.getByRole('heading', { name: 'Your account is closed' }).waitFor();
  await ada.page.getByText('ask a member of a pool for an invite link').waitFor();
  t.same(await accessibilityFaults(ada.page), []);
  await ada.press('Go to the first page');
  await ada.page.getByText('Welcome back').waitFor();
});

/** Another cluster without accounts is at the same address from then on. */
async function replaceCluster(): Promise<void> {
  await cluster.stop();
  await rm(cluster.dataDirectory, { recursive: true });
  await cluster.startAgain();
}

/** Runs in the page. Two seconds after its start it loads further code, which must not count just because a machine is slow. */
function markFirstMessage(): void {
  const shown = Promise.withResolvers<void>();
  const original = setTimeout;
  const held = (run: () => void, delayMs = 0) =>
    original(delayMs < 2_000 ? run : () => void shown.promise.then(run), delayMs);
  Object.assign(window, { setTimeout: held });
  const observer = new MutationObserver(() => {
    if (document.querySelector('.entry') === null) return;
    performance.mark('shown');
    shown.resolve();
    observer.disconnect();
  });
  observer.observe(document, { childList: true, subtree: true });
}

/** Runs in the page. */
function loadedBeforeMark() {
  const shownMs = performance.getEntriesByName('shown')[0]!.startTime;
  return (['navigation', 'resource'] as const)
    .flatMap((type) => performance.getEntriesByType(type) as PerformanceResourceTiming[])
    .filter(({ startTime }) => startTime < shownMs)
    .map(({ name, transferSize }) => ({ name: new URL(name).pathname, transferSize }));
}
