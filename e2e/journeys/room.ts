import assert from 'node:assert/strict';
import { runCommand } from '@rockpool/desktop/testing';
import { encodeAppRequest } from '@rockpool/protocol/app';
import {
  addItem,
  itemOf,
  REPOSITORY,
  seesMoving,
  serveExamples,
  startCamera,
  statusSays,
} from '../kit/apps/examples.ts';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { journey, tags } from '../kit/journey.ts';
import { keepShot } from '../kit/options.ts';
import { Person } from '../kit/person.ts';
import { changeMember } from '../kit/pools/membership.ts';
import { expect } from '../kit/waiting.ts';

const SMALL = { reducedMotion: 'reduce', viewport: { width: 380, height: 720 } } as const;

/** Adds an item, and stays until its room is closed. */
const PROGRAM = `
import { join } from 'rockpool/room';
import * as Y from 'yjs';

const doc = new Y.Doc();
doc.getArray('items').push([new Y.Map([['text', 'Charts']])]);
const room = await join({ room: 'list' });
room.on('join', (peer) => room.send(Y.encodeStateAsUpdate(doc), { to: peer }));
room.on('closed', (error) => console.log(error.code));
`;

// The headless shell has no camera.
journey.use({ clusterOptions: { nodes: 3 }, usesHeadlessShell: false });

journey(
  '[APP-32] two members approve the examples, share a list and see each other, until a pass and a membership end',
  tags({ tier: 'ci', features: ['apps'] }),
  async ({ onCluster: test }) => {
    const { cluster } = test;
    await using examples = await serveExamples(cluster.origin);
    const [list, video] = [`${examples.origin}/list/`, `${examples.origin}/video/`];
    // Ada keeps Rockpool open beside the app. Ben has one tab.
    const home = await test.person('ada', { reducedMotion: 'reduce' });
    const ben = await test.person('ben', { ...SMALL, colorScheme: 'dark' });
    const harbour = await test.step('two people are in a pool', async () => {
      await home.createAccount(await cluster.firstAdminLink(), 'Ada');
      await home.createPool('Harbour');
      await ben.joinAsNewcomer(await home.invite(), 'Ben');
      const address = home.page.url();
      await home.createPool('Committee');
      return address;
    });
    const ada = await Person.in(home.page.context(), 'ada in the app');
    await test.step('a refusal returns to the app, which cannot frame the approval', async () => {
      await ada.open(list);
      await ada.page.getByText(examples.origin, { exact: true }).waitFor();
      const request = ada.page.url();
      await ada.press('Refuse');
      await statusSays(ada, 'APP_REFUSED');
      assert.equal(ada.page.url(), list);
      await ada.page.evaluate((src) => {
        document.body.append(Object.assign(document.createElement('iframe'), { src }));
      }, request);
      await expect.poll(() => ada.complaints.join()).toContain("frame-ancestors 'none'");
    });
    await test.step('an origin that the servers do not allow cannot be approved', async () => {
      const request = { returnTo: 'https://app.invalid/', key: new Uint8Array(65).fill(4) };
      await ada.open(`${cluster.origin}/#${encodeAppRequest(request)}`);
      await ada.page.getByLabel('Pool').selectOption({ label: 'Harbour' });
      await ada.press('Approve');
      await expect(ada.page.getByRole('alert')).toContainText('do not allow this app');
      await keepShot(ada, 'room-not-allowed');
    });
    await test.step('a member of two pools chooses one', async () => {
      await ada.open(list);
      await expect(ada.page.getByLabel('Pool')).toHaveValue('');
      await expect(ada.button('Approve')).toBeDisabled();
      await ada.page.getByLabel('Pool').selectOption({ label: 'Harbour' });
      await ada.press('Approve');
      await statusSays(ada, 'You are Ada. Nobody else');
      await addItem(ada, 'Oars');
    });
    await test.step('a member signs in first, and a tap that comes at once does not approve', async () => {
      await ben.open(list);
      await ben.button('Approve').waitFor();
      const request = ben.page.url();
      await ben.open('about:blank');
      const devTools = await ben.page.context().newCDPSession(ben.page);
      await devTools.send('Storage.clearDataForOrigin', {
        origin: cluster.origin,
        storageTypes: 'all',
      });
      await ben.open(request);
      await ben.press('Sign in');
      const early = await ben.page.evaluateHandle(tapApproveAtOnce);
      await ben.press('Sign in with a passkey');
      await expect(ben.page.getByLabel('Pool')).toHaveText('Harbour');
      await ben.page.getByText('It connects you, as Ben,').waitFor();
      await expect(ben.button('Approve')).toBeEnabled();
      assert.deepEqual(await early.jsonValue(), { taps: 1 });
      assert.deepEqual(await accessibilityFaults(ben.page), []);
      await keepShot(ben, 'room-approval');
      await ben.press('Approve');
      await statusSays(ben, 'You are Ben. Also here: Ada.');
    });
    await test.step('the list is the same for both, also after a reload', async () => {
      await itemOf(ben, 'Oars').check();
      await expect(itemOf(ada, 'Oars')).toBeChecked();
      await addItem(ben, '<b>Rope</b>');
      await itemOf(ada, '<b>Rope</b>').waitFor();
      await ben.reload();
      await expect(itemOf(ben, 'Oars')).toBeChecked();
      await keepShot(ben, 'room-list');
    });
    await test.step('a program adds an item, until its agent ends its pass', async () => {
      const desk = await AgentDevice.create();
      test.defer(() => desk.leave());
      await desk.joinAccount(home, 2);
      await home.page.keyboard.press('Escape');
      const pools = (...args: string[]) => desk.agent.run(['pools', ...args]);
      await expect.poll(async () => (await pools()).out).toContain('Harbour');
      const made = await pools('app-pass', 'Harbour', '--origin', list, '--days', '1');
      assert.equal(made.code, 0, made.errors);
      const program = runCommand(['--input-type=module', '--eval', PROGRAM], {
        rockpool: [process.execPath],
        cwd: REPOSITORY,
        env: { ROCKPOOL_APP_PASS: made.out },
      });
      await itemOf(ben, 'Charts').waitFor();
      const listed = (await pools('app-passes')).out;
      const [, id = ''] =
        new RegExp(`^(\\w{8}) +Harbour +${examples.origin} `, 'm').exec(listed) ?? [];
      assert.equal((await pools('end-app-pass', id)).code, 0, listed);
      const { code, out, errors } = await program;
      assert.deepEqual([code, out], [0, 'APP_PASS_ENDED\n'], errors);
      await desk.stop();
    });
    await test.step('a node is killed; the list goes on, and video plays', async () => {
      await cluster.killNode(1);
      await addItem(ada, 'Buckets');
      await itemOf(ben, 'Buckets').waitFor();
      for (const person of [ada, ben]) await person.open(video);
      for (const person of [ada, ben]) await startCamera(person);
      await seesMoving(ada, 'Ben');
      await seesMoving(ben, 'Ada');
      await keepShot(ada, 'room-video');
    });
    await test.step('a removed member is out of the room', async () => {
      await home.open(harbour);
      await changeMember(home, 'Ben', 'Remove from this pool');
      await statusSays(ben, 'APP_PASS_ENDED');
      await statusSays(ada, 'Nobody else is here');
      await expect(ada.page.locator('figcaption')).toHaveText(['Ada']);
    });
    await test.step('a member ends a pass in Settings, and the app must ask again', async () => {
      await home.page.keyboard.press('Escape');
      await home.openSetting('Connected apps');
      await home.page.getByRole('dialog').getByText(examples.origin).waitFor();
      assert.deepEqual(await accessibilityFaults(home.page), []);
      await keepShot(home, 'room-passes');
      await home.press('End the pass');
      await statusSays(home, 'The pass has ended.');
      await statusSays(ada, 'APP_PASS_ENDED');
      await ada.reload();
      await ada.button('Approve').waitFor();
    });
  },
);

/** Runs in the page. Presses Approve as soon as it is there, before any timer of the page can run. */
function tapApproveAtOnce() {
  const result = { taps: 0 };
  const observer = new MutationObserver(() => {
    const button = [...document.querySelectorAll('button')].find(
      (it) => it.textContent === 'Approve',
    );
    if (button === undefined || !document.querySelector('select')?.value) return;
    observer.disconnect();
    button.click();
    result.taps += 1;
  });
  observer.observe(document.body, { childList: true, subtree: true });
  return result;
}
