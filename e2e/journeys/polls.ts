import assert from 'node:assert/strict';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { hasFocus } from '../kit/browser/keyboard-checks.ts';
import { PHONE } from '../kit/browser/touch-checks.ts';
import { findHorizontalScrolling } from '../kit/gallery/gallery.ts';
import { journey, tags } from '../kit/journey.ts';
import { closeTabAfterSend } from '../kit/messages/closed-tab.ts';
import { sendAPlace } from '../kit/messages/events.ts';
import { readPastAFault, startWithoutSpace, travel } from '../kit/messages/reading-on.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { expect } from '../kit/waiting.ts';

const CALM = { reducedMotion: 'reduce' } as const;
const WHEN = 'When do we meet?';
const WHAT = 'What do you bring?';

journey(
  'two people ask, vote, change their votes and close a poll, by keyboard and on a phone',
  tags({ tier: 'ci', features: ['polls', 'places'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada', {
      ...CALM,
      viewport: { width: 1280, height: 800 },
    });
    const ben = await test.person('ben', {
      ...CALM,
      ...PHONE,
      colorScheme: 'dark',
    });
    await test.step('two people meet', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
      await ada.createPool('Harbour');
      await ada.rename('Ada');
      await ben.joinAsNewcomer(await ada.invite());
    });
    await test.step('one answer is chosen by keyboard, and changed', async () => {
      await ada.add('Start a poll');
      await fillIn(ada, WHEN, ['Saturday', 'Sunday', 'Monday']);
      // Enter in the last answer adds another, and the form outlasts the page.
      await ada.page.keyboard.press('Enter');
      await hasFocus(ada.page.getByRole('dialog').getByRole('textbox').last());
      await ada.page.reload();
      await expect(ada.page.getByRole('dialog').getByRole('textbox')).toHaveCount(5);
      await looksRight(ada, 'ask');
      await ada.press('Ask');
      await ada.page.getByRole('dialog').waitFor({ state: 'detached' });
      await ada.page.getByRole('checkbox', { name: 'Saturday' }).focus();
      for (const key of ['Tab', 'Space']) await ada.page.keyboard.press(key);
      await answerSays(ben, 'Sunday', /1 vote\s*Ada$/);
      await ada.page.getByRole('checkbox', { name: 'Monday' }).check();
      await answerSays(ben, 'Monday', /1 vote\s*Ada$/);
      await answerSays(ben, 'Sunday', /0 votes$/);
      await ben.page.getByRole('checkbox', { name: 'Monday' }).tap();
      await answerSays(ada, 'Monday', /2 votes/);
    });
    await test.step('the author closes it, and cannot edit it', async () => {
      assert.ok(!(await actionsAt(ben, WHEN)).includes('Close the poll'));
      await ben.page.keyboard.press('Escape');
      assert.ok(!(await actionsAt(ada, WHEN)).includes('Edit'));
      await ada.press('Close the poll');
      await ada.page.getByRole('dialog', { name: 'Close this poll?' }).waitFor();
      await ada.press('Close the poll');
      await ben.page.getByText('This poll is closed · 2 people have voted').waitFor();
      await expect(ben.page.getByRole('checkbox', { name: 'Sunday' })).toBeDisabled();
    });
    await test.step('a phone asks for several answers, and a vote is taken back', async () => {
      await ben.add('Start a poll');
      await fillIn(ben, WHAT, ['A bucket', 'A net']);
      await ben.page.getByRole('switch', { name: 'Allow several answers' }).check();
      await looksRight(ben, 'ask');
      await ben.press('Ask');
      for (const name of ['A bucket', 'A net'])
        await ada.page.getByRole('checkbox', { name }).check();
      for (const name of ['A bucket', 'A net']) await answerSays(ben, name, /1 vote\s*Ada$/);
      for (const person of [ada, ben]) await looksRight(person, 'votes');
      const net = ada.page.getByRole('checkbox', { name: 'A net' });
      await net.uncheck();
      await answerSays(ben, 'A net', /0 votes$/);
      await answerSays(ben, 'A bucket', /1 vote\s*Ada$/);
      await hasFocus(net);
    });
    await test.step('a phone sends its place', () => sendAPlace(ben, ada));
    await test.step('what a closed tab has sent arrives', () => closeTabAfterSend(ada, ben));
    await test.step('people here join by one code, and read what was said', async () => {
      await ada.press('New pool');
      await ada.press('Chat with people here');
      const dialog = ada.page.getByRole('dialog', { name: 'Chat with people here' });
      await dialog.getByText('gets a lasting account').waitFor();
      await dialog.getByRole('textbox', { name: 'Pool name' }).fill('On the ferry');
      await ada.press('Create pool');
      const link = await dialog.getByRole('textbox', { name: 'Invite link' }).inputValue();
      await dialog.getByText(/100 people/).waitFor();
      await dialog.getByText('Nobody has joined yet.').waitFor();
      await expect(ada.button('Go to the conversation')).toBeInViewport();
      await looksRight(ada, 'here');
      await ada.press('Go to the conversation');
      await ada.page.getByRole('heading', { name: 'On the ferry' }).first().waitFor();
      await ada.say('Who else is seasick?');
      await ben.joinAsMember(link);
      await ben.reads('Who else is seasick?');
      const limit = ben.page.getByText('Messages here are deleted after a day.');
      await limit.waitFor();
      await looksRight(ben, 'time-limit');
      await ben.press('Hide this note');
      await limit.waitFor({ state: 'detached' });
      if (!(await ada.button('Pool settings').isVisible())) await ada.press('Members and files');
      await ada.press('Pool settings');
      await expect(ada.page.getByLabel('How long the pool keeps messages')).toHaveValue('1');
    });
    assert.deepEqual([...ada.complaints, ...ben.complaints], []);
    const earlier = 'Who else is seasick?';
    await ada.page.keyboard.press('Escape');
    await test.step('times follow the zone of the phone', () => travel(ben, earlier));
    await test.step('a message that cannot be drawn spoils only itself', () =>
      readPastAFault(ada, ben, earlier));
    await test.step('a phone without space opens for reading, and keeps what it cannot send', () =>
      startWithoutSpace(ben, ada, earlier));
  },
);

async function fillIn(person: Person, question: string, answers: readonly string[]): Promise<void> {
  await person.page.getByRole('textbox', { name: 'Question' }).fill(question);
  for (const [at, answer] of answers.entries()) {
    if (at >= 2) await person.press('Add an answer');
    await person.page.getByRole('textbox', { name: `Answer ${at + 1}` }).fill(answer);
  }
}

async function answerSays({ page }: Person, answer: string, words: RegExp): Promise<void> {
  await page.locator('.poll-option', { hasText: answer }).filter({ hasText: words }).waitFor();
}

/** Opens the menu of a poll. */
async function actionsAt({ page }: Person, question: string): Promise<string[]> {
  const poll = page.locator('.entry', { hasText: question });
  await poll.getByRole('button', { name: 'Message actions' }).press('Enter');
  const choices = page.locator('.popup-choices button');
  await choices.first().waitFor();
  return choices.allTextContents();
}

async function looksRight(person: Person, name: string): Promise<void> {
  assert.deepEqual(await accessibilityFaults(person.page), []);
  assert.deepEqual(await person.page.evaluate(findHorizontalScrolling), []);
  await keepShot(person, `polls-${name}-${person.name}`);
}
