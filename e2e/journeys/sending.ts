import assert from 'node:assert/strict';
import { join } from 'node:path';
import { openProfile } from '../kit/browser/browser.ts';
import { processesOf } from '../kit/browser/processes.ts';
import { PHONE } from '../kit/browser/touch-checks.ts';
import { anotherTab } from '../kit/browser/web-app.ts';
import { attachPhotos } from '../kit/files/photos.ts';
import { makeVideo, videoFacts } from '../kit/files/videos.ts';
import { isOnPath } from '../kit/is-on-path.ts';
import { journey, requires, tags } from '../kit/journey.ts';
import { keepShot } from '../kit/options.ts';
import { Person } from '../kit/person.ts';
import { becomes, expect } from '../kit/waiting.ts';

const NINE = Array.from({ length: 9 }, (_, at) => `IMG_${at + 1}.jpg`);

requires(async () =>
  (await isOnPath('ffmpeg')) ? undefined : 'ffmpeg is missing; install the package ffmpeg',
);

journey(
  'photos and videos are sent once and in order, although the browser is killed after Send',
  tags({ tier: 'ci', features: ['files'] }),
  async ({ onCluster: test, directory, running }) => {
    const start = async () => {
      const profile = await openProfile(join(directory, 'profile'));
      running.defer(() => profile.close());
      return Person.in(profile, 'ada');
    };
    let ada = await start();
    await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
    await ada.createPool('Hill walkers');
    const pool = ada.page.url();
    let stale: Record<string, string> = {};
    await test.step('the browser is killed when the first photo is shown', async () => {
      await ada.page.evaluate(holdLaterPhotos);
      await attachPhotos(ada, { first: 1, count: 9, sidePixels: 1600 });
      await ada.page.evaluate(() => {
        const dataTransfer = new DataTransfer();
        for (const name of ['maps.bin', 'tracks.bin'])
          dataTransfer.items.add(new File([new Uint8Array(40_000_000)], name));
        const drop = new DragEvent('drop', { bubbles: true, cancelable: true, dataTransfer });
        document.querySelector('textarea')?.dispatchEvent(drop);
      });
      await ada.button('Remove maps.bin').waitFor();
      await ada.messageField.fill('From the ridge');
      const { kill } = await processesOf(ada);
      await ada.page.waitForFunction(() => 'isPhotoHeld' in window);
      await expect(ada.page.getByRole('img', { name: 'IMG_1.jpg' })).toHaveJSProperty(
        'naturalWidth',
        320,
      );
      // Only the copies that were made before Send count.
      await ada.page.evaluate(() => {
        File.prototype.arrayBuffer = () => new Promise(() => {});
      });
      const written = await ada.page.evaluateHandle(watchStorage);
      await ada.press('Send');
      await ada.tile('IMG_1.jpg').waitFor();
      assert.ok((await shownPhotos(ada)).length < 9);
      stale = await written.jsonValue();
      await kill();
    });
    await test.step('the next start sends the rest, and names the files that were too large to copy', async () => {
      ada = await start();
      // Browsers write localStorage seconds late. This is the worst that a kill can leave of it.
      await ada.page.addInitScript((values) => {
        if (window.name === '') Object.assign(localStorage, values);
        window.name = 'started';
      }, stale);
      await ada.open(pool);
      const unsent = ada.list('Being sent').getByRole('listitem');
      await ada.tile('IMG_9.jpg').waitFor();
      await expect(unsent).toHaveText([
        /^2 filesmaps\.bin and tracks\.bin.*Not sent\. Rockpool was closed/,
      ]);
      assert.deepEqual(await shownPhotos(ada), NINE);
      await becomes(() => ada.list('Messages').locator('.entry').count(), 1);
      await expect(ada.messageField, 'the caption is no draft again').toHaveValue('');
      await keepShot(ada, 'sending-wide');
      await ada.page.setViewportSize(PHONE.viewport);
      await keepShot(ada, 'sending-narrow');
      const again = { name: 'tracks.bin', mimeType: '', buffer: Buffer.from('tracks') };
      await unsent.locator('input').setInputFiles(again);
      await ada.button('Save tracks.bin').waitFor();
      await expect(unsent).toHaveText([/^maps\.bin.*Not sent\. Rockpool was closed/]);
      assert.deepEqual(ada.complaints, []);
    });
    const video = await makeVideo(join(directory, 'ridge.mov'), 'aac');
    const sendSmaller = async (path: string) => {
      await ada.page.locator('.composer-row input[accept*=video]').setInputFiles(path);
      await ada.page.getByRole('radio', { name: 'Smaller' }).check();
      await ada.press('Send');
    };
    const shrinks = () => ada.page.getByText('Making the video smaller').waitFor();
    await test.step('a video that shrinks slowly holds up no text, and can be cancelled', async () => {
      await ada.list('Being sent').getByRole('button', { name: 'Remove' }).click();
      await ada.page.evaluate(() => {
        VideoEncoder.prototype.flush = () => new Promise(() => {});
      });
      await sendSmaller(video);
      await shrinks();
      await ada.say('A video follows');
      await ada.reads('A video follows');
      await keepShot(ada, 'sending-video');
      await ada.page.getByRole('button', { name: /^Cancel.*ridge/ }).click();
      await sendSmaller(video);
      await shrinks();
    });
    await test.step('the next page shrinks it: upright, with its sound, and without its location', async () => {
      await ada.reload();
      await ada.press('Play ridge.mp4');
      const player = ada.page.locator('video');
      await expect(player).toHaveJSProperty('videoHeight', 1280);
      await keepShot(ada, 'sending-video-played');
      const download = ada.page.waitForEvent('download');
      await ada.press('Save ridge.mp4');
      assert.deepEqual(await videoFacts(await (await download).path()), [
        'h264,720,1280,yuvj420p',
        'aac',
      ]);
      assert.match((await videoFacts(video)).join(), /1920,1080.*90.*\+54\.45/);
      await ada.press('Close');
    });
    await test.step('a video whose sound would be lost is sent as it is', async () => {
      await sendSmaller(await makeVideo(join(directory, 'choir.mov'), 'alac'));
      await ada.button('Play choir.mov').waitFor();
      await expect(ada.page.getByRole('button', { name: /^Play ridge/ })).toHaveCount(1);
    });
    await test.step('shrinking begins again if a hidden page has lost its encoder', async () => {
      await ada.page.evaluate(() => {
        const { flush } = VideoEncoder.prototype;
        VideoEncoder.prototype.flush = () => {
          VideoEncoder.prototype.flush = flush;
          document.dispatchEvent(new Event('visibilitychange'));
          return Promise.reject(new DOMException('reclaimed', 'QuotaExceededError'));
        };
      });
      await sendSmaller(video);
      await expect(ada.button('Play ridge.mp4')).toHaveCount(2);
    });
  },
);

journey(
  'a locked browser goes on sending after a visit to another tab, and after a reload',
  tags({ tier: 'nightly', features: ['files'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada');
    await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
    await ada.createPool('Hill walkers');
    await ada.openSetting('Account');
    await ada.pressAdvanced('Lock this browser');
    await ada.press('Lock with your passkey');
    await ada.press('Unlock with your passkey');
    await ada.page.evaluate(holdLaterPhotos);
    await attachPhotos(ada, { first: 1, count: 9, sidePixels: 400 });
    await ada.say('From the ridge');
    await ada.tile('IMG_1.jpg').waitFor();
    for (const tab of [await anotherTab(ada, ada.page.url()), ada]) {
      await tab.page.bringToFront();
      await tab.press('Use it here');
      await tab.button('Unlock with your passkey').waitFor();
    }
    await ada.press('Unlock with your passkey');
    await ada.tile('IMG_1.jpg').waitFor();
    assert.ok(await ada.list('Being sent').isVisible(), 'the rest is still listed');
    await ada.reload();
    await ada.press('Unlock with your passkey');
    await becomes(() => shownPhotos(ada), NINE);
    await expect(ada.messageField).toHaveValue('');
  },
);

/** Runs in the page. Collects all that localStorage has or gets, as if nothing were removed. */
function watchStorage(): Record<string, string> {
  const values: Record<string, string> = { ...localStorage };
  const { setItem } = Storage.prototype;
  Storage.prototype.setItem = function (key, value) {
    values[key] = value;
    setItem.call(this, key, value);
  };
  return values;
}

/** Runs in the page. Only the first photos get their previews, however fast the machine is. */
function holdLaterPhotos(): void {
  const { convertToBlob } = OffscreenCanvas.prototype;
  let left = 4;
  OffscreenCanvas.prototype.convertToBlob = function (options) {
    if (left-- > 0) return convertToBlob.call(this, options);
    Object.assign(window, { isPhotoHeld: true });
    return new Promise(() => {});
  };
}

async function shownPhotos({ page }: Person): Promise<readonly string[]> {
  const tiles = page.getByRole('button', { name: /^View IMG_/ });
  const labels = await tiles.evaluateAll((all) => all.map((it) => it.ariaLabel ?? ''));
  return labels.map((label) => label.slice('View '.length));
}
