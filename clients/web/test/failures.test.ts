// What the page does about its own failures.
import type { Rockpool } from '@rockpool/client-core';
import { CLIENT_ERRORS } from '@rockpool/client-core';
import t from 'tap';
import { NOTHING_RECORDED } from '../src/features/files/voice/recording.ts';
import { LoadedOnUse, loadedSoon, loadInBackground } from '../src/platform/loaded-on-use.ts';
import { failureReport, logUncaught } from '../src/platform/log.ts';
import { DEVICE_FAILURE, isUnexplained } from '../src/ui/own-error.ts';

const PAGE = { version: '1.2.3', browser: 'Firefox on Linux' };
const engineWith = (recentFailures: () => Promise<unknown>) =>
  ({ recentFailures }) as unknown as Rockpool;

t.capture(console, 'warn');

t.test(
  'a report has the failures of page and engine, and no value that may be content',
  async (t) => {
    const page = new EventTarget();
    logUncaught(page as Window);
    page.dispatchEvent(
      Object.assign(new Event('error'), { error: new TypeError('x is undefined') }),
    );
    page.dispatchEvent(Object.assign(new Event('unhandledrejection'), { reason: 'a secret text' }));
    const report = await failureReport(
      PAGE,
      engineWith(async () => ({ ok: true, value: ['error files: No block.'] })),
    );
    t.match(report, /^Rockpool 1\.2\.3, Firefox on Linux\n/);
    t.match(
      report,
      /page: An exception was not caught\. TypeError: x is undefined\n.*A rejection was not handled/,
    );
    t.match(report, /Failures of the engine:\nerror files: No block\.$/);
    t.notMatch(report, /secret/);
  },
);

t.test('a report is also made if the engine does not answer', async (t) => {
  for (const engine of [
    undefined,
    engineWith(() => Promise.reject(new Error('gone'))),
    engineWith(() => new Promise(() => {})),
  ]) {
    t.match(await failureReport(PAGE, engine), /engine:\nunknown: it does not answer$/);
  }
});

t.test('a report is offered only for errors whose words name no cause', async (t) => {
  const ofEngine = { code: 'DEVICE_FAILED', ...CLIENT_ERRORS.DEVICE_FAILED };
  const errors = [DEVICE_FAILURE, ofEngine, NOTHING_RECORDED, { ...ofEngine, code: 'STORE_FULL' }];
  t.same(errors.map(isUnexplained), [true, true, false, false]);
});

t.test('code that failed to load is tried again, and code that has loaded is kept', async (t) => {
  let tries = 0;
  const code = new LoadedOnUse(async () =>
    ++tries === 1 ? Promise.reject(new Error('offline')) : 'code',
  );
  await t.rejects(code.load(), /offline/);
  t.same([await code.load(), await code.load(), code.loaded, tries], ['code', 'code', 'code', 2]);
});

t.test(
  'loading in the background passes a failure, and finds what loaded code wants',
  async (t) => {
    loadedSoon(() => Promise.reject(new Error('offline')));
    const outer = loadedSoon(async () => loadedSoon(async () => 'inner'));
    await loadInBackground();
    t.equal(outer.loaded?.loaded, 'inner');
  },
);
