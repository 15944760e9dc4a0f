import { setTimeout } from 'node:timers/promises';
import t from 'tap';
import { startControlServer } from '../src/agent/control-server.ts';
import { openDeviceStore } from '../src/platform/adapters/store.ts';
import { openDataDirectory } from '../src/platform/data-directory.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';

t.test('open --quit says that the agent has stopped only once its store is closed', async (t) => {
  const data = shortDirectory(t);
  const store = await openDeviceStore(await openDataDirectory(data), t.error);
  const asked = Promise.withResolvers<void>();
  const control = await startControlServer(data, async () => {
    asked.resolve();
    return { value: [] };
  });
  const quitting = runHere(data, ['open', '--quit']);
  await asked.promise;
  await setTimeout(100);
  await control.close();
  t.equal(await Promise.race([quitting, setTimeout(500, 'waits')]), 'waits');
  await store.close();
  t.match(await quitting, { code: 0, out: 'The agent has stopped.' });
});
