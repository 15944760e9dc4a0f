// Uses each feature that stores something, once. open-everything.ts finds it again.
import assert from 'node:assert/strict';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connect } from '../../../clients/desktop/src/connect.ts';
import { choosePool } from '../browser/web-app.ts';
import type { AgentDevice } from '../desktop/agent-device.ts';
import { smallPicture } from '../files/picture.ts';
import type { BrowserTest } from '../journey.ts';
import { BoardPage } from '../live/board-page.ts';
import { act, message, messageSays, whisper } from '../messages/message-actions.ts';
import { Person } from '../person.ts';
import { changeMember, inviteGroup, withdrawInvites } from '../pools/membership.ts';
import { choose, choosePicture, inSettings } from '../pools/pool-settings-steps.ts';
import { eventually } from '../waiting.ts';
import { HARBOUR, HOME, MAILED_FILE, NOTICES, outputOf, POST, READER, TEXTS } from './sample.ts';

export interface Scene {
  readonly test: BrowserTest;
  readonly ada: Person;
  readonly ben: Person;
  /** Both agents are Ada's. The keeper is always on, for everybody. */
  readonly desk: AgentDevice;
  readonly keeper: AgentDevice;
  /** The directory that becomes more.tar.gz. */
  readonly more: string;
}

const run = ({ agent }: AgentDevice, ...args: readonly string[]) => outputOf(agent.run(args));

export async function useEverything(scene: Scene): Promise<void> {
  const { test } = scene;
  await test.step('members come and go', () => changeMembers(scene));
  await test.step('people converse and draw', () => converse(scene));
  await test.step('agents get files, folders and settings', () => useAgents(scene));
  await test.step('people choose settings and leave drafts', () => chooseSettings(scene));
  await test.step('a pool gets a mailbox and a poll', () => openMailbox(scene));
  await test.step('a paper key, exports and a lock are made', () => safeguard(scene));
}

async function openMailbox({ ada, ben, desk }: Scene): Promise<void> {
  await run(desk, 'pools', 'new', POST, '--no-keep');
  await choosePool(ada, POST);
  await ben.joinAsMember(await ada.invite());
  await run(desk, 'pools', 'mailbox', POST, 'on');
  await run(desk, 'polls', 'ask', TEXTS.poll, 'Monday', 'Friday', '--to', POST);
  await ben.list('Messages').getByText(TEXTS.poll).first().waitFor();
}

/** To be called last. Ben is away, and so is a program that resumes its events. */
export async function uploadMail({ ben, desk, keeper }: Scene): Promise<void> {
  await ben.leave();
  await keeper.stop();
  const program = await connect({ data: desk.agent.data });
  program.events({ resume: READER });
  await program.pools();
  program.close();
  await run(desk, 'say', TEXTS.letter, '--to', POST);
  await writeFile(join(HOME, MAILED_FILE.name), MAILED_FILE.content);
  await run(desk, 'send', join(HOME, MAILED_FILE.name), '--to', POST);
}

async function changeMembers({ test, ada, ben }: Scene): Promise<void> {
  await ada.createPool(HARBOUR, { declinesMailbox: true });
  const link = await inviteGroup(ada, 5);
  await ben.joinAsMember(link);
  const cem = await Person.arrive(test.browser, 'cem');
  await cem.joinAsNewcomer(link);
  await cem.rename('Cem');
  await cem.say(TEXTS.ofRemoved);
  await ada.reads(TEXTS.ofRemoved);
  await cem.leave();
  await withdrawInvites(ada);
  await changeMember(ada, 'Cem', 'Remove from this pool');
  await ben.press('Appear differently in this pool');
  await choosePicture(ben, smallPicture());
  await ben.page.getByRole('dialog').locator('img').waitFor();
  await ben.page.getByRole('textbox', { name: 'Name in this pool' }).fill('Skipper');
  await ben.press('Save');
  await changeMember(ada, 'Skipper', 'Make an owner');
  await inSettings(ada, async () => {
    await choosePicture(ada, smallPicture());
    await ben.page.locator('.conversation-head img').waitFor();
    await ada.pressAdvanced('Let others see what I have seen');
  });
}

async function converse({ ada, ben }: Scene): Promise<void> {
  await ada.say(TEXTS.question);
  await act(ben, TEXTS.question, 'Reply');
  await ben.say(TEXTS.answer);
  await act(ben, TEXTS.answer, 'Edit');
  await ben.messageField.fill(TEXTS.edited);
  await ben.messageField.press('Enter');
  await act(ada, TEXTS.edited, '👍');
  await act(ada, TEXTS.question, 'Pin');
  await act(ada, TEXTS.question, 'Mark as important');
  await ben.press('I have seen this');
  await ben.say('drive, @all');
  await ben.say(TEXTS.mistake);
  await act(ada, TEXTS.mistake, 'Delete');
  await ada.press('Delete for everybody');
  await ben.drop('crab.png', 'image/png', smallPicture());
  await ada.previews('crab.png');
  await beginWhisper(ben, 'Ada');
  const file = { name: 'secret.png', mimeType: 'image/png', buffer: Buffer.from(smallPicture()) };
  await ben.page.locator('.composer input[type=file]').first().setInputFiles(file);
  await whisper(ben, TEXTS.whisper);
  await messageSays(ada, TEXTS.whisper, 'Whisper to you');
  await ada.previews('secret.png');
  const board = new BoardPage(ada.page);
  await board.open();
  await board.draw([300, 300], [400, 250], [500, 330]);
  await board.keys('t', 'Enter');
  await ada.page.keyboard.type(TEXTS.onBoard);
  await board.keys('Escape');
  await board.dialog.locator('input[type=file]').setInputFiles(file);
  await board.has(3);
  await ada.page.goBack();
  await board.dialog.waitFor({ state: 'detached' });
}

async function useAgents({ ada, desk, keeper }: Scene): Promise<void> {
  const [papers, copy, trip] = [join(HOME, 'Papers'), join(HOME, 'Copy'), join(HOME, 'trip')];
  for (const folder of [papers, trip]) {
    await mkdir(folder);
    await writeFile(join(folder, 'plan.txt'), TEXTS.oldPlan);
    // Two blocks, so that it has a tree of hashes.
    await writeFile(join(folder, 'map.txt'), 'sand '.repeat(60_000));
  }
  await Promise.all([
    run(keeper, 'folders', 'share', papers),
    run(desk, 'send', trip, '--to', HARBOUR),
    run(desk, 'devices', 'rename', 'Desk'),
    run(keeper, 'devices', 'rename', 'Keeper'),
    run(desk, 'limits', '--up', '5MB', '--down', '7MB'),
    run(desk, 'relaying', '--quota', '3GB'),
    run(desk, 'files', 'cache', '--limit', '9GB', '--ask-above', '70MB'),
    run(desk, 'files', 'keep', 'crab.png'),
    run(desk, 'say', TEXTS.note, '--to', 'me'),
    run(desk, 'pools', 'new', NOTICES, '--no-keep'),
  ]);
  await run(desk, 'files', 'link', 'crab.png', '--for', '7d');
  await run(desk, 'receive', '--once', '--into', HOME);
  await eventually(async () => assert.match(await run(desk, 'folders'), /Papers/));
  await run(desk, 'folders', 'join', 'Papers', copy, '--bin', '50MB');
  await run(desk, 'folders', 'get', 'Papers');
  await rm(join(papers, 'map.txt'));
  await writeFile(join(papers, 'plan.txt'), TEXTS.plan);
  await eventually(async () => {
    assert.equal(await readFile(join(copy, 'plan.txt'), 'utf8'), TEXTS.plan);
    assert.match(await run(desk, 'folders', 'versions', 'Papers'), /map\.txt/);
  });
  await message(ada, 'trip').waitFor();
}

async function chooseSettings({ test, ada, ben, desk, keeper }: Scene): Promise<void> {
  await ada.press('Turn on notifications');
  await ada.page.getByRole('combobox', { name: 'Notify me of' }).selectOption('mentions');
  // The draft of a whisper stays on its device, in the page's own storage.
  await beginWhisper(ada, 'Skipper');
  await ada.messageField.fill(TEXTS.whisperDraft);
  await choosePool(ada, 'My devices');
  await ada.messageField.fill(TEXTS.sharedDraft);
  await choosePool(ada, NOTICES);
  await inSettings(ada, async (dialog) => {
    await choose(dialog, 'Who may write', 'Only owners');
    await choose(dialog, 'What newcomers see', 'Only messages after they join');
    for (const [who, days] of [
      ['the pool', 30],
      ['this device', 7],
    ]) {
      await choose(dialog, `How long ${who} keeps`, `${days} days`);
      await ada.press('Delete older messages');
      await dialog.getByRole('alert').waitFor({ state: 'detached' });
    }
  });
  await ada.page.getByRole('button', { name: 'Change name or picture' }).click();
  await choosePicture(ada, smallPicture());
  await ada.button('Remove the picture').waitFor();
  await ada.press('Save');
  const window = await Person.arrive(test.browser, 'window');
  await window.open(await run(desk, 'open', '--print'));
  await choosePool(window, HARBOUR);
  await beginWhisper(window, 'Skipper');
  await window.messageField.fill(TEXTS.windowDraft);
  await ben.press('New pool');
  const form = ben.page.getByRole('dialog');
  await form.getByRole('combobox', { name: 'What the server keeps' }).selectOption('Nothing');
  await ben.page.getByRole('checkbox', { name: /whoever runs this server/ }).check();
  await ben.createPool('Kept for Ben');
  await keeper.agent.event('keeping');
  await window.leave();
}

async function safeguard({ ada, ben, desk, more }: Scene): Promise<void> {
  await ada.openSetting('Account');
  const unplug = await ada.passkeys.plugInSecurityKey();
  await ada.press('Add a passkey');
  await ada.page.getByText('The new passkey is ready.').waitFor();
  await unplug();
  await ada.press('Confirm');
  await ada.press('Create a paper key');
  await ada.press('Show the code');
  await ada.page.getByText('This code is shown only now.').waitFor();
  const code = await ada.page.getByRole('dialog').locator('.paper-code').textContent();
  await writeFile(join(more, 'paper-key'), code ?? '');
  await ada.press('I have it on paper');
  await ada.press('Export or import everything');
  const download = ada.page.waitForEvent('download');
  await ada.page.getByRole('button', { name: /^Export \(/ }).click();
  await (await download).saveAs(join(more, 'export.zip'));
  await ada.page.getByText('Everything is saved.').waitFor();
  await ada.page.keyboard.press('Escape');
  await run(desk, 'export', join(more, 'export'));

  // Locking replaces the keys of the device, and ends the former ones.
  await ben.openSetting('Account');
  await ben.pressAdvanced('Lock this browser');
  await ben.press('Lock with your passkey');
  await ben.press('Unlock with your passkey');
  await ben.openSetting('Account');
  await ben.page.getByText('This browser is locked').waitFor();
  await ben.page.getByText('are still valid').waitFor({ state: 'detached' });
  await ben.press('Close');
  await choosePool(ben, HARBOUR);
  await ben.messageField.fill(TEXTS.lockedDraft);
  for (const { name, passkeys } of [ada, ben]) {
    await writeFile(join(more, `${name}.passkeys`), JSON.stringify(await passkeys.credentials()));
  }
}

async function beginWhisper(person: Person, name: string): Promise<void> {
  await person.add('Whisper to a member');
  await person.page.getByRole('dialog').getByRole('button', { name }).click();
}
