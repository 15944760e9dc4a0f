// Runs the test file that is its argument, without tap's tracking of promises. That tracking takes up to a quarter of the
// processor time, and only tells which subtest an uncaught error came from. Such an error still fails the file, and
// `npx tap FILE` names the subtest.
import asyncHooks from 'node:async_hooks';
import { syncBuiltinESMExports } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const inactive: asyncHooks.AsyncHook = { enable: () => inactive, disable: () => inactive };
asyncHooks.createHook = () => inactive;
syncBuiltinESMExports();

const file = resolve(process.argv[2] ?? '');
// tap names the directories of a test after the main script.
process.argv.splice(1, 2, file);
const { default: t } = await import('tap');
process.on('uncaughtException', (error) => {
  // A test that expects such an error has its own listener.
  if (process.listenerCount('uncaughtException') === 1) t.threw(error);
});
await import(pathToFileURL(file).href);
