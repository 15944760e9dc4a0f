// `npm start -- --demo`: opens two browser windows with two people in one pool, so that Rockpool can be tried without an
// authenticator. Ends when both windows are closed, after Ctrl-C, or when the launcher that started it ends. With `--check` it only
// says whether this machine can show the windows.
import { onParentsStop } from '@rockpool/system/stopping';
import { windowedBrowser } from './kit/browser/browser.ts';
import { type DemoOptions, readDemoOptions } from './kit/demo/demo-options.ts';
import { DemoWindow } from './kit/demo/demo-window.ts';

const EXIT_CANNOT_START = 2;
const NO_DISPLAY = /missing x server|cannot open display|failed to connect to wayland|ozone/i;

const args = process.argv.slice(2);
const browserPath = await windowedBrowser();

if (!hasDisplay()) {
  refuse('The demo opens two windows, and this terminal has no display (DISPLAY is not set).');
} else if (browserPath === undefined) {
  refuse('The demo opens two Chromium windows: install Debian’s "chromium" first.');
} else if (args[0] !== '--check') {
  const options = readDemoOptions(args);
  if (typeof options === 'string') refuse(options);
  else await show(options, browserPath);
}

async function show(demo: DemoOptions, browser: string): Promise<void> {
  const windows: DemoWindow[] = [];
  const open = async (name: string): Promise<DemoWindow> => {
    const window = await DemoWindow.open(browser, demo.origin, name);
    windows.push(window);
    return window;
  };
  const finished = setUpPool(demo, open).then(() =>
    Promise.all(windows.map(({ closed }) => closed)),
  );
  try {
    await Promise.race([finished, stopRequested()]);
  } catch (error) {
    fail(error, windows);
  } finally {
    await Promise.allSettled(windows.map((window) => window.close()));
  }
  // After a signal, timers of the browser automation may still be active.
  process.exit();
}

async function setUpPool(
  { origin, link }: DemoOptions,
  open: (name: string) => Promise<DemoWindow>,
): Promise<void> {
  say(
    'opening two Chromium windows with virtual passkeys (only on this machine, deleted at the end)',
  );
  const left = await open('left');
  const { width, ...screen } = await left.screen();
  const half = Math.floor(width / 2);
  await left.place({ ...screen, width: half });
  const right = await open('right');
  await right.place({ ...screen, left: screen.left + half, width: half });

  await left.person.createAccount(link);
  await left.person.createPool('Two windows');
  await right.person.joinAsNewcomer(await left.person.invite());
  const [welcome, thanks] = [
    'Welcome! This goes straight from my window to yours.',
    'Got it, and no server has read it. Drop a file next?',
  ];
  await left.person.say(welcome);
  await right.person.reads(welcome);
  await right.person.say(thanks);
  await left.person.reads(thanks);
  say(`two people are in the pool “Two windows” at ${origin}; you can use both windows now`);
}

function fail(error: unknown, windows: readonly DemoWindow[]): void {
  const words = error instanceof Error ? error.message : String(error);
  if (NO_DISPLAY.test(words))
    refuse(`The display ${process.env['DISPLAY'] ?? ''} does not answer.`);
  else if (windows.some((window) => window.isClosed))
    say('a window was closed before it was ready');
  else {
    say(`failed: ${words}`);
    process.exitCode = 1;
  }
}

function stopRequested(): Promise<void> {
  return new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
      process.on(signal, () => resolve());
    onParentsStop(resolve);
  });
}

function hasDisplay(): boolean {
  const { DISPLAY, WAYLAND_DISPLAY } = process.env;
  return process.platform !== 'linux' || Boolean(DISPLAY || WAYLAND_DISPLAY);
}

function refuse(why: string): void {
  process.stderr.write(`${why}\n`);
  process.exitCode = EXIT_CANNOT_START;
}

function say(words: string): void {
  process.stdout.write(`Demo: ${words}\n`);
}
