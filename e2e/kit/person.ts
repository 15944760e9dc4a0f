// A person with a browser. The methods use the page as people do, and find controls by their accessible names. Each person
// has separate storage and passkeys.

import { hash } from 'node:crypto';
import { basename } from 'node:path';
import { friendlyName } from '@rockpool/protocol';
import { until } from '@rockpool/system/testing';
import type {
  Browser,
  BrowserContext,
  BrowserContextOptions,
  Locator,
  Page,
} from 'playwright-core';
import { VirtualAuthenticator } from './browser/authenticator.ts';
import { unfolded } from './browser/unfolded.ts';
import type { DesktopPrograms } from './desktop/desktop-programs.ts';
import { useFileInputs } from './files/save-dialog.ts';
import { Wire } from './privacy/wire.ts';

/** Long, because a busy machine can freeze and journeys do not measure speed. */
const ACTION_TIMEOUT_MS = 60_000;
const RARE_CHOICES = /^(Whisper|Hand over|Start a broadcast)/;

export class Person {
  readonly name: string;
  readonly page: Page;
  readonly passkeys: VirtualAuthenticator;
  /** Uncaught errors, and errors in the console. */
  readonly complaints: string[] = [];
  readonly wire: Wire;
  /** Set at an agent's window, where the agent asks for files and saves them. */
  readonly programs?: DesktopPrograms;
  readonly #context: BrowserContext;

  private constructor(name: string, page: Page, passkeys: VirtualAuthenticator) {
    this.name = name;
    this.page = page;
    this.passkeys = passkeys;
    this.wire = new Wire(page);
    this.#context = page.context();
    page.on('pageerror', (error) => this.complaints.push(error.message));
    page.on('console', (message) => {
      if (message.type() === 'error') this.complaints.push(message.text());
    });
  }

  /** Creates a person with a new browser profile. */
  static async arrive(
    browser: Browser,
    name: string,
    device: BrowserContextOptions = {},
  ): Promise<Person> {
    const context = await browser.newContext({ viewport: { width: 1100, height: 760 }, ...device });
    return Person.in(context, name);
  }

  /** Creates a person with a new page of an existing browser profile. */
  static async in(context: BrowserContext, name: string): Promise<Person> {
    // Tests cannot use the system's save dialog. Without showSaveFilePicker, the page starts a download.
    await context.addInitScript(() => Reflect.deleteProperty(window, 'showSaveFilePicker'));
    return Person.at(await context.newPage(), name);
  }

  /** Creates a person with an existing page. */
  static async at(page: Page, name: string): Promise<Person> {
    page.context().setDefaultTimeout(ACTION_TIMEOUT_MS);
    return new Person(name, page, await VirtualAuthenticator.attach(page));
  }

  async open(link: string): Promise<void> {
    await this.page.goto(link);
  }

  async reload(): Promise<void> {
    await this.page.reload();
  }

  async createAccount(link: string, name?: string): Promise<void> {
    await this.#signUp(link, name);
    // A narrow window shows either the list of pools with this button, or the form.
    const inside = this.button('New pool').or(this.poolNameField);
    await inside.filter({ visible: true }).first().waitFor();
  }

  async #signUp(link: string, name: string | undefined): Promise<void> {
    await this.open(link);
    await this.submitName(name);
  }

  /**
   * Fills in the open page for a new account. Where the name does not matter, a generated one is typed. It is the same in
   * each run, because a random one would now and then contain a word that a journey looks for, as "Camel" does "Cam".
   */
  async submitName(name = friendlyName(hash('sha256', this.name, 'buffer')).name): Promise<void> {
    const submit = this.button('Create account').or(this.button('Join with a new account'));
    await submit.or(this.button('Join in the app')).first().waitFor();
    if (!(await submit.isVisible())) await this.page.locator('.welcome-more > summary').click();
    const field = this.page.getByRole('textbox', { name: 'Your name' });
    if (await field.isVisible()) await field.fill(name);
    await submit.click();
  }

  /** Takes a choice of the "+" beside the message field. */
  async add(choice: string): Promise<void> {
    await this.#openAddMenu(choice);
    await this.press(choice);
  }

  async #openAddMenu(choice: string): Promise<void> {
    await this.press('Attach and more');
    if (!RARE_CHOICES.test(choice)) return;
    const more = this.page.getByRole('dialog').getByRole('button', { name: 'More', exact: true });
    await more.or(this.button(choice)).first().waitFor();
    if (await more.isVisible()) await more.click();
  }

  /** Takes a choice of the telephone in the header. */
  async call(choice = 'Start a call'): Promise<void> {
    await this.button('Call').click();
    await this.press(choice);
  }

  /** Signs in on another device with an existing passkey. */
  async signIn(origin: string): Promise<void> {
    await this.open(origin);
    await this.press('Sign in with a passkey');
    await this.messageField.waitFor();
  }

  /** Deletes the browser's data first. The same page keeps its authenticator. A copy of a passkey would lack its PRF. */
  async signInEmpty(origin: string): Promise<void> {
    await this.open('about:blank');
    const devTools = await this.#context.newCDPSession(this.page);
    await devTools.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' });
    await this.open(origin);
    await this.press('Sign in with a passkey');
  }

  async createPool(name: string, { declinesMailbox = false } = {}): Promise<void> {
    // An account without pools sees the form once it knows that it has none, which can be while the dialog is open.
    const isInDialog = !(await this.poolNameField.isVisible());
    if (isInDialog) await this.press('New pool');
    const form = isInDialog ? this.page.getByRole('dialog') : this.page;
    const field = form.getByRole('textbox', { name: 'Pool name' });
    await field.fill(name);
    if (declinesMailbox)
      await form.getByRole('combobox', { name: 'What the server keeps' }).selectOption('Nothing');
    await form.getByRole('button', { name: 'Create pool', exact: true }).click();
    await field.waitFor({ state: 'detached' });
    await this.leavesDialog();
    await this.messageField.waitFor();
  }

  async rename(name: string): Promise<void> {
    const own = this.page.getByRole('button', { name: 'Change name or picture' });
    await own.click();
    await this.page.getByRole('textbox', { name: 'Name', exact: true }).fill(name);
    await this.press('Save');
    await own.getByText(name, { exact: true }).waitFor();
    await this.leavesDialog();
  }

  /** Opens Settings, and there the row of this name, such as "Account". Closing its dialog returns to the pools. */
  async openSetting(row?: string): Promise<void> {
    await this.press('Settings');
    const settings = this.page.getByRole('dialog', { name: 'Settings', exact: true });
    await settings.waitFor();
    if (row !== undefined) await settings.getByRole('button', { name: row, exact: true }).click();
  }

  #invitingPageMs = 0;

  /** Creates an invite for the open pool and returns its link. */
  async invite(): Promise<string> {
    await this.press('Invite');
    const field = this.page.getByRole('textbox', { name: 'Invite link' });
    const notNew = this.page.getByText(/^(You made this link earlier|This link has been used or)/);
    await field.or(notNew).first().waitFor();
    // A page that has just loaded shows the link of an earlier one, which somebody may have used meanwhile.
    const pageMs = await this.page.evaluate(() => performance.timeOrigin);
    if (pageMs !== this.#invitingPageMs && (await notNew.isVisible())) {
      await this.press('Make another link');
      await notNew.waitFor({ state: 'detached' });
    }
    this.#invitingPageMs = pageMs;
    const link = await field.inputValue();
    await this.page.keyboard.press('Escape');
    await this.leavesDialog();
    return link;
  }

  /** The address follows a moment after a dialog has closed. A reload before that would open the dialog again. */
  async leavesDialog(): Promise<void> {
    await this.page.waitForFunction(() => !location.hash.includes('dialog='));
  }

  /** Joins by an invite link without an account: creates one, with one passkey prompt. */
  async joinAsNewcomer(link: string, name?: string): Promise<void> {
    await this.#signUp(link, name);
    await this.messageField.waitFor();
  }

  /** Joins by an invite link with the existing account: one click, no passkey prompt. */
  async joinAsMember(link: string): Promise<void> {
    await this.open(link);
    await this.press('Join pool');
    await this.button('Join pool').waitFor({ state: 'detached' });
  }

  async say(text: string): Promise<void> {
    await this.messageField.fill(text);
    await this.#send();
  }

  /** After a whisper, the page asks whether the message is meant for everybody. */
  async #send(): Promise<void> {
    await this.press('Send');
    const toAll = this.page.locator('dialog[open]').getByText('Send to everybody', { exact: true });
    if (await toAll.isVisible()) await toAll.click();
  }

  /** Waits until the conversation shows the text. */
  async reads(text: string): Promise<void> {
    await this.list('Messages').getByText(text, { exact: true }).first().waitFor();
  }

  /** A pool opens at its first unread message, and rows far from the visible ones are not on the page. */
  async goToEnd(): Promise<void> {
    await this.page.getByRole('region', { name: 'Conversation', exact: true }).press('End');
  }

  /** Waits until this number of members is online, including this person. */
  async seesOnline(count: number): Promise<void> {
    const members = this.list('Members').locator('> li');
    await members
      .filter({ hasText: 'Online' })
      .nth(count - 1)
      .waitFor();
  }

  /** Waits until this number of other devices is connected directly. */
  async isConnectedTo(count: number, timeoutMs = ACTION_TIMEOUT_MS): Promise<void> {
    const devices = this.list('Members').locator('[data-path=direct]', {
      hasNotText: 'this device',
    });
    await devices.nth(count - 1).waitFor({ state: 'attached', timeout: timeoutMs });
  }

  /** Sends files with the attach button. */
  async attach(...paths: string[]): Promise<void> {
    if (this.programs === undefined) {
      await useFileInputs(this.page);
      const chooser = this.page.waitForEvent('filechooser');
      await this.add('Attach files');
      await (await chooser).setFiles(paths);
    } else {
      await this.programs.choose(...paths);
      await this.add('Attach files');
      await this.button(`Remove ${basename(paths[0] ?? '')}`).waitFor();
    }
    await this.#send();
  }

  /** Attaches files and folders of this computer, as if they were dragged from its file manager. */
  async dropPaths(...files: string[]): Promise<void> {
    const { x = 0, y = 0 } = (await this.messageField.boundingBox()) ?? {};
    const devTools = await this.#context.newCDPSession(this.page);
    const data = { items: [], files, dragOperationsMask: 1 };
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const) {
      await devTools.send('Input.dispatchDragEvent', { type, x: x + 5, y: y + 5, data });
    }
    await devTools.detach();
  }

  /** Sends a file by drag and drop. */
  async drop(name: string, mediaType: string, content: Uint8Array): Promise<void> {
    const dropped = { name, mediaType, base64: Buffer.from(content).toString('base64') };
    await this.messageField.evaluate(dropFile, dropped);
    await this.button(`Remove ${name}`).waitFor();
    await this.#send();
  }

  /** Whether the browser would ask before it closes the page. */
  isClosingWarnedOf(): Promise<boolean> {
    const close = () => dispatchEvent(new Event('beforeunload', { cancelable: true }));
    return this.page.evaluate(close).then((mayClose) => !mayClose);
  }

  /** Waits until the conversation shows a picture, and its file is here. */
  async previews(fileName: string): Promise<void> {
    await this.showsPicture(fileName);
    const album = this.page.locator('.album').filter({ has: this.tile(fileName) });
    await album.locator('.arrival').waitFor({ state: 'detached' });
  }

  /** Waits until the conversation shows a picture, which may be only its preview. */
  async showsPicture(fileName: string): Promise<void> {
    const picture = this.list('Messages').getByRole('img', { name: fileName, exact: true });
    await picture.waitFor();
    const isDrawn = (image: HTMLElement | SVGElement) =>
      image instanceof HTMLImageElement && image.decode().then(() => image.naturalWidth > 0);
    // Decoding fails if the picture replaces its preview meanwhile.
    await until(`${fileName} has a visible preview`, () =>
      picture.evaluate(isDrawn).catch(() => false),
    );
  }

  /** Waits until a part of the file has arrived, and not all of it. Its sender needs `slowUploads`. */
  async receives(fileName: string): Promise<void> {
    const bar = this.page.getByRole('progressbar', { name: `Receiving ${fileName}` });
    await bar.and(this.page.locator(':not([value="0"])')).waitFor();
  }

  /** Waits for this text in what the page says about the servers, and returns all of it. */
  async hearsOfServers(words: RegExp): Promise<string> {
    // The status line leaves the nodes to Settings, and has those words in an attribute.
    const heard = await this.page.waitForFunction(
      (pattern) => {
        const line = document.querySelector<HTMLElement>('.server-status');
        const text = line?.dataset['details'] ?? line?.textContent ?? '';
        return pattern.test(text) && text;
      },
      words,
      { polling: 50 },
    );
    return String(await heard.jsonValue());
  }

  /** The number of the node to which this page is connected. */
  async homeNode(): Promise<number> {
    const words = await this.hearsOfServers(/Connected through node \d+/);
    return Number(/\d+/.exec(words)?.[0]);
  }

  /** Waits until a file is complete, saves it with the button, and returns its path. */
  async save(fileName: string, timeoutMs = ACTION_TIMEOUT_MS): Promise<string> {
    const button = this.button(`Save ${fileName}`);
    const tile = this.tile(fileName);
    await button.or(tile).waitFor({ timeout: timeoutMs });
    // The button of a photo or video is in the viewer.
    const isPicture = await tile.isVisible();
    if (isPicture) await tile.click();
    await button.waitFor({ timeout: timeoutMs });
    const download = async () => {
      const [started] = await Promise.all([this.page.waitForEvent('download'), button.click()]);
      return started.path();
    };
    const path = await (this.programs?.saved(() => button.click()) ?? download());
    if (isPicture) {
      await this.press('Close');
      await this.leavesDialog();
    }
    return path;
  }

  /** A photo or video in the conversation. */
  tile(fileName: string): Locator {
    const named = this.button(`View ${fileName}`).or(this.button(`Play ${fileName}`));
    return named.and(this.page.locator('.tile'));
  }

  /** Waits for this text on the card of a file. */
  async fileCardSays(fileName: string, words: RegExp): Promise<void> {
    await this.fileCard(fileName).getByText(words).first().waitFor();
  }

  fileCard(fileName: string): Locator {
    return this.page.getByLabel(`File ${fileName}`, { exact: true });
  }

  async screenshot(path: string): Promise<void> {
    await this.page.screenshot({ path, fullPage: true });
  }

  async leave(): Promise<void> {
    await this.#context.close();
  }

  async press(name: string): Promise<void> {
    await this.button(name).first().click();
  }

  /** Presses a button or switch under "Advanced" in the open dialog. */
  async pressAdvanced(name: string): Promise<void> {
    const control = this.page.getByRole('dialog').getByText(name, { exact: true });
    await (await unfolded(control)).click();
  }

  /** Sets up to which size the files of the open pool come by themselves. Its details must be open. */
  async limitDownloads(choice: string): Promise<void> {
    await this.press('Pool settings');
    await (await unfolded(this.page.getByLabel('Download without asking'))).selectOption(choice);
    await this.page
      .getByLabel('Download without asking')
      .locator('option:checked', { hasText: choice })
      .waitFor({ state: 'attached' });
    await this.press('Close');
    await this.leavesDialog();
  }

  button(name: string): Locator {
    return this.page.getByRole('button', { name, exact: true });
  }

  list(name: string): Locator {
    return this.page.getByRole('list', { name, exact: true });
  }

  private get poolNameField(): Locator {
    return this.page.getByRole('textbox', { name: 'Pool name' });
  }

  get messageField(): Locator {
    return this.page.getByRole('textbox', { name: 'Message', exact: true });
  }
}

/** Runs in the page. Dispatches the events of a drag and drop. */
function dropFile(
  target: Element,
  file: { readonly name: string; readonly mediaType: string; readonly base64: string },
): void {
  const bytes = Uint8Array.from(atob(file.base64), (character) => character.charCodeAt(0));
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([bytes], file.name, { type: file.mediaType }));
  for (const type of ['dragenter', 'dragover', 'drop']) {
    target.dispatchEvent(
      new DragEvent(type, { bubbles: true, cancelable: true, composed: true, dataTransfer }),
    );
  }
}
