// Draws the picture of README.md: three people use a real cluster, and two of their screens are put side by side. Run
// `npx node e2e/draw-readme-picture.ts` after the look of the web client has changed. It needs a font with colour emoji.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { choosePool, showsPool } from './kit/browser/web-app.ts';
import { useFileInputs } from './kit/files/save-dialog.ts';
import { drawSeascapes } from './kit/files/seascapes.ts';
import { type ClusterTest, runOnServers } from './kit/journey.ts';
import { act } from './kit/messages/message-actions.ts';
import type { Person } from './kit/person.ts';
import { choosePicture, inSettings } from './kit/pools/pool-settings-steps.ts';
import { RunningCluster } from './kit/servers/cluster.ts';

const PICTURE = join(import.meta.dirname, '..', 'docs', 'rockpool.webp');
const PICTURE_BYTES_MAX = 150_000;
const ACTION_TIMEOUT_MS = 20_000;
const SCALE = 1.5;
const COMPUTER = { width: 940, height: 720 };
const PHONE = { width: 360, height: 748 };
const CLUB = 'Rowing club';
const TRIP = 'Island trip';

await runOnServers(await RunningCluster.start({ nodes: 1 }), draw);

async function draw(test: ClusterTest): Promise<void> {
  const device = {
    viewport: COMPUTER,
    deviceScaleFactor: SCALE,
    reducedMotion: 'reduce',
    locale: 'en-GB',
    timezoneId: zoneWhereItIsEvening(),
  } as const;
  const ada = await test.person('Ada', device);
  const ben = await test.person('Ben', { ...device, colorScheme: 'dark', hasTouch: true });
  const cleo = await test.person('Cleo', { ...device, deviceScaleFactor: 1 });
  for (const { page } of [ada, ben, cleo]) page.setDefaultTimeout(ACTION_TIMEOUT_MS);
  const photos = await drawSeascapes(test.browser);
  await ada.createAccount(await test.cluster.firstAdminLink(), ada.name);
  await ada.createPool('Book club');
  await cleo.joinAsNewcomer(await ada.invite(), cleo.name);
  await giveEmblem(test.browser, ada, '📚', '#fde7c4');
  await cleo.say('Chapter nine next?');
  await ada.createPool(TRIP);
  await ben.joinAsNewcomer(await ada.invite(), ben.name);
  await giveEmblem(test.browser, ada, '🏝️', '#bfe6f5');
  await cleo.joinAsMember(await ada.invite());
  await ada.createPool(CLUB);
  await ben.joinAsMember(await ada.invite());
  await giveEmblem(test.browser, ada, '🚣', '#ffd3c4');
  await cleo.joinAsMember(await ada.invite());
  await Promise.all([chooseColour(ada, 215), chooseColour(ben, 150), chooseColour(cleo, 325)]);
  await planTrip(ada, ben, cleo);
  await talkInClub(ada, ben, cleo, photos);
  await choosePool(ben, TRIP);
  await ben.page.setViewportSize(PHONE);
  await showsPool(ben, TRIP);
  await cleo.say('See you at the slipway at seven!');
  await ada.reads('See you at the slipway at seven!');
  await ada.page.getByText('is typing').first().waitFor({ state: 'hidden' });
  for (const offer of ['No notifications for now', 'Do without the introduction'])
    await ada.press(offer);
  await ben.press('No notifications for now');
  const picture = await sideBySide(test.browser, await screenOf(ada), await screenOf(ben));
  assert.ok(picture.length <= PICTURE_BYTES_MAX, `the picture has ${picture.length} bytes`);
  await writeFile(PICTURE, picture);
}

/** A time zone in which it is now about 18:00, so that the picture's messages always show an evening. */
function zoneWhereItIsEvening(): string {
  const hoursBehind = ((new Date().getUTCHours() - 18 + 36) % 24) - 12;
  return `Etc/GMT${hoursBehind < 0 ? '' : '+'}${hoursBehind}`;
}

/** Gives the open pool a picture, because its colour would be a random one. */
async function giveEmblem(browser: Browser, owner: Person, emoji: string, ground: string) {
  const page = await browser.newPage({ viewport: { width: 256, height: 256 } });
  const style = `margin: 0; font: 160px / 256px sans-serif; text-align: center; background: ${ground}`;
  await page.setContent(`<body style="${style}">${emoji}`);
  const picture = await page.screenshot();
  await page.close();
  await owner.press('Members and files');
  await inSettings(owner, async (dialog) => {
    await choosePicture(owner, picture);
    await dialog.locator('img').waitFor();
  });
  await owner.press('Close details');
}

async function chooseColour(person: Person, hue: number): Promise<void> {
  await person.page.getByRole('button', { name: 'Change name or picture' }).click();
  await person.page.getByRole('slider', { name: 'Colour' }).fill(String(hue));
  await person.press('Save');
  await person.page.getByRole('dialog').waitFor({ state: 'detached' });
}

async function planTrip(ada: Person, ben: Person, cleo: Person): Promise<void> {
  for (const person of [ada, ben, cleo]) await choosePool(person, TRIP);
  await ben.say('The cottage is booked 🎉');
  await ada.reads('The cottage is booked 🎉');
  await ada.add('Start a poll');
  const fields = {
    Question: 'Which ferry do we take?',
    'Answer 1': 'Friday evening',
    'Answer 2': 'Saturday morning',
  };
  for (const [name, text] of Object.entries(fields))
    await ada.page.getByRole('textbox', { name }).fill(text);
  await ada.press('Ask');
  for (const person of [ada, ben, cleo]) {
    const name = person === cleo ? fields['Answer 2'] : fields['Answer 1'];
    await person.page.getByRole('checkbox', { name }).check();
  }
  await cleo.page.evaluate(imitateSpeech);
  await cleo.press('Record a voice message');
  await cleo.page.getByRole('timer').getByText('0:07').waitFor();
  await cleo.press('Send the voice message');
  await ben.button('Play the voice message').waitFor();
  await ben.say('Friday it is, then!');
  await ada.reads('Friday it is, then!');
}

async function talkInClub(ada: Person, ben: Person, cleo: Person, photos: readonly Buffer[]) {
  for (const person of [ada, ben, cleo]) await choosePool(person, CLUB);
  const mimeType = 'image/jpeg';
  const files = photos.map((buffer, at) => ({ name: `IMG_${at}.jpg`, mimeType, buffer }));
  await useFileInputs(cleo.page);
  const chooser = cleo.page.waitForEvent('filechooser');
  await cleo.add('Attach files');
  await (await chooser).setFiles(files);
  await cleo.button('Remove IMG_0.jpg').waitFor();
  const caption = 'Flat water all the way to the lighthouse';
  await cleo.say(caption);
  for (const { name } of files) await ada.previews(name);
  for (const person of [ada, ben]) await act(person, caption, '❤️');
  await ben.drop('Regatta results.zip', 'application/zip', new Uint8Array(2_400_000));
  await ada.button('Save Regatta results.zip').waitFor();
  await ada.say('Lovely. Same crew on Sunday?');
  await cleo.reads('Lovely. Same crew on Sunday?');
}

/** Runs in the page. Chromium's own imitation of a microphone only beeps, which gives no waveform of speech. */
function imitateSpeech(): void {
  navigator.mediaDevices.getUserMedia = async () => {
    const context = new AudioContext();
    const [tone, volume] = [context.createOscillator(), context.createGain()];
    const syllables = Array.from({ length: 80 }, (_, at) => Math.sin(at * 0.9) * Math.sin(at / 4));
    volume.gain.setValueCurveAtTime(syllables.map(Math.abs), context.currentTime, 10);
    const microphone = context.createMediaStreamDestination();
    tone.connect(volume).connect(microphone);
    tone.start();
    return microphone.stream;
  };
}

/** Resolves to a data URL of the end of the conversation, without a pointer or a focus ring. */
async function screenOf(person: Person): Promise<string> {
  const { page } = person;
  await person.goToEnd();
  await page.mouse.move(0, 0);
  await page.locator(':focus').blur();
  return `data:image/png;base64,${(await page.screenshot()).toString('base64')}`;
}

async function sideBySide(browser: Browser, computer: string, phone: string): Promise<Buffer> {
  const page = await browser.newPage({ deviceScaleFactor: SCALE });
  await page.setContent(`<!doctype html><style>
      html { width: max-content }
      body { margin: 0; padding: 36px 40px; display: flex; gap: 32px; align-items: center;
        background: linear-gradient(135deg, #0f766e, #58b7ae 60%, #c4e7df) }
      body > * { overflow: hidden; box-shadow: 0 14px 36px rgb(4 33 31 / 35%) }
      img { display: block }
      .computer { border-radius: 12px }
      .computer header { height: 30px; padding-left: 14px; display: flex; gap: 8px; align-items: center; background: #dce6e3 }
      .computer i { width: 10px; height: 10px; border-radius: 50%; background: #a3b5b2 }
      .phone { padding: 12px 0; border: 8px solid #04090b; border-radius: 42px; background: #122329 }
    </style>
    <div class="computer"><header><i></i><i></i><i></i></header><img width="${COMPUTER.width}" src="${computer}"></div>
    <div class="phone"><img width="${PHONE.width}" src="${phone}"></div>`);
  return page.locator('body').screenshot({ type: 'webp', quality: 88 });
}
