// Measures how long a stroke takes to appear on a full whiteboard, in Chromium with the real engine and store.
import { BoardPage, Person, RunningCluster } from '@rockpool/e2e';
import { openMeasuredBrowser } from '../transfer/measured-browser.ts';

/** 40 strokes, doubled eight times, are 10,240 shapes. All are on the screen. */
const STROKES = 40;
const DOUBLINGS = 8;
const MEASURED_STROKES = 5;
const MOVES_PER_STROKE = 40;

export interface DrawFigures {
  readonly shapes: number;
  /** The median time from a pointer event to the end of the frame that paints it. The screen adds its own delay. */
  readonly drawMs: number;
  /** The 95th percentile. */
  readonly drawP95Ms: number;
  /** From a reload until all shapes are painted. */
  readonly openMs: number;
}

export async function measureDrawing(): Promise<DrawFigures> {
  await using running = new AsyncDisposableStack();
  const cluster = running.adopt(await RunningCluster.start({ mailbox: false }), (it) =>
    it.discard(),
  );
  const browser = running.adopt(await openMeasuredBrowser(), (it) => it.close());
  const person = await Person.in(browser.context, 'bench');
  await person.createAccount(await cluster.firstAdminLink());
  await person.createPool('A full board');
  const board = new BoardPage(person.page);
  await board.open();
  const shapes = await fill(board);
  // A board that is opened again has only what is stored.
  await board.press('Close');
  await board.open();
  await board.has(shapes);

  const startedMs = performance.now();
  await board.page.reload();
  await board.isRead();
  await board.has(shapes);
  await board.isPainted();
  const openMs = performance.now() - startedMs;

  const times = (await timesOfStrokes(board)).sort((a, b) => a - b);
  await board.has(shapes + MEASURED_STROKES);
  const at = (share: number) => times[Math.floor(times.length * share)] ?? Number.NaN;
  return { shapes, drawMs: at(0.5), drawP95Ms: at(0.95), openMs };
}

async function fill(board: BoardPage): Promise<number> {
  for (let at = 0; at < STROKES; at++) {
    const [x, y] = [250 + (at % 8) * 60, 200 + Math.floor(at / 8) * 50];
    await board.draw([x, y], [x + 15, y + 25], [x + 30, y], [x + 45, y + 25]);
  }
  for (let at = 1; at <= DOUBLINGS; at++) {
    await board.keys(
      'Control+a',
      'Control+d',
      ...Array(at).fill(at % 2 ? 'ArrowRight' : 'ArrowDown'),
    );
    await board.has(STROKES * 2 ** at);
  }
  await board.keys('Escape');
  return STROKES * 2 ** DOUBLINGS;
}

async function timesOfStrokes({ page }: BoardPage): Promise<number[]> {
  const times = await page.evaluateHandle(recordTimes);
  for (let stroke = 0; stroke < MEASURED_STROKES; stroke++) {
    const y = 250 + stroke * 50;
    await page.mouse.move(300, y);
    await page.mouse.down();
    for (let move = 1; move <= MOVES_PER_STROKE; move++) {
      await page.mouse.move(300 + move * 12, y + 20 * Math.sin(move / 3));
    }
    await page.mouse.up();
  }
  return times.jsonValue();
}

/** Runs in the page. This listener runs after the board's, and a message from a frame arrives after that frame's painting. */
function recordTimes(): number[] {
  const times: number[] = [];
  addEventListener('pointermove', ({ buttons, timeStamp }) => {
    if (buttons === 0) return;
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => times.push(performance.now() - timeStamp);
    requestAnimationFrame(() => port2.postMessage(0));
  });
  return times;
}
