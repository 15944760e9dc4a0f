// The web client as an app: further tabs, the service worker, and the system's share sheet.
import type { Page } from 'playwright-core';
import { Person } from '../person.ts';

/** Opens another tab of the same browser, with the same passkeys. */
export async function anotherTab(person: Person, address: string): Promise<Person> {
  const tab = await Person.at(await person.page.context().newPage(), `${person.name}, another tab`);
  await person.passkeys.copyTo(tab.passkeys);
  await tab.open(address);
  return tab;
}

/** Waits until the page would open without a network. */
export async function isKeptOffline({ page }: Person): Promise<void> {
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
}

export async function showsPool({ page }: Person, name: string): Promise<void> {
  await page.getByRole('heading', { level: 1, name, exact: true }).waitFor();
}

export async function choosePool(person: Person, name: string): Promise<void> {
  await person.page.locator('.pool-rail').getByRole('button', { name }).first().click();
  await showsPool(person, name);
}

/** Waits for the text in the message field. */
export async function hasDraft({ page }: Person, text: string): Promise<void> {
  await page.waitForFunction((it) => document.querySelector('textarea')?.value === it, text);
}

/** Submits the form that the manifest describes, as a system does for its share sheet. */
export async function shareFromAnotherApp(
  page: Page,
  origin: string,
  shared: { readonly title: string; readonly url: string; readonly path: string },
): Promise<void> {
  const manifest = await page.evaluate(() =>
    fetch('/manifest.webmanifest').then((answer) => answer.json()),
  );
  const { action, method, enctype, params } = manifest.share_target;
  await page.goto('about:blank');
  await page.setContent(`<form action="${origin}${action}" method="${method}" enctype="${enctype}">
    <input name="${params.title}" value="${shared.title}"><input name="${params.url}" value="${shared.url}">
    <input name="${params.files[0].name}" type="file"><button>Share</button></form>`);
  await page.locator('[type=file]').setInputFiles(shared.path);
  await page.getByRole('button', { name: 'Share' }).click();
}

/** Imitates "Open with Rockpool" by faking `launchQueue`, because a headless browser cannot install the app. */
export async function openWithApp(page: Page, origin: string, fileName: string): Promise<void> {
  const manifest = await page.evaluate(() =>
    fetch('/manifest.webmanifest').then((answer) => answer.json()),
  );
  await page.addInitScript((name) => {
    const files = [{ getFile: async () => new File(['opened'], name) }];
    const setConsumer = (take: (launch: unknown) => void) => take({ files });
    Object.defineProperty(window, 'launchQueue', { value: { setConsumer } });
  }, fileName);
  await page.goto('about:blank');
  await page.goto(origin + manifest.file_handlers[0].action);
}
