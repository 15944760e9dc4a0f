// How a call looks on a phone and a laptop, and what it says when the browser refuses.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { type ClusterTest, journey, report, tags } from '../kit/journey.ts';
import { useFaceCameras } from '../kit/live/face-camera.ts';
import { isAudible } from '../kit/live/sound.ts';
import { options } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { becomes, expect } from '../kit/waiting.ts';

const WIDE = { width: 320, height: 180 };
const UPRIGHT = { width: 180, height: 320 };

interface Scene {
  readonly test: ClusterTest;
  /** She has a laptop. */
  readonly ada: Person;
  /** He has a phone. */
  readonly ben: Person;
  readonly cleo: Person;
  readonly dora: Person;
}

journey(
  'whole pictures for two and four people, and refused sound',
  tags({ tier: 'nightly' }),
  async ({ onCluster: test }) => {
    const scene = await test.step('four people are in a pool', () => gather(test));
    await previewBroadcast(scene);
    await callOfTwo(scene);
    await callOfFour(scene);
    await float(scene);
    assert.deepEqual([...scene.ada.complaints, ...scene.ben.complaints], []);
  },
);

async function gather(test: ClusterTest): Promise<Scene> {
  const dora = await test.person('Dora');
  await dora.createAccount(await test.cluster.firstAdminLink(), 'Dora');
  await dora.createPool('Tide tables');
  const ada = await test.person('Ada', { viewport: { width: 1280, height: 800 } });
  const ben = await test.person('Ben', { viewport: { width: 390, height: 780 }, hasTouch: true });
  const cleo = await test.person('Cleo', { viewport: { width: 360, height: 500 } });
  for (const person of [ada, ben, cleo])
    await person.joinAsNewcomer(await dora.invite(), person.name);
  for (const [at, { page }] of [ada, ben, cleo, dora].entries())
    await useFaceCameras(page, { ...(at === 1 ? UPRIGHT : WIDE), hue: 30 + 80 * at });
  // They join from the bar, and not when it rings.
  for (const person of [ada, cleo, dora])
    await person.page.addLocatorHandler(person.button('Decline'), (button) => button.click());
  return { test, ada, ben, cleo, dora };
}

async function previewBroadcast({ test, ben }: Scene): Promise<void> {
  await test.step('a broadcast has a preview, and keeps the choice of devices', async () => {
    await ben.add('Start a broadcast');
    await ben.page.getByLabel('What to broadcast').selectOption('camera');
    await ben.page.getByLabel('Microphone', { exact: true }).selectOption({ index: 2 });
    await ben.page.locator('meter:not([value="0"])[value]').waitFor();
    await look('broadcast', ben);
    const button = await ben.button('Go live').boundingBox();
    assert.ok(button && button.y + button.height <= 780, 'it is in sight without scrolling');
    await ben.press('Go live');
    await ben.button('End the broadcast').waitFor();
  });
  await test.step('the broadcast can be ended while a call fills the window', async () => {
    await ben.call('Start a video call');
    await ben.page.locator('.call-window').getByLabel('End the broadcast').click();
    await becomes(() => ben.page.getByText('You are live').count(), 0);
    await ben.press('Close');
  });
}

async function callOfTwo({ test, ada, ben }: Scene): Promise<void> {
  await test.step('Ben sees himself before he calls, and Ada joins muted', async () => {
    await ben.call('Start a video call');
    await becomes(() => shapesAt(ben), ['upright']);
    await look('preview', ben);
    await expect(ada.button('Join')).toHaveCount(0);
    await ben.press('Start the call');
    await holdBackSound(ada);
    await ada.press('Join muted');
    await ben.page.getByRole('img', { name: 'Muted' }).waitFor();
    await becomes(() => shapesAt(ada), ['upright']);
  });
  await test.step('a browser that holds back the sound plays it after a click', async () => {
    await ada.button('Play the sound').waitFor();
    await look('refused', ada);
    await ada.press('Play the sound');
    await becomes(() => isAudible(ada.page, '.call-voices audio'), true);
    await ada.button('Play the sound').waitFor({ state: 'detached' });
  });
  await test.step('both pictures are whole', async () => {
    await ada.press('Camera');
    await becomes(() => shapesAt(ada), ['upright', 'wide']);
    await becomes(() => shapesAt(ben), ['wide', 'upright']);
    await look('two', ada, ben);
  });
  await test.step('Ben flips his camera, and has the microphone of his broadcast', async () => {
    await ben.press('Flip the camera');
    await ben.page.locator('[data-look=own] video:not([style*=scale])').waitFor();
    await ben.press('Sound and video');
    await expect(ben.page.getByLabel('Microphone', { exact: true })).not.toHaveValue('');
    await ben.page.keyboard.press('Escape');
  });
  await test.step('a refused speaker is told', async () => {
    await ada.press('Sound and video');
    await ada.page.getByLabel('Speaker', { exact: true }).selectOption({ index: 1 });
    await ada.page.getByText('does not use the speaker').waitFor({ state: 'attached' });
    await ada.page.getByLabel('Speaker', { exact: true }).selectOption({ index: 0 });
    await ada.page.getByText('does not use the speaker').waitFor({ state: 'detached' });
    await ada.page.keyboard.press('Escape');
  });
  await test.step('the call is made small, to read and write', async () => {
    await ada.press('Back to the messages');
    await ben.page.keyboard.press('Escape');
    await ada.say('Low tide is at six.');
    await ben.reads('Low tide is at six.');
    await look('small', ada, ben);
    for (const person of [ada, ben]) await person.press('Enlarge the call');
  });
}

async function float({ test, ada, ben }: Scene): Promise<void> {
  await test.step('the picture floats, also beside the messages, until Ben hangs up', async () => {
    const floats = () => ada.page.evaluate(() => document.pictureInPictureElement !== null);
    await ada.press('Picture in picture');
    await becomes(floats, true);
    await ada.press('Back to the messages');
    await ada.button('Enlarge the call').waitFor();
    await expect.poll(floats).toBeTruthy();
    await ben.press('Hang up');
    await becomes(floats, false);
  });
}

async function callOfFour({ test, ada, ben, cleo, dora }: Scene): Promise<void> {
  await test.step('Cleo and Dora join', async () => {
    for (const person of [cleo, dora]) {
      await person.press('Join');
      await person.press('Camera');
    }
    await becomes(() => shapesAt(ada), ['upright', 'wide', 'wide', 'wide']);
    await becomes(() => shapesAt(ben), ['wide', 'wide', 'wide', 'upright']);
    await becomes(() => isAudible(ada.page, '.call-voices > :nth-child(3) audio'), true);
    await becomes(() => isAudible(dora.page, '.call-voices > :nth-child(1) audio'), true);
    await becomes(async () => (await shapesAt(dora)).length, 4);
    await look('four', ada, ben);
  });
  await test.step('a screen is large, until Ada keeps Ben large', async () => {
    await cleo.press('Share your screen');
    for (const { page } of [ada, ben])
      await page.locator('[data-look=screen][data-large=true]').waitFor();
    await dora.page.locator('[data-look=screen]').waitFor();
    await becomes(async () => (await shapesAt(ben)).length, 5);
    await look('screen', ada, ben);
    await ada.page.getByRole('button', { name: /^Keep large: .?Ben/ }).click();
    await ada.page.locator('[data-large=true]', { hasText: 'Ben' }).waitFor();
  });
  for (const [person, left] of [[dora, 'With 2 others'] as const, [cleo, 'With Ben'] as const]) {
    await test.step(`${person.name}'s tab is killed`, async () => {
      const session = await person.page.context().newCDPSession(person.page);
      // The call gets no answer.
      session.send('Page.crash').catch(() => {});
      await person.page.waitForEvent('crash');
      const killedMs = Date.now();
      await ada.page.getByText(left).waitFor();
      report(`gone after ${Date.now() - killedMs} ms`);
    });
  }
}

/** The shape of each playing picture of the call, or `cut` if its tile has another one. */
function shapesAt({ page }: Person): Promise<string[]> {
  return page.locator('.call-tile video').evaluateAll((videos: HTMLVideoElement[]) =>
    videos
      .filter(({ videoWidth }) => videoWidth > 0)
      .map(({ videoWidth, videoHeight, clientWidth, clientHeight }) => {
        const shape = videoWidth / videoHeight;
        if (Math.abs(clientWidth / clientHeight / shape - 1) > 0.05) return 'cut';
        return shape > 1 ? 'wide' : 'upright';
      }),
  );
}

/** As Safari may: no sound before a click in the call, and no other speaker. */
async function holdBackSound({ page }: Person): Promise<void> {
  await page.evaluate(() => {
    const { play } = HTMLMediaElement.prototype;
    const refuse = () => Promise.reject(new DOMException('', 'NotAllowedError'));
    HTMLAudioElement.prototype.play = function () {
      if (window.event?.type !== 'click') return refuse();
      HTMLAudioElement.prototype.play = play;
      return play.call(this);
    };
    HTMLAudioElement.prototype.setSinkId = (id) => (id === '' ? Promise.resolve() : refuse());
  });
}

async function look(what: string, ...people: readonly Person[]): Promise<void> {
  const directory = options.shotsDirectory;
  for (const person of people) {
    if (directory) await person.screenshot(join(directory, `call-${what}-${person.name}.png`));
    // The journey goes on, so that it takes all screenshots, and fails at its end.
    person.complaints.push(...(await accessibilityFaults(person.page)));
  }
}
