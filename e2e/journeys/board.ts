import assert from 'node:assert/strict';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { journey, tags } from '../kit/journey.ts';
import { BoardPage } from '../kit/live/board-page.ts';
import { becomes, expect } from '../kit/waiting.ts';

journey(
  'two people draw on a whiteboard, see each other, draw while they are apart, and merge',
  tags({ tier: 'ci', features: ['board'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada');
    const ben = await test.person('ben');
    const [a, b] = [new BoardPage(ada.page), new BoardPage(ben.page)];
    const bothHave = (count: number) => Promise.all([a.has(count), b.has(count)]);

    await test.step('one opens the board, and the other follows by the bar', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
      await ada.createPool('Tide tables');
      await ada.rename('Ada');
      await ben.joinAsNewcomer(await ada.invite());
      await a.open();
      await ben.page.getByText('Ada is at the whiteboard.').waitFor();
      await ben.press('Open the whiteboard');
      await b.isRead();
    });
    await test.step('a pointer and a stroke are seen before the pen lifts', async () => {
      await a.drag([300, 300], [400, 250], [500, 330]);
      await b.dialog.getByText('Ada', { exact: true }).waitFor();
      await ben.page.waitForFunction(isOverlayPainted);
      await bothHave(0);
      await ada.page.mouse.up();
      await bothHave(1);
    });
    await test.step('the keys alone make, move and erase shapes, which are read out', async () => {
      await b.keys('r', 'Enter', 'Shift+ArrowRight', 'Shift+ArrowDown', 'Enter');
      await becomes(() => b.said(), 'Rectangle, Plain, 50 by 50, at 0, 0');
      await b.keys('ArrowRight', 'ArrowRight', 't', 'Enter');
      await ben.page.keyboard.type('Low <water>');
      await b.keys('Escape', 'o', 'Enter', 'Enter');
      await bothHave(4);
      await b.keys('Delete');
      await bothHave(3);
      await a.keys('n', 'n');
      await becomes(() => a.said(), 'Rectangle, Plain, 50 by 50, at 20, 0. 2 of 3.');
      assert.deepEqual(await accessibilityFaults(ada.page), []);
    });
    await test.step('undo takes back only own changes', async () => {
      await a.keys('Control+z', 'Control+z');
      await bothHave(2);
      await a.keys('Control+y');
      await bothHave(3);
    });
    await test.step('a text in the open field is there again after the page has ended', async () => {
      await b.keys('t', 'Shift+ArrowUp', 'Shift+ArrowUp', 'Enter');
      await ben.page.keyboard.type('Unfinished');
      await ben.reload();
      const field = b.dialog.getByRole('textbox');
      await expect(field).toHaveValue('Unfinished');
      await field.fill('');
      await b.keys('Escape');
      await bothHave(3);
    });
    await test.step('a large image is scaled down and arrives', async () => {
      const buffer = Buffer.from(await ada.page.evaluate(noisyPng), 'base64');
      const file = { name: 'noise.png', mimeType: 'image/png', buffer };
      await a.dialog.locator('input[type=file]').setInputFiles(file);
      await bothHave(4);
      assert.match((await b.save('SVG')).toString(), /href="data:image\/webp;base64,.{60000}/);
    });
    await test.step('both draw without servers and without a connection', async () => {
      for (const { page } of [ada, ben]) {
        await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
      }
      await test.cluster.stop();
      await Promise.all([ada.reload(), ben.reload()]);
      await bothHave(4);
      await a.draw([300, 500], [400, 520]);
      await a.keys('n', 'n');
      await a.press('Red');
      await b.draw([800, 500], [900, 520]);
      await b.draw([800, 540], [900, 560]);
      await b.keys('n', 'n', 'Shift+ArrowDown', 'Escape');
      await Promise.all([a.has(5), b.has(6)]);
    });
    await test.step('the boards merge, and both save the same files', async () => {
      await test.cluster.startAgain();
      await bothHave(7);
      await a.keys('Escape', 'n', 'n');
      await expect.poll(() => a.said()).toMatch(/^Rectangle, Red, 50 by 50, at 20, [1-9]/);
      const svg = (await a.save('SVG')).toString();
      assert.equal((await b.save('SVG')).toString(), svg);
      assert.match(svg, /Low &#60;water&#62;/);
      assert.equal((await a.save('PNG')).toString('latin1', 1, 4), 'PNG');
    });
    await test.step('a second tab draws too, also after the first is closed', async () => {
      const tab = new BoardPage(await ben.page.context().newPage());
      await tab.page.goto(ben.page.url());
      await tab.has(7);
      await tab.draw([300, 560], [400, 580]);
      await bothHave(8);
      await ben.page.close();
      await a.keys('p');
      await a.draw([300, 600], [400, 620]);
      await tab.has(9);
    });
    await test.step('Back closes the board', async () => {
      await ada.page.goBack();
      await a.dialog.waitFor({ state: 'detached' });
    });
  },
);

/** Runs in the page. */
function isOverlayPainted(): boolean {
  const canvas = document.querySelector<HTMLCanvasElement>('.board canvas:last-of-type');
  const pixels = canvas?.getContext('2d')?.getImageData(0, 0, canvas.width, canvas.height);
  return pixels?.data.some((value) => value > 0) === true;
}

/** Runs in the page. Returns base64. */
function noisyPng(): string {
  const canvas = Object.assign(document.createElement('canvas'), { width: 1_200, height: 900 });
  const image = new ImageData(canvas.width, canvas.height);
  image.data.set(image.data.map((_, at) => (at % 4 === 3 ? 255 : Math.random() * 256)));
  canvas.getContext('2d')?.putImageData(image, 0, 0);
  return canvas.toDataURL().split(',')[1] ?? '';
}
