import assert from 'node:assert/strict';
import { journey, tags } from '../kit/journey.ts';
import { holdMailbox } from '../kit/mailbox/hold-mailbox.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { expect } from '../kit/waiting.ts';

const AWAY = 'about:blank';
const PHONE = { width: 390, height: 700 };
const LATE = 'The 9:00 train is cancelled';
const MISSED = 24;
/** Longer than a row must be on the screen. */
const READING_MS = 1_000;

journey(
  'people who come at different times are led to what is new, and may skip it',
  tags({ tier: 'ci', features: ['messages'] }),
  async ({ onCluster: test }) => {
    const [ada, ben] = [await test.person('ada'), await test.person('ben')];
    const shoot = (person: Person, name: string) => keepShot(person, `unread-${name}`);
    const { pool, release } = await test.step('Ben writes while he reaches nobody', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
      await ada.createPool('Hill walkers');
      await ben.joinAsNewcomer(await ada.invite());
      await ada.say('Welcome');
      await ben.reads('Welcome');
      const address = ada.page.url();
      await ada.open(AWAY);
      const release = await holdMailbox(ben);
      await ben.say(LATE);
      await ben.reads(LATE);
      await ben.open(AWAY);
      await ben.page.setViewportSize(PHONE);
      return { pool: address, release };
    });
    await test.step('Ada, alone, writes several screens', async () => {
      await ada.open(pool);
      await ada.messageField.focus();
      for (let number = 1; number <= MISSED; number++) {
        await ada.page.keyboard.insertText(`Stage ${number}.\nStart at nine\nLunch at the hut`);
        await ada.page.keyboard.press('Enter');
      }
      await isInSight(ada, `Stage ${MISSED}.`);
    });
    await test.step('Ben comes, and stays at the first of them', async () => {
      release();
      await ben.open(pool);
      await ben.page.getByRole('button', { name: /^\d+ new messages$/ }).waitFor();
      await isInSight(ben, 'New messages');
      await lineIsAt(ben, 'Stage 1.');
      await onlyRowsInSightAreRead(ben);
      await shoot(ben, 'missed');
    });
    await test.step('Ada keeps her place, and her list leads to his late message', async () => {
      const row = ada.page.locator('.pool-rail-item[aria-current]');
      await row.getByText('1 unread').waitFor();
      await isInSight(ada, `Stage ${MISSED}.`);
      await expect(row).toContainText(`Stage ${MISSED}.`);
      await shoot(ada, 'late');
      await row.click();
      await lineIsAt(ada, LATE);
      await row.getByText('unread').waitFor({ state: 'detached' });
    });
    await test.step('what Ben jumps over is read, and the pool then opens at its end', async () => {
      await ben.page.getByRole('button', { name: /^\d+ new messages$/ }).click();
      await isInSight(ben, `Stage ${MISSED}.`);
      await ben.page.waitForFunction(() => !/^\(/.test(document.title));
      await ben.press('All pools');
      await ben.page.locator('.pool-rail-item', { hasText: `Stage ${MISSED}.` }).click();
      await isInSight(ben, `Stage ${MISSED}.`);
      await shoot(ben, 'skipped');
    });
    await test.step('a message that arrives in sight is read, and moves no line', async () => {
      await ada.say('See you');
      await isInSight(ben, 'See you');
      await ada.say('Bring boots');
      await isInSight(ben, 'Bring boots');
      await expect(ben.list('Messages').getByText('New messages')).toHaveCount(0);
      await ben.page.waitForFunction(() => !/^\(/.test(document.title));
    });
    await test.step('messages that scroll by while Ben watches the end are read', async () => {
      // With this clock stopped, no row is on the screen for long, however slow the machine is.
      await ben.page.evaluate(() => {
        const nowMs = performance.now();
        performance.now = () => nowMs;
      });
      for (const day of ['Friday', 'Saturday', 'Sunday', 'Monday']) {
        await ada.say(`Plan for ${day}${'\nWalk'.repeat(8)}`);
        await isInSight(ben, `Plan for ${day}`);
      }
      await expect(ben.page.locator('.pool-rail-unread')).toHaveCount(0);
    });
  },
);

async function lineIsAt(person: Person, text: string): Promise<void> {
  await person
    .list('Messages')
    .locator('> li', { hasText: 'New messages' })
    .getByText(text)
    .waitFor();
  await isInSight(person, text);
}

/** A row of which only the upper half shows is not read, nor is one that the list has passed on its way. */
async function onlyRowsInSightAreRead({ page }: Person): Promise<void> {
  const counts = () =>
    page.evaluate(() => {
      const list = document.querySelector('.entry-list');
      const end = list?.getBoundingClientRect().bottom ?? 0;
      const stages = [...(list?.querySelectorAll('li') ?? [])].filter((row) => {
        const { top, height } = row.getBoundingClientRect();
        return row.textContent.includes('Stage') && top + height / 2 < end;
      });
      return { inSight: stages.length, unread: Number(/\d+/.exec(document.title)) };
    });
  await page.waitForFunction((all) => Number(/\d+/.exec(document.title)) < all, MISSED);
  await page.waitForTimeout(READING_MS);
  const { inSight, unread } = await counts();
  assert.ok(MISSED - unread <= inSight, `${unread} are unread, with ${inSight} in sight`);
}

/** Rows near the screen are on the page too. */
async function isInSight({ page }: Person, text: string): Promise<void> {
  await page.waitForFunction((words) => {
    const list = document.querySelector('.entry-list');
    const row = [...(list?.querySelectorAll('li') ?? [])].find((it) =>
      it.textContent.includes(words),
    );
    if (!list || !row) return false;
    const [frame, { top, bottom }] = [list.getBoundingClientRect(), row.getBoundingClientRect()];
    return top >= frame.top - 1 && bottom <= frame.bottom + 1;
  }, text);
}
