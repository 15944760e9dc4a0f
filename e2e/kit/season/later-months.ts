// The club loses a phone, rests for four months, keeps its minutes, and outlasts its servers.
import { execFile } from 'node:child_process';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { runCommand } from '@rockpool/desktop/testing';
import { AgentDevice } from '../desktop/agent-device.ts';
import { smallPicture } from '../files/picture.ts';
import type { Person } from '../person.ts';
import { changeMember } from '../pools/membership.ts';
import { DAY_MS } from './calendar.ts';
import { CLUB, type Club, enter, rowOf, send, showMembers, toList } from './club.ts';
import { PRIVATE, said, WELCOME } from './first-weeks.ts';
import { expect, linger, softly } from './visits.ts';

const QUIET_DAYS = 122;
const MINUTES = 'The regatta is on 12 June.';
const AMENDED = 'The regatta is on 19 June.';

async function signIn(person: Person): Promise<void> {
  await person.press('Sign in with a passkey');
  await person.button('Sign in with a passkey').waitFor({ state: 'detached' });
}

async function write(person: Person, text: string): Promise<void> {
  await enter(person);
  await send(person, text);
}

async function toStart({ page }: Person): Promise<void> {
  await page.getByRole('region', { name: 'Conversation', exact: true }).press('Home');
}

export async function loseAndLeave(club: Club): Promise<void> {
  const { ada, ben, stub } = club;
  await club.passDays(35);
  const lost = ben.browser.subscription?.endpoint;
  await ben.replace();
  await ben.use("Ben's new phone removes the lost one at once", async (it) => {
    await signIn(it);
    await toList(it);
    await it.openSetting('Account');
    await it
      .list('Your devices')
      .getByRole('button', { name: /^Remove / })
      .click();
    await it.press('Remove with your passkey');
    await it.list('Your devices').waitFor();
    await it.press('Close');
    await ben.allowNotifications();
  });
  const sinceRemoval = stub.requests.length;
  await ben.use('the new phone has the private chat', async (it) => {
    await enter(it, 'Cam');
    await it.reads(PRIVATE);
  });
  await ben.use('the new phone has the conversation of the club', async (it) => {
    await enter(it);
    await toStart(it);
    await it.reads(WELCOME);
  });
  await club.atComputer('Fay', 'Fay leaves', async (it) => {
    await enter(it);
    await it.press('Leave');
    await it.page
      .getByRole('dialog')
      .getByRole('button', { name: /^Leave/ })
      .click();
    await rowOf(it, CLUB).waitFor({ state: 'detached' });
  });
  await ada.use('Ada removes Gus, and writes', async (it) => {
    await enter(it);
    await showMembers(it);
    await expect(it.list('Members')).not.toContainText('Fay');
    await changeMember(it, 'Gus', 'Remove from this pool');
    await it.press('Close details');
    await send(it, 'The new code is 4711');
  });
  await ben.answer(
    said('Ada', 'The new code is 4711'),
    'Ben reads it on the new phone',
    async (it) => {
      await it.reads('The new code is 4711');
      await expect(it.page.getByText(/Others may not see this|Not everybody may have/)).toHaveCount(
        0,
      );
      expect(stub.requests.slice(sinceRemoval).map(({ endpoint }) => endpoint)).not.toContain(lost);
    },
  );
  await club.atComputer('Gus', 'Gus learns of his removal, and nothing else', async (it) => {
    await it.page
      .getByText(/removed you from/)
      .first()
      .waitFor();
    await expect(it.page.locator('body')).not.toContainText('4711');
  });
}

export async function restForMonths(club: Club): Promise<void> {
  const { ada, ben, cam, dee, test } = club;
  // A phone that was used on two days stays signed in.
  await club.passDays(1);
  for (const phone of [ada, ben, cam, dee]) await phone.use(`${phone.name} looks once more`, enter);
  // The servers' timers do not notice a shift, and a start makes them clear what has expired.
  await test.cluster.stop();
  await club.passDays(QUIET_DAYS);
  await test.cluster.startAgain();
  const text = 'The season starts on Sunday';
  await cam.use('Cam writes without a prompt', (it) => write(it, text));
  await softly('Dee is woken', () => dee.isPushed(text));
  const update = said('Cam', text);
  await ada.answer(update, 'Ada reads it', async (it) => {
    await enter(it);
    await it.goToEnd();
    await it.reads(text);
  });
  await ben.answer(update, "Ben reads it, and finds the first week's photos", async (it) => {
    await enter(it);
    await it.goToEnd();
    await it.reads(text);
    await it.press('Members and files');
    await it.press('Media, files and links');
    await it.tile('IMG_3.jpg').last().click();
    await it.button('Save IMG_3.jpg').waitFor();
    for (const name of ['Photos and videos', 'Media, files and links']) {
      const dialog = it.page.getByRole('dialog', { name });
      await dialog.getByRole('button', { name: 'Close', exact: true }).click();
    }
  });
}

export async function keepMinutes(club: Club): Promise<void> {
  const computerOf = async (name: string) => {
    const device = await AgentDevice.create(['env', `NODE_OPTIONS=${club.calendar.nodeOptions}`]);
    club.test.defer(() => device.leave());
    await club.atComputer(name, `${name} adds the agent of a computer`, async (it) => {
      if (club.calendar.shiftMs >= QUIET_DAYS * DAY_MS) await signIn(it);
      await enter(it);
      await device.joinAccount(it, 2);
    });
    const run = async (...args: string[]) => {
      const { code, errors } = await device.agent.run(['folders', ...args]);
      expect(code, errors).toBe(0);
    };
    const root = join(device.directory, 'Minutes');
    await mkdir(root);
    const path = join(root, 'March.txt');
    const minutes = () => readFile(path, 'utf8').catch(() => 'no file');
    return { device, root, path, run, minutes, names: () => readdir(root) };
  };
  const first = await computerOf('Eve');
  await softly('Eve shares the minutes, and says so', async () => {
    await writeFile(first.path, MINUTES);
    await first.run('share', first.root, '--to', CLUB);
    await first.device.sendMessage('The minutes are in our folder', CLUB);
  });
  const second = await computerOf('Hal');
  await softly("Hal's computer joins the folder", async () => {
    await second.run('join', 'Minutes', second.root);
    await expect.poll(second.minutes).toBe(MINUTES);
  });
  await Promise.all([first.device.stop(), second.device.stop()]);
  const update = said('Eve', 'The minutes are in our folder');
  await club.ada.answer(
    update,
    'Ada reads them while no computer is on, and adds a photo',
    async (it) => {
      const dialog = it.page.getByRole('dialog');
      // One banner shows at a time, and she has left this one unanswered since the club has grown.
      await it.press('Stay the only owner');
      await it.press('Open folder');
      const file = {
        name: 'Jetty.png',
        mimeType: 'image/png',
        buffer: Buffer.from(smallPicture()),
      };
      await dialog.locator('input[type=file]').setInputFiles(file);
      await it.button('Jetty.png').waitFor();
      await dialog.getByText('Up to date').waitFor();
      await it.press('March.txt');
      await dialog.getByText(MINUTES).waitFor();
    },
  );
  await softly('the second computer gets the photo, and edits the minutes', async () => {
    second.device.agent.start();
    await expect.poll(second.names).toContain('Jetty.png');
    await writeFile(second.path, AMENDED);
    // Nothing else says that a change has left, so Hal leaves his computer on for a moment.
    await new Promise((resolve) => setTimeout(resolve, 10_000));
  });
  await second.device.stop();
  await softly('the first computer gets both while the second is off', async () => {
    first.device.agent.start();
    await expect.poll(first.minutes).toBe(AMENDED);
    await expect.poll(first.names).toContain('Jetty.png');
  });
  await first.device.stop();
}

export async function outlastServers(club: Club): Promise<void> {
  const { ada, ben, cam } = club;
  const { cluster } = club.test;
  const [data, snapshot] = [cluster.dataDirectory, join(club.directory, 'snapshot')];
  const copy = (from: string, to: string) => promisify(execFile)('cp', ['-a', from, to]);
  const operate = (...args: string[]) => {
    const env = { NODE_OPTIONS: club.calendar.nodeOptions };
    return runCommand([...args, '--data', join(data, 'node-1')], { env });
  };
  await club.passDays(1);
  const letStart = await cluster.keepDown(1);
  await cam.use('a node is dead, and Cam writes', (it) => write(it, 'Is anybody there?'));
  await ada.answer(said('Cam', 'Is anybody there?'), 'Ada notices nothing', (it) =>
    it.reads('Is anybody there?'),
  );
  letStart();
  await cluster.stop();
  await copy(data, snapshot);
  await club.passDays(1);
  await cluster.startAgain();
  let link = '';
  await ada.use('after the restart Ada invites, and writes', async (it) => {
    await write(it, 'Max joins us');
    link = await it.invite();
  });
  await club.atComputer('Max', 'Max joins', async (it) => {
    await it.joinAsNewcomer(link, 'Max');
    await it.say('Hello from Max');
    await linger(it);
    // A newcomer's page is busy with the history. He stays while the browser warns that his message has not left.
    await expect.poll(() => it.isClosingWarnedOf()).toBe(false);
  });
  await ada.answer(said('Max', 'Hello from Max'), 'Ada sees Max', (it) =>
    it.reads('Hello from Max'),
  );
  await cluster.stop();
  await rm(data, { recursive: true });
  await copy(snapshot, data);
  await club.passDays(1);
  await cluster.startAgain();
  await ada.use("yesterday's snapshot is back, and Ada has lost nothing", async (it) => {
    await enter(it);
    await it.goToEnd();
    await it.reads('Hello from Max');
    await expect
      .poll(async () => (await operate('status')).out, { intervals: [3_000] })
      .toContain('grace --begin');
  });
  await softly('the operator does what the status says', async () => {
    expect((await operate('grace', '--begin')).code).toBe(0);
  });
  await ada.use('Ada writes', (it) => write(it, 'We are back'));
  await club.atComputer('Max', 'Max is still a member', async (it) => {
    await enter(it);
    await it.goToEnd();
    await it.reads('We are back');
  });
  await ben.answer(said('Ada', 'We are back'), 'Ben has what Ada has written', async (it) => {
    for (const text of ['We are back', 'Max joins us']) await it.reads(text);
  });
  // [DIR-33] Ben has never seen the join, and the servers add it to the chain only now.
  await softly('the grace period ends', async () => {
    expect((await operate('grace', '--end')).code).toBe(0);
  });
  await ben.use('Ben has all that was written', (it) => it.reads('Hello from Max'));
}

export async function restoreBackup(club: Club): Promise<void> {
  const { cluster } = club.test;
  const [data, backup] = [cluster.dataDirectory, join(club.directory, 'club.backup')];
  const operate = async (...args: string[]) => {
    const env = { NODE_OPTIONS: club.calendar.nodeOptions };
    const { code, errors } = await runCommand([...args, '--data', data], { env });
    expect(code, errors).toBe(0);
  };
  await operate('backup', backup);
  await cluster.stop();
  // Only the launcher's choice of ports is kept.
  for (const name of await readdir(data))
    if (name !== 'launcher.json') await rm(join(data, name), { recursive: true });
  await club.passDays(1);
  const launcher = JSON.parse(await readFile(join(data, 'launcher.json'), 'utf8'));
  const nodes: { name: string; peerPort: number }[] = launcher.nodes;
  const list = nodes.map(({ name, peerPort }) => `${name}=127.0.0.1:${peerPort}`).join();
  await operate('restore', backup, '--nodes', list);
  await cluster.startAgain();
  const text = 'The server is new';
  await club.ada.use('after the restore Ada writes', (it) => write(it, text));
  await club.ben.answer(said('Ada', text), "Ben's phone has stayed locked, and he reads it", (it) =>
    it.reads(text),
  );
}
