// Ctrl-C ends the producer of a pipe too. The commands connect to a fake agent.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import t from 'tap';
import { startControlServer } from '../src/agent/control-server.ts';
import { NO_LIMITS } from '../src/features/limits/limit-settings.ts';
import { COMMAND } from '../testing/run-command.ts';
import { shortDirectory } from './kit/short-directory.ts';

const POOL = { id: 'aa11', name: 'Book club', members: 2, online: 1, devices: 1 };
const SLICE_BYTES = 1000;

t.test('send offers nothing if its input ends at the moment of Ctrl-C', async (t) => {
  const directory = shortDirectory(t);
  const reading = Promise.withResolvers<void>();
  let hasEnded = false;
  const server = await startControlServer(directory, async (request, caller) => {
    if (request.op === 'pool') return { value: POOL };
    if (request.op === 'limits') return { value: NO_LIMITS };
    await caller.read(0, SLICE_BYTES, 'or fewer');
    const rest = caller.read(SLICE_BYTES, SLICE_BYTES, 'or fewer');
    reading.resolve();
    await rest;
    hasEnded = true;
    return { value: { entryId: 'e', shortId: 'e', size: SLICE_BYTES } };
  });
  t.teardown(() => server.close());
  const args = [COMMAND, 'send', '-', '--to', 'book', '--no-wait', '--data', directory];
  const child = spawn(process.execPath, args);
  let errors = '';
  child.stderr.on('data', (chunk) => {
    errors += chunk;
  });
  child.stdin.write(new Uint8Array(SLICE_BYTES));
  await reading.promise;
  // As on a busy machine, the command runs again only when both have happened.
  child.kill('SIGSTOP');
  child.stdin.destroy();
  await once(child.stdin, 'close');
  child.kill('SIGINT');
  child.kill('SIGCONT');
  t.same(await once(child, 'close'), [130, null]);
  t.equal(hasEnded, false);
  t.match(errors, 'Not offered: standard input.');
});
