import assert from 'node:assert/strict';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { BoardPage } from '../kit/live/board-page.ts';
import { expect } from '../kit/waiting.ts';

journey(
  'two people edit, copy and erase on one whiteboard, and lose nothing of each other',
  tags({ tier: 'nightly' }),
  ({ onCluster }) => run(onCluster),
);

async function run(test: ClusterTest): Promise<void> {
  const [ada, ben] = [await test.person('ada'), await test.person('ben')];
  const [a, b] = [new BoardPage(ada.page), new BoardPage(ben.page)];
  await test.step('both have a rectangle and a text', async () => {
    await ada.createAccount(await test.cluster.firstAdminLink());
    await ada.createPool('Tide tables');
    await ben.joinAsNewcomer(await ada.invite());
    await a.open();
    await b.open();
    await a.keys('r', 'Enter', 'Enter', 't', 'Shift+ArrowDown', 'Shift+ArrowDown', 'Enter');
    await ada.page.keyboard.type('Low <water>');
    await a.keys('Escape');
    await b.has(2);
  });
  await shareTheBoard(test, a, b);
  await drawOnImages(test, a, b);
}

/** Begins with a rectangle and a text. */
async function shareTheBoard(test: ClusterTest, a: BoardPage, b: BoardPage): Promise<void> {
  const bothHave = (count: number) => Promise.all([a.has(count), b.has(count)]);
  const choose = async (board: BoardPage, item: RegExp) => {
    await board.press('Menu of the whiteboard');
    await board.page.getByRole('button', { name: 'List of shapes' }).click();
    await board.dialog.getByRole('region').getByRole('button', { name: item }).first().click();
    await board.press('Close this list');
  };
  const openText = async (board: BoardPage) => {
    await choose(board, /^Text/);
    await board.keys('Enter', 'End');
  };
  await test.step('a text that was only looked at keeps what the other has added', async () => {
    await openText(a);
    await openText(b);
    await b.keys('!', 'Escape', 'Control+d');
    await bothHave(3);
    await a.keys('Escape');
    await expect.poll(() => a.said()).toMatch(/^Text “Low <water>!”/);
  });
  await test.step('copy, cut and paste take shapes, never the earlier clipboard', async () => {
    await a.keys('Enter', 'Control+a', 'Control+c', 'Escape');
    await choose(a, /^Rectangle/);
    await a.keys('Control+c', 'Control+v');
    await bothHave(4);
    await a.keys('Control+x');
    await bothHave(3);
    await a.keys('Control+v');
    await bothHave(4);
    assert.equal((await b.save('SVG')).toString().match(/Low /g)?.length, 2);
  });
  await test.step('one erases everything, and the other brings back her own shapes', async () => {
    await b.dialog.getByRole('application').focus();
    await b.keys('Control+a', 'Delete');
    await bothHave(0);
    await a.press('Menu of the whiteboard');
    await a.page.getByRole('button', { name: 'Erased shapes' }).click();
    assert.deepEqual(await accessibilityFaults(a.page), []);
    await a.dialog.getByRole('button', { name: /^Text.*and 2 more shapes$/ }).click();
    await bothHave(3);
  });
}

/** Begins with everything selected. */
async function drawOnImages(test: ClusterTest, a: BoardPage, b: BoardPage): Promise<void> {
  const bothHave = (count: number) => Promise.all([a.has(count), b.has(count)]);
  await test.step('several images are added, and the eraser leaves them', async () => {
    const buffer = await a.page.screenshot({ clip: { x: 0, y: 0, width: 300, height: 300 } });
    const file = { name: 'corner.png', mimeType: 'image/png', buffer };
    await a.keys('Delete');
    await a.dialog.locator('input[type=file]').setInputFiles([file, file]);
    await bothHave(2);
    await a.keys('p');
    await a.draw([540, 410], [580, 420]);
    await bothHave(3);
    await a.keys('e');
    await a.draw([540, 410], [580, 420]);
    await bothHave(2);
  });
  await test.step('after a pen, a resting hand draws nothing', async () => {
    const input = await a.page.context().newCDPSession(a.page);
    const pen = { x: 300, y: 300, button: 'left', pointerType: 'pen', clickCount: 1 } as const;
    const stroke = async () => {
      await input.send('Input.dispatchMouseEvent', { ...pen, type: 'mousePressed' });
      await input.send('Input.dispatchMouseEvent', { ...pen, type: 'mouseReleased' });
    };
    await a.keys('p');
    await stroke();
    const touchPoints = [{ x: 500, y: 500 }];
    await input.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints });
    await input.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await stroke();
    await a.keys('Control+z', 'Control+z');
    await bothHave(2);
  });
}
