// A call of three in the NAT laboratory: Ada and Ben in their homes, Cleo on the internet between them.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { accessibilityFaults } from '../kit/accessibility.ts';
import { BoardPage } from '../kit/board-page.ts';
import { BrowserTest, type Journey } from '../kit/journey.ts';
import { chooseLive } from '../kit/live/audience.ts';
import { CounterReader, unplugCamera, useCounterCamera } from '../kit/live/counter-camera.ts';
import { isAudible } from '../kit/live/sound.ts';
import { openBrowserIn } from '../kit/namespace-browser.ts';
import { LabServers } from '../kit/nat/lab-servers.ts';
import { INTERNET, NatLab } from '../kit/nat/nat-lab.ts';
import { Person } from '../kit/person.ts';

const ORDINARY = { nat: 'port-restricted' } as const;

interface Scene {
  readonly test: BrowserTest;
  readonly lab: NatLab;
  readonly servers: LabServers;
  readonly people: readonly [ada: Person, ben: Person, cleo: Person];
}

export const journey: Journey = {
  name: 'call',
  tier: 'ci',
  summary: 'a call of three survives a change of network and the death of all servers',
  missingRequirement: () => NatLab.missingRequirement(),
  async runStandalone(options, report) {
    await using running = new AsyncDisposableStack();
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
    const scene = { test: new BrowserTest(browser, options, report), lab, servers, people };
    await scene.test.step('three people are in a pool', () => gather(scene));
    try {
      await withoutDirectPath(scene);
      await survive(scene);
      await useControls(scene);
    } catch (error) {
      for (const { name, page, complaints } of people)
        report(
          `${name} sees: ${await page.getByRole('main').locator('> :first-child').ariaSnapshot()}\n${complaints.join('\n')}`,
        );
      throw error;
    }
  },
};

const tileOf = (index: number) => `.call-tile:not([data-look]):nth-of-type(${index})`;

async function gather({ servers, people }: Scene): Promise<void> {
  const [ada, ...others] = people;
  await ada.createAccount(await servers.firstAdminLink());
  await ada.createPool('Two shores');
  for (const other of others) await other.joinAsNewcomer(await ada.invite());
  for (const person of people) {
    await person.rename(person.name);
    await useCounterCamera(person.page);
  }
}

async function withoutDirectPath({ test, people: [ada, ben] }: Scene): Promise<void> {
  await test.step('two people behind strict routers are told that they cannot connect', async () => {
    await chooseLive(ada, 'Start a call');
    await ben.press('Join');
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
  await cleo.page.locator('.live-panel:focus').waitFor();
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
      for (const at of [1, 2]) assert.ok(await isAudible(page, `${tileOf(at)} audio`), name);
    return Math.max(...seen.map(({ gapMs }) => gapMs));
  };
  await test.step('all three see and hear each other', () => allSeeAndHear(Date.now()));
  await test.step('Ada moves to another network', async () => {
    const movedMs = Date.now();
    await lab.moveToOther('a', ORDINARY);
    test.note(`the longest gap: ${await allSeeAndHear(movedMs)} ms`);
  });
  await test.step('all servers are killed', async () => {
    for (const node of [1, 2, 3]) await servers.killNode(node);
    await ada.hearsOfServers(/./);
    await allSeeAndHear(Date.now());
  });
}

async function useControls({ test, people: [ada, ben, cleo] }: Scene): Promise<void> {
  const adaAtBen = `${tileOf(1)} audio`;
  const untilHeard = async (isHeard: boolean) => {
    // What is on its way is still played.
    if ((await isAudible(ben.page, adaAtBen)) === isHeard) return;
    await ben.page.waitForTimeout(1_000);
    assert.equal(await isAudible(ben.page, adaAtBen), isHeard);
  };
  await test.step('mute, and push to talk', async () => {
    // The whiteboard covers the call's panel, so it has these controls too.
    const board = new BoardPage(ada.page);
    await board.open();
    await board.press('Mute');
    await board.press('Close');
    await ben.page.getByRole('img', { name: 'Muted' }).waitFor();
    await untilHeard(false);
    await ada.press('Microphone, camera and speaker');
    await ada.page.getByLabel('Microphone', { exact: true }).selectOption({ index: 1 });
    await ada.page.getByRole('switch', { name: 'Push to talk' }).check();
    await ada.page.keyboard.press('Escape');
    await untilHeard(false);
    await ada.button('Hold to talk').focus();
    await ada.page.keyboard.down('Space');
    await untilHeard(true);
    await ada.page.keyboard.up('Space');
    await untilHeard(false);
  });
  await test.step('a screen is shared', async () => {
    await ada.page.evaluate(() => {
      navigator.mediaDevices.getDisplayMedia = () =>
        navigator.mediaDevices.getUserMedia({ video: true });
    });
    await ada.press('Share your screen');
    await (await CounterReader.start(ben.page, '[data-look=screen] video')).after(Date.now(), 3);
    assert.deepEqual(await accessibilityFaults(ben.page), []);
    const directory = test.options.shotsDirectory;
    for (const person of [ada, ben])
      if (directory) await person.screenshot(join(directory, `call-${person.name}.png`));
  });
  await test.step('a camera disappears, and somebody leaves', async () => {
    await unplugCamera(cleo.page);
    await cleo.page.getByText('The camera is gone').waitFor();
    await cleo.press('Hang up');
    await cleo.messageField.and(cleo.page.locator(':focus')).waitFor();
    await ben.page.getByText('With 1 other device').waitFor();
  });
}
