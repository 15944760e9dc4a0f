// The size of the first page for a new person, including scripts and styles.
import { rm } from 'node:fs/promises';
import t from 'tap';
import { accessibilityFaults } from '../kit/accessibility.ts';
import { openBrowser } from '../kit/browser.ts';
import { RunningCluster } from '../kit/cluster.ts';
import { Person } from '../kit/person.ts';

const FIRST_LOAD_BYTES_MAX = 160_000;
const LATER_PARTS = ['later-actions', 'paper-keys', 'zip-file'];

const cluster = await RunningCluster.start({ nodes: 1 });
const browser = await openBrowser();
t.teardown(async () => {
  await browser.close();
  await cluster.discard();
});

t.test(`the first load takes at most ${FIRST_LOAD_BYTES_MAX} bytes`, async (t) => {
  const ada = await Person.arrive(browser, 'Ada');
  await ada.open(await cluster.firstAdminLink());
  await ada.button('Create account').waitFor();
  const loaded = await ada.page.evaluate(() =>
    (['navigation', 'resource'] as const)
      .flatMap((type) => performance.getEntriesByType(type) as PerformanceResourceTiming[])
      .map(({ name, transferSize }) => ({ name: new URL(name).pathname, transferSize })),
  );
  const bytes = loaded.reduce((sum, { transferSize }) => sum + transferSize, 0);
  t.ok(loaded.some(({ name }) => name.endsWith('.js')));
  t.ok(bytes <= FIRST_LOAD_BYTES_MAX, `${bytes} bytes: ${JSON.stringify(loaded)}`);
  t.comment(`${bytes} bytes`);
});

t.test('a page that has been open for a moment exports without servers', async (t) => {
  const ada = await Person.arrive(browser, 'Ada');
  await ada.createAccount(await cluster.firstAdminLink());
  await ada.createPool('Harbour');
  await ada.page.waitForFunction((parts) => {
    const loaded = performance.getEntriesByType('resource').map(({ name }) => name);
    return parts.every((part) => loaded.some((name) => name.includes(`/${part}-`)));
  }, LATER_PARTS);
  await cluster.stop();
  await ada.hearsOfServers(/No server answers/);
  await ada.press('Your devices and account');
  await ada.press('Export or import everything');
  const download = ada.page.waitForEvent('download');
  await ada.page.getByRole('button', { name: /^Export \(about/ }).click();
  t.match((await download).suggestedFilename(), /^rockpool-.*\.zip$/);
  await ada.page.getByText('Everything is saved.').waitFor();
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
  await ada.press('Your devices and account');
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
