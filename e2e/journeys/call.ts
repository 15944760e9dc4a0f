// A call of three in the NAT laboratory: Ada and Ben in their homes, Cleo on the internet between them.
import assert from 'node:assert/strict';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { openBrowserIn } from '../kit/browser/namespace-browser.ts';
import { BrowserTest, journey, report, requires, tags } from '../kit/journey.ts';
import { BoardPage } from '../kit/live/board-page.ts';
import {
  CounterReader,
  unplugCamera,
  useCounterCamera,
  useScreenWithSound,
} from '../kit/live/counter-camera.ts';
import { isAudible } from '../kit/live/sound.ts';
import { LabServers } from '../kit/nat/lab-servers.ts';
import { INTERNET, NatLab } from '../kit/nat/nat-lab.ts';
import { Person } from '../kit/person.ts';
import { becomes, expect } from '../kit/waiting.ts';

const ORDINARY = { nat: 'port-restricted' } as const;

interface Scene {
  readonly test: BrowserTest;
  readonly lab: NatLab;
  readonly servers: LabServers;
  readonly people: readonly [ada: Person, ben: Person, cleo: Person];
}

requires(() => NatLab.missingRequirement());

journey(
  'a call of three survives a change of network and the death of all servers',
  tags({ tier: 'ci', features: ['calls'], runsAlone: true }),
  async ({ running }) => {
    const lab = running.adopt(await NatLab.build(), (it) => it.remove());
    const servers = running.adopt(await LabServers.start(lab), (it) => it.end());
    for (const home of ['a', 'b'] as const) await lab.setHome(home, { nat: 'symmetric' });
    const arrive = async (name: string, place: string) => {
      const opened = running.adopt(await openBrowserIn(lab.spaces.enter(place), {}), (it) =>
        it.close(),
      );
      return Person.arrive(opened.browser, name);
    };
    const [ada, ben] = [await arrive('Ada', 'a'), await arrive('Ben', 'b')];
    const people = [ada, ben, await arrive('Cleo', INTERNET)] as const;
    const browser = ada.page.context().browser();
    if (browser === null) throw new Error('the page has no browser');
    const scene = { test: new BrowserTest(browser), lab, servers, people };
    await scene.test.step('three people are in a pool', () => gather(scene));
    await withoutDirectPath(scene);
    await survive(scene);
    await useControls(scene);
    await part(scene);
  },
);

const tileOf = (index: number) => `.call-tile:not([data-look]):nth-of-type(${index})`;
const voiceOf = (index: number) => `.call-voices > :nth-child(${index}) audio`;

async function gather({ servers, people }: Scene): Promise<void> {
  const [ada, ...others] = people;
  await ada.createAccount(await servers.firstAdminLink());
  await ada.createPool('Two shores');
  for (const other of others) await other.joinAsNewcomer(await ada.invite());
  for (const person of people) {
    await person.rename(person.name);
    await useCounterCamera(person.page);
    // Without a graphics processor, pictures that fill a large window take most of the machine.
    await person.page.setViewportSize({ width: 400, height: 600 });
  }
}

async function withoutDirectPath({ test, people: [ada, ben, cleo] }: Scene): Promise<void> {
  await test.step('two people behind strict routers are told that they cannot connect', async () => {
    await ada.call();
    await ben.press('Accept');
    await cleo.press('Decline');
    await ada.page.getByRole('alert').getByText('You and Ben cannot hear each other').waitFor();
  });
}

async function survive({ test, lab, servers, people }: Scene): Promise<void> {
  const [ada, , cleo] = people;
  // Their call connects by itself once the routers allow it.
  for (const home of ['a', 'b'] as const) {
    await lab.setHome(home, ORDINARY);
    await servers.cutConnections(home);
  }
  await cleo.press('Join');
  await cleo.page.locator('.call-window h2:focus').waitFor();
  for (const person of people) await person.press('Camera');
  const readers = await Promise.all(
    people.flatMap(({ page }) =>
      [1, 2].map((at) => CounterReader.start(page, `${tileOf(at)} video`)),
    ),
  );
  const allSeeAndHear = async (sinceMs: number) => {
    await Promise.all(readers.map((reader) => reader.after(Date.now() + 1_000, 10)));
    const seen = await Promise.all(readers.map((reader) => reader.after(sinceMs, 1)));
    for (const { page, name } of people)
      for (const at of [1, 2]) assert.ok(await isAudible(page, voiceOf(at)), name);
    return Math.max(...seen.map(({ gapMs }) => gapMs));
  };
  await test.step('all three see and hear each other', () => allSeeAndHear(Date.now()));
  await test.step('Ada moves to another network', async () => {
    const movedMs = Date.now();
    await lab.moveToOther('a', ORDINARY);
    report(`the longest gap: ${await allSeeAndHear(movedMs)} ms`);
  });
  await test.step('all servers are killed', async () => {
    for (const node of [1, 2, 3]) await servers.killNode(node);
    await ada.hearsOfServers(/./);
    await allSeeAndHear(Date.now());
  });
}

/** What is on its way is still played, so this waits. */
const hearsAda = (ben: Person, isHeard: boolean) =>
  becomes(() => isAudible(ben.page, voiceOf(1)), isHeard);

async function useControls({ test, people: [ada, ben] }: Scene): Promise<void> {
  await test.step('Ada makes the call small, writes, and mutes', async () => {
    await ada.press('Back to the messages');
    await ada.say('the tide turns at six');
    await ben.page
      .locator('.call-window')
      .getByText(/new message/)
      .waitFor();
    // The whiteboard covers the call's panel, so it has these controls too.
    const board = new BoardPage(ada.page);
    await board.open();
    await board.press('Mute');
    await board.press('Close');
    await ben.page.getByRole('img', { name: 'Muted' }).waitFor();
    await hearsAda(ben, false);
    await ada.press('Enlarge the call');
  });
  await test.step('the sound of her screen is heard while she is muted', async () => {
    await useScreenWithSound(ada.page);
    await ada.press('Share your screen');
    const screen = '[data-look=screen][data-large=true] video';
    await (await CounterReader.start(ben.page, screen)).after(Date.now(), 3);
    await hearsAda(ben, true);
    assert.deepEqual(await accessibilityFaults(ben.page), []);
    await ada.press('Share your screen');
  });
  await test.step('the space bar talks, although a button has the focus', async () => {
    await ada.press('Sound and video');
    await ada.page.getByLabel('Microphone', { exact: true }).selectOption({ index: 1 });
    await ada.page.getByRole('switch', { name: 'Push to talk' }).check();
    await ada.page.keyboard.press('Escape');
    await ada.button('Sound and video').and(ada.page.locator(':focus')).waitFor();
    await hearsAda(ben, false);
    await ada.page.keyboard.down('Space');
    await hearsAda(ben, true);
    await ada.page.keyboard.up('Space');
    await hearsAda(ben, false);
    await expect(ada.page.locator('dialog[open]')).toHaveCount(1);
  });
}

async function part({ test, lab, people: [ada, ben, cleo] }: Scene): Promise<void> {
  await test.step('a camera disappears, and somebody leaves', async () => {
    await unplugCamera(cleo.page);
    await cleo.page.getByText('The camera is gone').waitFor();
    await cleo.press('Hang up');
    await cleo.messageField.and(cleo.page.locator(':focus')).waitFor();
    await ada.page.getByText('With Ben').waitFor();
    await ben.page.getByText('With Ada').waitFor();
  });
  await test.step('a network is cut', async () => {
    await lab.disconnect('a', 'eth1');
    const cutMs = Date.now();
    await ben.page.getByText('The connection to Ada is lost').waitFor();
    await ben.page.getByText('Nobody else is here').waitFor();
    report(`Ada was gone after ${Date.now() - cutMs} ms`);
  });
}
