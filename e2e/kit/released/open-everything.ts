// Finds what use-everything.ts has stored. Each device is alone meanwhile, or it would receive what its own data lacks.
import assert from 'node:assert/strict';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { AgentProcess, runCommand } from '@rockpool/desktop/testing';
import type { Browser, BrowserContext } from 'playwright-core';
import { connect } from '../../../clients/desktop/src/connect.ts';
import { openProfile } from '../browser/browser.ts';
import { unfolded } from '../browser/unfolded.ts';
import { choosePool, hasDraft } from '../browser/web-app.ts';
import { BoardPage } from '../live/board-page.ts';
import { message, messageSays } from '../messages/message-actions.ts';
import { Person } from '../person.ts';
import { inSettings } from '../pools/pool-settings-steps.ts';
import { WAIT_MAX_MS } from '../waiting.ts';
import type { Answers } from './answers.ts';
import type { ReleasedData } from './released-data.ts';
import {
  emptyHome,
  HARBOUR,
  HOME,
  MAILED_FILE,
  NOTICES,
  outputOf,
  POST,
  READER,
  repeatablePasskeySecrets,
  TEXTS,
  withNode,
} from './sample.ts';
import { shiftClock } from './shift-clock.ts';

const ACCOUNTS = ['accounts', 'accounts settings'];

export class Everything {
  readonly #data: ReleasedData;
  readonly #answers: Answers;
  readonly #browser: Browser;

  constructor(data: ReleasedData, answers: Answers, browser: Browser) {
    this.#data = data;
    this.#answers = answers;
    this.#browser = browser;
  }

  /**
   * To be called before the servers start. With a mailbox, the agents make and download bundles, which count in their
   * caches and change their folders.
   */
  async withoutServers(): Promise<void> {
    await this.#offline('desk', this.#data.agent, 'files cache');
    await this.placeFiles();
    await this.#offline('keeper', this.#at('keeper'), 'folders list Papers');
  }

  async #offline(who: string, data: string, command: string): Promise<void> {
    const copy = this.#at(`${who}-2`);
    await cp(data, copy, { recursive: true });
    const agent = await AgentProcess.on(copy, [], this.#data.rockpool);
    agent.start();
    try {
      await agent.event('status', ({ server }) => server === 'offline');
      await this.#answers.compare(who, (it) => agent.run(it), [command]);
    } finally {
      await agent.end('SIGTERM');
    }
  }

  async inNodes(): Promise<void> {
    const { rockpool, cluster } = this.#data;
    const env = { ROCKPOOL_DATA: join(cluster, 'node-1') };
    const run = (args: readonly string[]) => runCommand(args, { rockpool, env });
    await this.#answers.compare('node', run, [...ACCOUNTS, 'audit']);
  }

  /** `plain` is a directory into which this version has restored the plain backup. */
  async inRestoredNodes(plain: string): Promise<void> {
    const { rockpool } = this.#data;
    const [decrypted, key] = [this.#at('decrypted'), ['--key', this.#at('backup-key')]];
    const restore = ['restore', this.#at('backup.age'), ...key, '--data', decrypted];
    await outputOf(runCommand(restore, { rockpool }));
    const comparing = [plain, decrypted].map((directory) =>
      withNode(rockpool, directory, (run) => this.#answers.compare('node', run, ACCOUNTS)),
    );
    const inGrace = withNode(rockpool, this.#at('restored'), async (run) => {
      assert.match(await outputOf(run(['grace'])), /^grace period for /);
      await outputOf(run(['backup', this.#at('later.age')]));
      const later = await readFile(this.#at('later.age'), 'latin1');
      assert.ok(later.startsWith('age-encryption'), 'the node has lost its key for backups');
    });
    await Promise.all([...comparing, inGrace]);
  }

  /** To be called before an agent starts. */
  async placeFiles(): Promise<void> {
    await emptyHome();
    await cp(this.#at('home'), HOME, { recursive: true, preserveTimestamps: true });
  }

  async inAgent(agent: AgentProcess): Promise<void> {
    const run = (args: readonly string[]) => agent.run(args);
    await this.#answers.compare('desk', run, [
      ...['pools', `pools show ${HARBOUR}`, 'devices', 'messages --since all', 'limits'],
      ...['files', 'files history', 'files links', 'relaying'],
      ...['folders list Papers', 'folders versions Papers'],
    ]);
    assert.equal(await outputOf(run(['files', 'save', 'trip', 'plan.txt', '-'])), TEXTS.oldPlan);
    if (this.#data.facts.hasMailbox) {
      const program = await connect({ data: agent.data });
      const missed = program.events({ resume: READER }).next();
      const { value } = await missed.finally(() => program.close());
      assert.partialDeepStrictEqual(value, { event: 'message', text: TEXTS.letter });
    }
    const window = await this.#personIn(await this.#browser.newContext());
    await window.open(await outputOf(run(['open', '--print'])));
    await hasDraft(window, TEXTS.windowDraft);
    await showsHarbour(window);
    await window.leave();
    await outputOf(run(['folders', 'restore', 'Papers', 'plan.txt']));
    assert.equal(await readFile(join(HOME, 'Copy', 'plan.txt'), 'utf8'), TEXTS.oldPlan);
  }

  async inKeeper(): Promise<void> {
    const keeper = await AgentProcess.on(this.#at('keeper'), [], this.#data.rockpool);
    keeper.start();
    try {
      const mode = { isAlwaysOn: true, diskLimitBytes: 2e9 };
      assert.partialDeepStrictEqual(await keeper.event('mode'), mode);
      await keeper.event('status', ({ server }) => server === 'online');
      await this.#answers.compare('keeper', (it) => keeper.run(it), ['pools']);
    } finally {
      await keeper.end('SIGTERM');
    }
  }

  async inPage(ada: Person): Promise<void> {
    await ada.page.getByRole('button', { name: 'Change name or picture' }).locator('img').waitFor();
    await choosePool(ada, 'My devices');
    await ada.reads(TEXTS.note);
    await hasDraft(ada, TEXTS.sharedDraft);
    await choosePool(ada, NOTICES);
    await inSettings(ada, async (dialog) => {
      for (const value of ['owners', 'sinceJoining', '30', '7']) {
        const field = dialog.locator(`select:has(option:checked[value="${value}"])`);
        await (await unfolded(field)).waitFor();
      }
    });
    await choosePool(ada, HARBOUR);
    await hasDraft(ada, TEXTS.whisperDraft);
    await ada.page.getByText('Only Skipper can read this').waitFor();
    const level = ada.page.getByRole('combobox', { name: 'Notify me of' });
    assert.equal(await level.inputValue(), 'mentions');
    await showsHarbour(ada);
    await choosePool(ada, this.#data.facts.pool);
  }

  async inLockedBrowser(): Promise<void> {
    await using context = await openProfile(this.#data.locked);
    const ben = await this.#arrive(context, 'ben');
    await ben.press('Unlock with your passkey');
    await ben.reads(this.#data.facts.messageOfAgent);
    await choosePool(ben, HARBOUR);
    await hasDraft(ben, TEXTS.lockedDraft);
    await showsHarbour(ben);
    if (!this.#data.facts.hasMailbox) return;
    await choosePool(ben, POST);
    await ben.list('Messages').getByText(TEXTS.poll).first().waitFor();
    await ben.reads(TEXTS.letter);
    assert.equal(
      await readFile(await ben.save(MAILED_FILE.name, WAIT_MAX_MS), 'utf8'),
      MAILED_FILE.content,
    );
  }

  async inExportOfPage(): Promise<void> {
    await using context = await this.#browser.newContext();
    const ada = await this.#arrive(context, 'ada');
    await ada.press('Sign in with a passkey');
    await this.#importFrom(ada, 'Import a ZIP file', this.#at('export.zip'));
  }

  async inExportOfAgent(): Promise<void> {
    await using context = await this.#browser.newContext();
    const ada = await this.#arrive(context);
    await ada.press('Use a paper key');
    const code = await readFile(this.#at('paper-key'), 'utf8');
    await ada.page.getByRole('textbox', { name: 'Paper key' }).fill(code);
    await ada.press('Make a new passkey');
    await this.#importFrom(ada, 'Import a folder', this.#at('export'));
  }

  async #arrive(context: BrowserContext, passkeysOf?: string): Promise<Person> {
    const person = await this.#personIn(context);
    if (passkeysOf !== undefined) {
      const kept = await readFile(this.#at(`${passkeysOf}.passkeys`), 'utf8');
      await person.passkeys.add(JSON.parse(kept));
    }
    await person.open(this.#data.facts.origin);
    return person;
  }

  async #personIn(context: BrowserContext): Promise<Person> {
    await context.addInitScript(shiftClock, this.#data.clockOffsetMs);
    await context.addInitScript(repeatablePasskeySecrets);
    return Person.in(context, 'somebody');
  }

  #at(name: string): string {
    return join(this.#data.more, name);
  }

  async #importFrom(ada: Person, field: string, path: string): Promise<void> {
    // An import leaves out the pools that a new device has not learned of yet.
    const pools = ada.page.locator('.pool-rail-item', { hasNotText: 'Updating…' });
    await pools.nth(this.#data.facts.hasMailbox ? 5 : 4).waitFor();
    await ada.openSetting('Account');
    await ada.press('Export or import everything');
    await ada.page.getByLabel(field).setInputFiles(path);
    await ada.page.getByText(/^Imported \d+ messages and \d+ files\./).waitFor();
    await ada.page.keyboard.press('Escape');
    await choosePool(ada, HARBOUR);
    await showsWhatAllSee(ada);
  }
}

async function showsHarbour(person: Person): Promise<void> {
  await messageSays(person, TEXTS.whisper, /^Whisper to/);
  await person.previews('secret.png');
  await showsWhatAllSee(person);
}

async function showsWhatAllSee(person: Person): Promise<void> {
  const { page } = person;
  await person.reads(TEXTS.ofRemoved);
  const answer = message(person, TEXTS.edited);
  await answer.getByRole('link', { name: TEXTS.question }).waitFor();
  for (const name of ['edited', '👍 1']) await answer.getByRole('button', { name }).waitFor();
  for (const mark of ['Pinned', 'Important']) await messageSays(person, TEXTS.question, mark);
  await message(person, 'drive').locator('.message-tag').waitFor();
  await person
    .list('Messages')
    .getByText(/deleted .*message/)
    .waitFor();
  assert.equal(await page.getByText(TEXTS.mistake).count(), 0);
  await person.previews('crab.png');
  await message(person, 'trip').waitFor();
  await page.locator('.conversation-head img').waitFor();
  const members = person.list('Members').locator('> li');
  await members.filter({ hasText: 'Skipper' }).locator('img').waitFor();
  assert.equal(await members.count(), 2);
  const board = new BoardPage(page);
  await board.open();
  await board.has(3);
  const drawing = String(await board.save('SVG'));
  for (const part of [TEXTS.onBoard, 'data:image/']) assert.ok(drawing.includes(part), part);
  await page.goBack();
  await board.dialog.waitFor({ state: 'detached' });
}
