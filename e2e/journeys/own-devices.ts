import { causesNotice } from '../kit/browser/brief-states.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { smallPicture } from '../kit/files/picture.ts';
import { type ClusterTest, journey, report, tags } from '../kit/journey.ts';
import { act, forwardTo, message } from '../kit/messages/message-actions.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { expect } from '../kit/waiting.ts';

const OWN = 'My devices';
const TIDES = 'Tide tables';
const BOOKS = 'Book club';
const NAME = 'Ada Lindgren';
const PHONE = { viewport: { width: 390, height: 800 }, isMobile: true, hasTouch: true };

journey(
  'a laptop, a phone and an agent share notes, drafts and read marks with a new browser',
  tags({ tier: 'ci', features: ['own-devices'] }),
  async ({ onCluster: test }) => {
    const agent = await AgentDevice.create();
    try {
      await run(test, agent);
    } finally {
      await agent.leave();
    }
  },
);

async function run(test: ClusterTest, agent: AgentDevice): Promise<void> {
  const laptop = await test.person('laptop');
  const phone = await test.person('phone', PHONE);
  const fresh = await test.person('new browser');

  await test.step('somebody has a name, a picture, two pools and an agent', async () => {
    await laptop.createAccount(await test.cluster.firstAdminLink());
    await laptop.rename(NAME);
    await choosePicture(laptop);
    await laptop.createPool(BOOKS);
    await laptop.createPool(TIDES);
    await agent.joinAccount(laptop, 2);
    await laptop.say('low water at six');
  });
  await test.step('a note, a file and a saved message reach the phone', async () => {
    await laptop.passkeys.copyTo(phone.passkeys);
    await phone.signIn(test.cluster.origin);
    await laptop.list('Messages').getByText('low water at six').hover();
    await laptop.press('Forward');
    await causesNotice(laptop, 'Forwarded to', () => forwardTo(laptop.page, OWN));
    await openPool(laptop, OWN);
    await laptop.say('milk and bread');
    await laptop.drop('ticket.png', 'image/png', smallPicture());
    await openPool(phone, OWN);
    await phone.reads(`${NAME} in ${TIDES}: low water at six`);
    await phone.reads('milk and bread');
    await phone.previews('ticket.png');
    await laptop.list('Messages').locator('[data-mark=withAll]').last().waitFor();
    await laptop.list('Devices').getByText('Phone · online').waitFor();
    await laptop.list('Sent and received').getByText('Received on').first().waitFor();
  });
  await test.step('a link of the phone is listed on the laptop, and revoked there', async () => {
    await act(phone, 'ticket.png', 'Link for non-members');
    await phone.press('Create a link');
    await laptop.page.getByText(/^Works while Rockpool is open on/).waitFor();
    await keepShot(laptop, 'own-devices-link');
    await laptop.press('Revoke');
    await phone.page.getByText('The link has ended.').waitFor();
    await phone.page.keyboard.press('Escape');
  });
  await test.step('a draft follows to the phone, and is gone when it is sent there', async () => {
    await laptop.messageField.fill('call the harbour');
    await openPool(laptop, BOOKS);
    await listed(laptop, OWN).getByText('Draft: call the harbour').waitFor();
    await phone.page.waitForFunction(
      () => document.querySelector('textarea')?.value === 'call the harbour',
    );
    await phone.press('Send');
    await listed(laptop, OWN).getByText('Draft:').waitFor({ state: 'detached' });
  });
  await test.step('a note from the phone is unread until it is read', async () => {
    await listed(laptop, OWN).getByText('unread').waitFor();
    await openPool(laptop, OWN);
    await laptop.reads('call the harbour');
    await listed(laptop, OWN).getByText('unread').waitFor({ state: 'detached' });
    await openPool(laptop, BOOKS);
    await phone.say('buy stamps');
    await listed(laptop, OWN).getByText('1 unread').waitFor();
    await phone.list('Messages').locator('[data-mark=withAll]').last().waitFor();
  });
  await test.step('a phone that changes pools gets the new message', async () => {
    await laptop.say('chapter three');
    await phone.press('All pools');
    const startedMs = performance.now();
    await listed(phone, BOOKS).click();
    await phone.reads('chapter three');
    const tookMs = Math.round(performance.now() - startedMs);
    report(`${tookMs} ms from the tap to the pool's new message`);
    await phone.say('on the bus');
    await phone.say('nearly there');
    await laptop.reads('nearly there');
    await expect(message(laptop, 'on the bus').locator('.entry-device')).toHaveCount(1);
    await expect(laptop.list('Messages').locator('.entry-device')).toHaveCount(1);
    await keepShot(laptop, 'own-devices-changed');
  });
  await test.step('with only the agent online, a new browser has names and messages', async () => {
    await agent.waitForMessage('nearly there');
    await laptop.passkeys.copyTo(fresh.passkeys);
    await Promise.all([laptop.leave(), phone.leave()]);
    await fresh.signIn(test.cluster.origin);
    const startedMs = performance.now();
    await fresh.reads('chapter three');
    await fresh.page.getByRole('heading', { name: BOOKS, level: 1 }).waitFor();
    await fresh.page.getByRole('button', { name: NAME }).locator('img').waitFor();
    await listed(fresh, TIDES).getByText('low water at six').waitFor();
    await listed(fresh, OWN).getByText('buy stamps').waitFor();
    report(`${Math.round(performance.now() - startedMs)} ms after the sign-in`);
    // The other notes were read before this browser existed.
    await listed(fresh, OWN).getByText('1 unread').waitFor();
    await openPool(fresh, OWN);
    await fresh.reads('milk and bread');
    await fresh.list('Devices').getByText('Phone · last seen').waitFor();
  });
}

function listed(person: Person, pool: string) {
  return person.page
    .getByLabel('Pools', { exact: true })
    .getByRole('button', { name: new RegExp(`^${pool}`) });
}

async function openPool(person: Person, pool: string): Promise<void> {
  if (await person.button('All pools').isVisible()) await person.press('All pools');
  await listed(person, pool).click();
}

async function choosePicture(person: Person): Promise<void> {
  await person.page.getByRole('button', { name: 'Change name or picture' }).click();
  const chooser = person.page.waitForEvent('filechooser');
  await person.press('Choose a picture');
  const buffer = Buffer.from(smallPicture());
  await (await chooser).setFiles({ name: 'me.png', mimeType: 'image/png', buffer });
  await person.button('Remove the picture').waitFor();
  await person.press('Save');
  await person.page.getByRole('dialog').waitFor({ state: 'detached' });
}
