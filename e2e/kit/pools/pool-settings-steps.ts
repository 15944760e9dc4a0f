// What surrounds the messages of a pool: pictures, marked messages, rules, and the banner about devices that are
// offline.

import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';
import { accessibilityFaults } from '../browser/accessibility.ts';
import { unfolded } from '../browser/unfolded.ts';
import { choosePool, showsPool } from '../browser/web-app.ts';
import { pictureThatClaims, smallPicture } from '../files/picture.ts';
import type { BrowserTest, ClusterTest } from '../journey.ts';
import { act, message } from '../messages/message-actions.ts';
import { isAtMessage } from '../messages/search-steps.ts';
import type { Person } from '../person.ts';
import { expect } from '../waiting.ts';
import { changeMember } from './membership.ts';

/** In all steps, Ada owns the pool Harbour, and Ben is a member at first. */
export async function pictureSteps(test: BrowserTest, ada: Person, ben: Person): Promise<void> {
  await test.step('the pool gets a picture; one with too many pixels is not decoded', async () => {
    await inSettings(ada, async (dialog) => {
      await choosePicture(ada, pictureThatClaims(100_000, 100_000));
      await dialog.getByRole('alert').getByText('too many pixels').waitFor();
      await choosePicture(ada, smallPicture());
      await ben.page.locator('.conversation-head img').waitFor();
      await ben.page.getByRole('navigation').locator('li img').waitFor();
    });
    await ada.drop('wall.png', 'image/png', pictureThatClaims(20_000, 20_000));
    await ben.fileCardSays('wall.png', /this picture has too many pixels/);
  });
  await test.step('a member has another name and picture in this pool only', async () => {
    await ben.press('Appear differently in this pool');
    await ben.page.getByText('members can still learn your usual name').waitFor();
    await choosePicture(ben, smallPicture());
    await ben.page.getByRole('dialog').locator('img').waitFor();
    await ben.page.getByRole('textbox', { name: 'Name in this pool' }).fill('Skipper');
    await ben.press('Save');
    await ben.page.getByRole('dialog').waitFor({ state: 'detached' });
    await ben.say('all aboard');
    await ada.list('Members').locator('> li', { hasText: 'Skipper' }).locator('img').waitFor();
    await message(ada, 'all aboard').filter({ hasText: 'Skipper' }).locator('img').waitFor();
    await ben.page.getByRole('navigation').getByText('Ben', { exact: true }).waitFor();
  });
}

export async function ruleSteps(test: ClusterTest, ada: Person, ben: Person): Promise<void> {
  await test.step('an owner sets the rules, and a member reads them', async () => {
    await inSettings(ada, async (dialog) => {
      await choose(dialog, 'Who may write', 'Only owners');
      await choose(dialog, 'What newcomers see', 'Only messages after they join');
      await choose(dialog, 'How long the pool keeps', '1 day');
      await ada.press('Cancel');
      await choose(dialog, 'How long the pool keeps', '30 days');
      await dialog.getByRole('alert').getByText('This cannot be undone').waitFor();
      assert.deepEqual(await accessibilityFaults(ada.page), []);
      await ada.press('Delete older messages');
    });
    await inSettings(ben, async (dialog) => {
      await dialog.getByRole('definition').getByText('30 days').waitFor();
      await expect(dialog.getByRole('definition')).toHaveText([
        'Only owners',
        'Only messages after they join',
        'Any owner alone',
        '30 days',
      ]);
      const here = await unfolded(dialog.getByLabel('How long this device keeps'));
      const offered = await here.getByRole('option').allTextContents();
      assert.deepEqual(offered, ['As long as the pool', '1 day', '7 days']);
      await choose(dialog, 'How long this device keeps', '7 days');
      await ben.press('Delete older messages');
      await dialog.getByRole('alert').waitFor({ state: 'detached' });
      await dialog.locator('select:has(option:checked[value="7"])').waitFor();
      await dialog.getByRole('switch', { name: 'Let others see' }).click();
      await dialog.getByRole('switch', { checked: true }).waitFor();
    });
  });
  await test.step('this device can keep less of "My devices" too', async () => {
    await choosePool(ben, 'My devices');
    const details = ben.page.getByRole('complementary');
    await choose(details, 'How long this device keeps', '1 year');
    await ben.press('Delete older messages');
    await details.getByRole('alert').waitFor({ state: 'detached' });
    await details.locator('select:has(option:checked[value="365"])').waitFor();
    await choosePool(ben, 'Harbour');
  });
  await markSteps(test, ada, ben);
}

/** The pool has no mailbox, and hides its history. */
export async function directNewcomerSteps(test: ClusterTest, ada: Person, ben: Person) {
  const cy = await test.person('cy');
  await test.step('with nobody online, a newcomer is not shown the default rules', async () => {
    const link = await ada.invite();
    for (const person of [ada, ben]) await person.open('about:blank');
    await cy.joinAsNewcomer(link);
    await inSettings(cy, (dialog) => dialog.getByText('learns the rules as soon as').waitFor());
  });
  await test.step('a newcomer gets no earlier messages, and is not told that they are missing', async () => {
    await ada.open(test.cluster.origin);
    await showsPool(cy, 'Harbour');
    await ada.say('welcome');
    await cy.reads('welcome');
    await expect(message(cy, 'all aboard')).toHaveCount(0);
  });
  await test.step('a device that comes back names those that may have newer messages', async () => {
    const note = ada.page.getByText('There may be newer messages on a device that is offline');
    await expect(note).toHaveText(/: Skipper \(.+\)\.$/);
    // By now the newcomer's page would have shown its banners, which wait for two seconds.
    await expect(cy.page.getByText(/not on this device yet|arrive as soon as/)).toHaveCount(0);
    await ben.open(test.cluster.origin);
    await note.waitFor({ state: 'detached' });
  });
}

async function markSteps(test: BrowserTest, ada: Person, ben: Person): Promise<void> {
  const bar = ben.page.getByRole('region', { name: 'Pinned and important messages' });
  await test.step('a pinned message is in the bar, which leads to it', async () => {
    await act(ada, 'the Café opens', 'Pin');
    await bar.getByRole('button', { name: 'Pinned the Café opens at nine' }).click();
    await isAtMessage(ben, 'the Café opens at nine');
  });
  await test.step('a second owner confirms an important message in the list', async () => {
    await changeMember(ada, 'Skipper', 'Make an owner');
    await inSettings(ada, (dialog) => choose(dialog, 'Who makes a message', '2 owners together'));
    await act(ada, 'all aboard', 'Mark as important');
    await ben.press('1 to confirm');
    assert.deepEqual(await accessibilityFaults(ben.page), []);
    await ben.press('Confirm');
    await ben.page
      .getByRole('dialog')
      .getByRole('link', { name: /Important.*aboard/ })
      .click();
    await isAtMessage(ben, 'all aboard');
    await bar.getByRole('button', { name: 'Important all aboard' }).waitFor();
  });
}

export async function inSettings(person: Person, use: (dialog: Locator) => Promise<unknown>) {
  await person.press('Pool settings');
  await use(person.page.getByRole('dialog', { name: 'Pool settings' }));
  await person.press('Close');
  await person.page.waitForFunction(() => !location.hash.includes('dialog='));
}

export async function choose(dialog: Locator, name: string, label: string): Promise<unknown> {
  await unfolded(dialog.getByRole('combobox', { name, includeHidden: true }));
  return dialog.getByRole('combobox', { name }).selectOption({ label });
}

export async function choosePicture(person: Person, content: Uint8Array): Promise<void> {
  const chooser = person.page.waitForEvent('filechooser');
  await person.press('Choose a picture');
  const buffer = Buffer.from(content);
  await (await chooser).setFiles({ name: 'photo.png', mimeType: 'image/png', buffer });
}
