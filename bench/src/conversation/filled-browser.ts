// Gives a browser a pool of several people with a long conversation.
import { writtenConversation } from '@rockpool/client-core/testing';
import { Person, type RunningCluster } from '@rockpool/e2e';
import type { MeasuredBrowser } from '../transfer/measured-browser.ts';

export const NEWEST_TEXT = 'the newest message';
const OTHER_PEOPLE = 3;
const ROWS_PER_BATCH = 10_000;

/** No page is open afterwards. */
export async function fillBrowser(
  { context }: MeasuredBrowser,
  cluster: RunningCluster,
  messages: number,
): Promise<void> {
  const person = await Person.in(context, 'bench');
  await person.createAccount(await cluster.firstAdminLink());
  await person.createPool('A long year');
  const browser = context.browser();
  for (let at = 0; at < OTHER_PEOPLE && browser !== null; at++) {
    const other = await Person.arrive(browser, `other ${at}`);
    await other.joinAsNewcomer(await person.invite());
    await other.say(`hello ${at}`);
    await person.reads(`hello ${at}`);
    await other.page.context().close();
  }
  await person.say(NEWEST_TEXT);
  await person.reads(NEWEST_TEXT);
  const { page } = person;
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  const [poolId = ''] = /[0-9a-f]{64}/.exec(page.url()) ?? [];
  // A document of the same origin in which no engine runs.
  await page.goto(`${cluster.origin}/icon.svg`);
  const models = (await page.evaluate(firstRecords, poolId)).map((row) => Uint8Array.from(row));
  await writeRows(page, writtenConversation(models, messages));
  await page.close();
}

/** Writes into the store of the page's origin. */
export async function writeRows(
  page: Person['page'],
  written: Iterable<readonly [string, Uint8Array | undefined]>,
): Promise<void> {
  const rows = Iterator.from(written).map(([key, value = []]) => {
    return [key, Buffer.from(value).toString('base64')];
  });
  const batch: string[][] = [];
  const write = () => page.evaluate(putRows, JSON.stringify(batch.splice(0)));
  for (const row of rows) if (batch.push(row) === ROWS_PER_BATCH) await write();
  await write();
}

/** Runs in the page. Resolves to the first row of each log. */
async function firstRecords(poolId: string): Promise<number[][]> {
  const opening = indexedDB.open('rockpool');
  await new Promise((resolve) => opening.addEventListener('success', resolve));
  const store = opening.result.transaction('rows').objectStore('rows');
  const range = IDBKeyRange.bound(`record/${poolId}/`, `record/${poolId}/~`);
  const [keys, rows] = [store.getAllKeys(range), store.getAll(range)];
  await new Promise((resolve) => rows.addEventListener('success', resolve));
  opening.result.close();
  return rows.result.filter((_, at) => /\/0+$/.test(`${keys.result[at]}`)).map((row) => [...row]);
}

/** Runs in the page. */
async function putRows(json: string): Promise<void> {
  const opening = indexedDB.open('rockpool');
  await new Promise((resolve) => opening.addEventListener('success', resolve));
  const transaction = opening.result.transaction('rows', 'readwrite');
  for (const [key, value] of JSON.parse(json) as [string, string][])
    transaction.objectStore('rows').put(Uint8Array.fromBase64(value), key);
  await new Promise((resolve, reject) => {
    transaction.oncomplete = resolve;
    transaction.onabort = () => reject(transaction.error);
  });
  opening.result.close();
}
