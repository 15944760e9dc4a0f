// Twelve people, their devices, and the days that pass for all of them.
import { join } from 'node:path';
import type { BrowserContextOptions } from 'playwright-core';
import { showsPool } from '../browser/web-app.ts';
import type { ClusterTest } from '../journey.ts';
import { message } from '../messages/message-actions.ts';
import type { Person } from '../person.ts';
import { shiftClock } from '../released/shift-clock.ts';
import { DAY_MS } from './calendar.ts';
import { nodesHaveTheTime } from './node-time.ts';
import { Phone, type Surroundings } from './phone.ts';
import { AWAY, linger, PATIENCE_MS, visit } from './visits.ts';

export const CLUB = 'Club';

export type Club = Awaited<ReturnType<typeof gatherClub>>;

export async function gatherClub(test: ClusterTest, directory: string, world: Surroundings) {
  const buy = async (name: string) => {
    const phone = await Phone.buy(name, join(directory, name), world);
    test.defer(() => phone.close());
    return phone;
  };
  const phones = await Promise.all([buy('Ada'), buy('Ben'), buy('Cam'), buy('Dee')]);
  const [ada, ben, cam, dee] = phones;
  const browsers = new Map<string, Person>();
  /** The browser of this name, which is new at first. */
  const browserOf = async (name: string, device?: BrowserContextOptions) => {
    const known = browsers.get(name);
    if (known) return known;
    const person = await test.person(name, { reducedMotion: 'reduce', ...device });
    person.page.context().setDefaultTimeout(PATIENCE_MS);
    await person.page.context().addInitScript(shiftClock, world.calendar.shiftMs);
    browsers.set(name, person);
    return person;
  };
  return {
    ...{ test, directory, ada, ben, cam, dee, browserOf },
    ...world,
    /** Somebody opens Rockpool on a computer, acts, and closes it. */
    async atComputer(name: string, what: string, act: (person: Person) => Promise<unknown>) {
      const person = await browserOf(name);
      await person.open(world.origin);
      await visit(person, what, () => act(person));
      await linger(person);
      await person.open(AWAY);
    },
    async passDays(days: number): Promise<void> {
      const ms = days * DAY_MS;
      for (const phone of phones) await phone.sleepFor(ms);
      for (const { page } of browsers.values()) await page.context().addInitScript(shiftClock, ms);
      await world.calendar.advance(ms);
      await nodesHaveTheTime(world.origin);
    },
  };
}

export async function toList(person: Person): Promise<void> {
  const [back, list] = [person.button('All pools'), person.button('New pool')];
  await back.or(list).filter({ visible: true }).first().waitFor();
  if (await back.isVisible()) await back.click();
}

export async function enter(person: Person, name = CLUB): Promise<void> {
  await toList(person);
  // Another row's newest message may begin with this name.
  await rowOf(person, name).getByRole('button').first().click();
  await showsPool(person, name);
}

export function rowOf({ page }: Person, name: string) {
  const named = page.locator('.pool-rail-name').getByText(name, { exact: true });
  return page.locator('.pool-rail-list li').filter({ has: named });
}

export async function startChat(person: Person, partner: string): Promise<void> {
  await toList(person);
  await person.press('New chat');
  const dialog = person.page.getByRole('dialog');
  await dialog.getByRole('button', { name: new RegExp(`^${partner}`) }).click();
  await person.page.getByRole('heading', { level: 1, name: partner, exact: true }).waitFor();
}

/** A narrow window hides the members, and the details list only some of many. */
export async function showMembers(person: Person): Promise<void> {
  if (!(await person.list('Members').isVisible())) await person.press('Members and files');
  await person.list('Members').waitFor();
  const all = person.page.getByRole('button', { name: /^Show all \d+ members/ });
  if (await all.isVisible()) await all.click();
}

export async function askPoll(person: Person, question: string, answers: readonly string[]) {
  await person.add('Start a poll');
  await person.page.getByRole('textbox', { name: 'Question' }).fill(question);
  for (const [at, answer] of answers.entries())
    await person.page.getByRole('textbox', { name: `Answer ${at + 1}` }).fill(answer);
  await person.press('Ask');
  await person.page.getByRole('dialog').waitFor({ state: 'detached' });
}

export async function vote(person: Person, answer: string): Promise<void> {
  await person.page.getByRole('checkbox', { name: answer }).click();
}

/** How soon the tick comes depends on the machine, so a person waits for it. */
export function hasLeft(person: Person, words: string): Promise<void> {
  const marks = '[data-mark=left], [data-mark=delivered], [data-mark=withAll], [data-mark=seen]';
  return message(person, words).locator(marks).first().waitFor();
}

export async function send(person: Person, text: string): Promise<void> {
  await person.say(text);
  await hasLeft(person, text);
}
