import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { PHONE } from '../kit/browser/touch-checks.ts';
import { journey, tags } from '../kit/journey.ts';
import { recordTraffic } from '../kit/mailbox/mailbox-traffic.ts';
import { closes, looksRight } from '../kit/messages/events.ts';
import type { Person } from '../kit/person.ts';
import { inviteGroup } from '../kit/pools/membership.ts';
import { becomes, expect } from '../kit/waiting.ts';

const CALM_PHONE = { ...PHONE, reducedMotion: 'reduce', timezoneId: 'Europe/Berlin' } as const;
const TITLE = 'Training';
const SINGLE = 'Regatta';
const LINK = `https://meet.example/${'room-'.repeat(32)}7`;
const FORMULA = '=Cy';

const cardsOf = ({ page }: Person, hasText: string) =>
  page.locator('.entry:has(.event)', { hasText });
const cardOf = (person: Person, title = TITLE) => cardsOf(person, title).first();
const dialogOf = ({ page }: Person, name: string) => page.getByRole('dialog', { name });
const datesOf = (person: Person) => dialogOf(person, 'Coming events').getByRole('listitem');
const nextDateOf = ({ page }: Person) => page.getByRole('region', { name: 'Next date' });

journey(
  'a coach plans a season in one form, and members answer from their phones with nobody else online',
  tags({ tier: 'ci', features: ['events'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada', CALM_PHONE);
    const inNewYork = { colorScheme: 'dark', timezoneId: 'America/New_York' } as const;
    const ben = await test.person('ben', { ...CALM_PHONE, ...inNewYork });
    const cy = await test.person('cy', CALM_PHONE);
    const traffic = await recordTraffic([ada, ben, cy]);
    let [pool, invite] = ['', ''];
    /** Each page is closed before the next one opens. */
    const turn = (person: Person, what: string, run: () => Promise<unknown>) =>
      test.step(what, async () => {
        await run();
        await becomes(() => person.isClosingWarnedOf(), false);
        await traffic.isQuiet(person);
        await person.open('about:blank');
      });
    await turn(ada, 'the coach makes a pool', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
      await ada.createPool('Rowing');
      pool = ada.page.url();
      invite = await inviteGroup(ada, 5);
    });
    await turn(ben, 'Ben joins', () => ben.joinAsNewcomer(invite, 'Ben'));
    await turn(cy, 'Cy joins', () => cy.joinAsNewcomer(invite, FORMULA));
    await turn(ada, 'the coach plans the season', () => ada.open(pool).then(() => plan(ada)));
    await turn(ben, 'Ben answers in another zone', () => ben.open(pool).then(() => answer(ben)));
    await turn(ada, 'the coach reminds, edits, changes dates and gets the table', async () => {
      await ada.open(pool);
      await organize(ada);
      await getTable(ada);
    });
    await test.step('Ben sees the changes in his time, with his answers', async () => {
      await ben.open(pool);
      await ben
        .list('Messages')
        .getByText(/^Cancelled: Training · Tue, Apr 7, 1:00\sPM$/)
        .waitFor();
      await nextDateOf(ben).getByRole('button').tap();
      await expect(datesOf(ben)).toHaveText([/Yes: 1/, /Apr 1,.*No: 1/, /cancelled/, /Apr 14/]);
      await looksRight(ben, 'changed');
      await datesOf(ben).last().getByRole('button', { name: TITLE }).tap();
      await expect(dialogOf(ben, TITLE)).toContainText(/Apr 14.*Bring dry clothes/);
      await looksRight(ben, 'later-date');
      await ben.page.keyboard.press('Escape');
      await datesOf(ben).first().getByRole('button', { name: TITLE }).tap();
      await closes(ben);
      const file = await calendarFile(ben, TITLE, 'event-2099-03-24.ics');
      assert.match(file, /RRULE:FREQ=WEEKLY.*EXDATE;TZID=Europe\/Berlin:20990407T190000/s);
    });
    await test.step('the coach cancels the pinned series, and Ben sees it', async () => {
      await ada.open(pool);
      await choose(ada, 'Pin');
      await cancel(ada, TITLE, /24.*2099/);
      await expect(ben.page.locator('.marked-bar')).toContainText(/Cancelled: Training.*2:00\sPM/);
      await expect(nextDateOf(ben)).toHaveCount(0);
      await choose(ada, 'Post again');
      await expect(dialogOf(ada, 'Post again').getByLabel('Place')).toHaveValue(LINK);
      await ada.press('Send the event');
      await closes(ada);
      await nextDateOf(ben).getByRole('button').tap();
      await expect(datesOf(ben)).toHaveText([/Mar 24.*Yes: 0/, /Apr 1,/, /cancelled/, /Apr 14/]);
      await ben.page.keyboard.press('Escape');
      await closes(ben);
    });
    await test.step('the coach repeats a single event, and cancels the first', () =>
      repeat(ada, ben));
    assert.deepEqual([...ada.complaints, ...ben.complaints, ...cy.complaints], []);
  },
);

/** The clocks of Europe change between the first two dates. Those of New York have changed before. */
async function plan(coach: Person): Promise<void> {
  await coach.add('Plan an event');
  const form = dialogOf(coach, 'Plan an event');
  await form.getByLabel('Title').fill(TITLE);
  await form.getByLabel('Date and time').fill('2020-01-01T10:00');
  await form.getByText('This time has passed.').waitFor();
  await expect(coach.button('Send the event')).toBeDisabled();
  await form.getByLabel('Date and time').fill('2099-03-24T19:00');
  await form.getByLabel('End (optional)').fill('2099-03-24T20:30');
  await form.getByLabel('Repeat').selectOption('Every week');
  await form.getByLabel('Last day of the series').fill('2099-04-14');
  await form.getByLabel('Place').fill(LINK);
  await looksRight(coach, 'plan');
  await coach.press('Send the event');
  await closes(coach);
  await cardOf(coach)
    .getByText(/^Left in the mailbox/)
    .waitFor({ state: 'attached' });
}

async function answer(member: Person): Promise<void> {
  await expect(cardOf(member).getByRole('link', { name: 'meet.example/…' })).toHaveAttribute(
    'href',
    LINK,
  );
  await cardOf(member).getByRole('checkbox', { name: 'Yes' }).tap();
  await expect(nextDateOf(member)).toContainText(/Mar 24, 2:00\sPM.*You: yes/);
  await looksRight(member, 'card');
  await nextDateOf(member).getByRole('button').tap();
  await expect(datesOf(member)).toHaveText([/Mar 24.*2:00/, /Mar 31.*1:00/, /Apr 7/, /Apr 14/]);
  await datesOf(member).nth(1).getByRole('button', { name: 'No', exact: true }).tap();
  await expect(datesOf(member).nth(1)).toContainText('No: 1');
  await looksRight(member, 'dates');
}

async function organize(coach: Person): Promise<void> {
  await expect(cardOf(coach).locator('.poll-option').first()).toContainText('Ben');
  await expect(cardOf(coach).locator('.poll-option').first()).toContainText('1 vote');
  await expect(cardOf(coach).getByText(/^Not answered/)).toContainText(FORMULA);
  await expect(cardOf(coach).getByText(/^Not answered/)).not.toContainText('Ben');
  await looksRight(coach, 'card');
  await coach.press('Remind them');
  await coach.press('Reminder sent');
  await choose(coach, 'Edit the event');
  await dialogOf(coach, 'Edit the event').getByLabel('Notes').fill('Bring dry clothes.');
  await coach.press('Save the changes');
  await closes(coach);
  await cardOf(coach).getByText('Bring dry clothes.').waitFor();
  await expect(coach.page.locator('.event-line')).toHaveText([
    /^Please answer/,
    /^All dates changed/,
  ]);

  await coach.press('All dates');
  const form = dialogOf(coach, 'Change this date');
  const change = (at: number) => datesOf(coach).nth(at).getByLabel('Change this date').tap();
  await expect(datesOf(coach).nth(1)).toContainText('No: 1');
  await change(1);
  await form.getByLabel('Date and time').fill('2099-04-01T18:00');
  await looksRight(coach, 'move');
  await coach.press('Move this date');
  await form.waitFor({ state: 'detached' });
  await change(2);
  await coach.press('Cancel this date');
  await form.waitFor({ state: 'detached' });
  await expect(datesOf(coach)).toHaveText([/Mar 24/, /Apr 1,.*6:00.*7:30/, /cancelled/, /Apr 14/]);
  await looksRight(coach, 'dates');
  await coach.page.keyboard.press('Escape');
  await closes(coach);
}

async function getTable(coach: Person): Promise<void> {
  await choose(coach, 'Attendance');
  await expect(coach.page.getByRole('row', { name: 'Ben' }).getByRole('cell')).toHaveText([
    '1',
    'Yes',
  ]);
  await looksRight(coach, 'attendance');
  const file = await downloaded(coach, 'Save all dates as CSV');
  assert.match(file, /"'=Cy",0,""\r\n.*"Ben",1,"Yes"/s);
}

/** The clocks of Europe change in the night after the first date. */
async function repeat(coach: Person, member: Person): Promise<void> {
  await coach.add('Plan an event');
  const form = dialogOf(coach, 'Plan an event');
  await form.getByLabel('Title').fill(SINGLE);
  await form.getByLabel('Date and time').fill('2099-03-28T19:00');
  await form.getByLabel('Place').fill('Pier 3');
  await coach.press('Send the event');
  await cardOf(member, SINGLE).getByText('Pier 3').waitFor();
  const file = await calendarFile(member, SINGLE, 'event-2099-03-28.ics');
  assert.match(file, /DTSTART:20990328T180000Z\r\n/);
  await choose(coach, 'Repeat next week', SINGLE);
  const start = dialogOf(coach, 'Repeat next week').getByLabel('Date and time');
  await expect(start).toHaveValue('2099-04-04T19:00');
  await coach.press('Send the event');
  await expect(cardsOf(coach, SINGLE)).toHaveCount(2);
  await cancel(coach, SINGLE, /28.*2099/);
  const lines = member.page.locator('.event-line');
  await lines.getByText(/^Cancelled: Regatta · Sat, Mar 28/).waitFor();
  await cardOf(member, SINGLE).getByText('This event is cancelled.').waitFor();
  await looksRight(coach, 'cancelled');
  await coach.press('Members and files');
  await coach.press('Coming events');
  const dates = datesOf(coach).filter({ hasText: SINGLE });
  await expect(dates).toHaveText([/Mar 28.*cancelled/, /Apr 4/]);
  await dates.last().getByRole('button', { name: SINGLE }).tap();
  await closes(coach);
}

async function cancel(coach: Person, title: string, date: RegExp): Promise<void> {
  await choose(coach, 'Cancel the event', title);
  const question = dialogOf(coach, 'Cancel this event?');
  await expect(question).toContainText(date);
  await expect(question.getByRole('button', { name: 'Keep the event' })).toBeFocused();
  await coach.press('Cancel the event');
  await closes(coach);
}

async function choose(person: Person, action: string, title = TITLE): Promise<void> {
  await closes(person);
  await cardOf(person, title).getByRole('button', { name: 'Message actions' }).press('Enter');
  const menu = dialogOf(person, 'Message actions');
  const copy = title === TITLE ? 'Post again' : 'Repeat next week';
  await menu.getByRole('button', { name: copy }).waitFor();
  assert.equal(await person.button('Close the poll').count(), 0);
  await menu.getByRole('button', { name: action, exact: true }).click();
}

async function calendarFile(person: Person, title: string, name: string): Promise<string> {
  const button = cardOf(person, title).getByRole('button', { name: 'Add to calendar' });
  const [file] = await Promise.all([person.page.waitForEvent('download'), button.tap()]);
  assert.equal(file.suggestedFilename(), name);
  return readFile(await file.path(), 'utf8');
}

async function downloaded(person: Person, button: string): Promise<string> {
  const [file] = await Promise.all([person.page.waitForEvent('download'), person.press(button)]);
  return readFile(await file.path(), 'utf8');
}
