// A process of `npm test`. It runs the test files that its parent sends, one after another, and answers with their results.
import asyncHooks from 'node:async_hooks';
import { registerHooks, syncBuiltinESMExports } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import fc from 'fast-check';
import type { TestOpts } from 'tap';
import { setCurrent } from './test-current.ts';

export interface FileResult {
  readonly ok: boolean;
  readonly pass: number;
  readonly fail: number;
  readonly processorMs: number;
}

// tap's tracking of promises takes up to a quarter of the processor time, and only tells which subtest an uncaught error came
// from. Such an error still fails the file, and `npx tap FILE` names the subtest.
const inactive: asyncHooks.AsyncHook = { enable: () => inactive, disable: () => inactive };
asyncHooks.createHook = () => inactive;
syncBuiltinESMExports();
const { Test } = await import('tap');

const CURRENT = import.meta.resolve('./test-current.ts');
const PAGE = ['src/', 'test/'].map((it) => import.meta.resolve(`../clients/web/${it}`));
let fileCount = 0;
registerHooks({
  resolve(specifier, context, next) {
    const found = next(specifier === 'tap' ? CURRENT : specifier, context);
    // The modules of the page and their kits keep state, and read globals while they load, so each file gets its own.
    const isOfPage = PAGE.some((it) => found.url.startsWith(it));
    return isOfPage ? { ...found, url: `${found.url}?${fileCount}` } : found;
  },
});
fc.configureGlobal({ seed: Number(process.env['TEST_SEED']) });

process.on('message', async (file: string) => {
  process.channel?.unref();
  const restores = [globalThis, navigator, process.env].map(save);
  const result = await run(file);
  for (const restore of restores) restore();
  process.channel?.ref();
  process.send?.(result);
});

async function run(file: string): Promise<FileResult> {
  const before = process.cpuUsage();
  fileCount++;
  // tap names the directories of a test after the main script, and the engine's kit seeds by it.
  process.argv[1] = resolve(file);
  const options: TestOpts = { name: file, cb: () => import(pathToFileURL(resolve(file)).href) };
  const test = new Test(options);
  tearDownFirst(test);
  setCurrent(test);
  test.on('data', (text) => process.stdout.write(text));
  const onError = (error: Error) => {
    // A test that expects such an error has its own listener.
    if (process.listenerCount('uncaughtException') > 1) return;
    if (test.results === undefined) return void test.threw(error);
    process.stdout.write(`not ok ${test.count + 1} - ${error?.message}\n${error?.stack}\n`);
    process.exit(1);
  };
  process.on('uncaughtException', onError);
  // A file is over when its process would end, so nothing of it runs beside the next one. A failed one may never get there.
  await new Promise<void>((over) => {
    process.once('beforeExit', () => over());
    test.runMain(() => test.passing() || over());
  });
  process.off('uncaughtException', onError);
  const isFinished = test.results !== undefined;
  if (!isFinished) test.endAll();
  const { user, system } = process.cpuUsage(before);
  const { pass, fail } = test.counts;
  const ok = isFinished && test.passing() && test.count > 0 && !process.exitCode;
  return { ok, pass, fail, processorMs: (user + system) / 1000 };
}

/**
 * tap runs the teardown and removes `t.testdir()` in the order in which a test first uses them. The directory would often go
 * first, while the server that the teardown stops still writes into it.
 */
function tearDownFirst(test: InstanceType<typeof Test>): void {
  test.teardown(() => {});
  test.on('subtestAdd', (subtest) => subtest instanceof Test && tearDownFirst(subtest));
}

/** Returns a function that sets the properties back. It throws if one is not configurable, which fails the file that made it. */
function save(object: object): () => void {
  const saved = Object.getOwnPropertyDescriptors(object);
  return () => {
    for (const name of Object.getOwnPropertyNames(object))
      if (!(name in saved)) delete (object as Record<string, unknown>)[name];
    Object.defineProperties(object, saved);
  };
}
