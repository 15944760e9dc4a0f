// Voice messages, with the microphone that Chromium imitates.

import assert from 'node:assert/strict';
import { accessibilityFaults } from '../browser/accessibility.ts';
import { repeatSounds } from '../browser/brief-states.ts';
import { choosePool } from '../browser/web-app.ts';
import type { BrowserTest } from '../journey.ts';
import { keepShot } from '../options.ts';
import type { Person } from '../person.ts';
import { becomes, expect } from '../waiting.ts';

const RECORD = 'Record a voice message';
const TWO_SECONDS_OR_MORE = /^0:(?!0[01])\d\d/;

export async function voiceSteps(test: BrowserTest, speaker: Person, listener: Person) {
  const { page } = speaker;
  await test.step('without the permission, the page says how to allow the microphone', async () => {
    await page.context().grantPermissions([]);
    await speaker.press(RECORD);
    await page.getByRole('alert').getByText('Rockpool may not use the microphone').waitFor();
    await page.context().grantPermissions(['microphone']);
  });
  const tracks = await page.evaluateHandle(watchMicrophone);
  const states = () => tracks.evaluate((all) => all.map(({ readyState }) => readyState));
  await test.step('a recording is discarded, or kept until it is sent, and the microphone is released', async () => {
    await speaker.press(RECORD);
    await page.getByRole('timer').waitFor();
    await becomes(states, ['live']);
    assert.deepEqual(await accessibilityFaults(page), []);
    await page.keyboard.press('Escape');
    await speaker.press(RECORD);
    await page.getByRole('timer').getByText(TWO_SECONDS_OR_MORE).waitFor();
    await choosePool(speaker, 'My devices');
    await expect(page.getByRole('timer')).toHaveCount(0);
    await choosePool(speaker, 'Harbour');
    await page.getByText('The recording has ended').waitFor();
    // The second click lands on the microphone's button.
    await page.getByRole('button', { name: 'Send the voice message' }).dblclick();
    const voice = listener.page.getByRole('article', { name: 'Voice message' });
    await voice.getByRole('slider').waitFor();
    await expect(voice, 'it says only its duration').toHaveText(/^0:(?!00)\d\d$/);
    const loudest = voice.locator('.waveform i[style*="height: 100%"]');
    await loudest.first().waitFor();
    await listener.press('Play the voice message');
    await voice.locator('[data-played=true]').first().waitFor();
    await keepShot(listener, 'voice');
    assert.deepEqual(await accessibilityFaults(listener.page), []);
    await becomes(states, ['ended', 'ended']);
    await expect(voice).toHaveCount(1);
  });
  await test.step('a narrow window stops recording when it shows the list of pools', async () => {
    const size = page.viewportSize();
    await page.setViewportSize({ width: 360, height: 740 });
    await speaker.press(RECORD);
    await page.getByRole('timer').waitFor();
    await expect(page.locator('.composer-row textarea')).not.toBeVisible();
    await speaker.press('All pools');
    await page.getByText('The recording has ended').waitFor({ state: 'attached' });
    await expect(page.getByText('The recording has ended')).not.toBeVisible();
    await becomes(states, ['ended', 'ended', 'ended']);
    await choosePool(speaker, 'Harbour');
    await speaker.press('Discard the recording');
    if (size !== null) await page.setViewportSize(size);
  });
  await test.step('a file that states no duration shows one, and plays on while the page changes', async () => {
    const content = Uint8Array.from(await page.evaluate(recordInParts));
    await speaker.drop('parts.webm', 'audio/webm', content);
    const card = listener.fileCard('parts.webm');
    await card.getByText(/^0:0\d$/).waitFor();
    await repeatSounds(listener);
    await listener.press('Play parts.webm');
    await speaker.say('do you hear the gulls?');
    await listener.reads('do you hear the gulls?');
    await card.getByText(/^0:01 \//).waitFor();
    await choosePool(listener, 'My devices');
    const panel = listener.page.getByRole('region', { name: / in Harbour$/ });
    await panel.getByText('0:01').waitFor();
    await panel.getByRole('button', { name: 'Pause parts.webm' }).click();
    await keepShot(listener, 'voice-elsewhere');
    await choosePool(listener, 'Harbour');
    await panel.waitFor({ state: 'detached' });
    await expect(card.getByRole('slider')).not.toHaveValue('0');
    await card.getByRole('slider').press('Home');
    await expect(card.getByRole('slider')).toHaveValue('0');
  });
  await test.step('a file that is no sound says so', async () => {
    await speaker.drop('noise.mp3', 'audio/mpeg', Buffer.from('no sound'));
    await listener.fileCardSays('noise.mp3', /cannot play this file/);
  });
}

/** Runs in the page. */
function watchMicrophone(): MediaStreamTrack[] {
  const tracks: MediaStreamTrack[] = [];
  const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
  navigator.mediaDevices.getUserMedia = async (wanted) => {
    const stream = await open(wanted);
    tracks.push(...stream.getTracks());
    return stream;
  };
  return tracks;
}

/** Runs in the page. A recorder that delivers parts cannot write the duration at the beginning of the file. */
async function recordInParts(): Promise<number[]> {
  const stream = await navigator.mediaDevices.getUserMedia({ audio: true });
  const recorder = new MediaRecorder(stream);
  const parts: Blob[] = [];
  recorder.start(1_000);
  await new Promise<void>((resolve) => {
    recorder.ondataavailable = ({ data }) => parts.push(data) === 3 && resolve();
  });
  for (const track of stream.getTracks()) track.stop();
  return [...new Uint8Array(await new Blob(parts).arrayBuffer())];
}
