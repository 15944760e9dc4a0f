// The messages of commands that end early, by --timeout or Ctrl-C. They connect to a fake agent.

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Subcommand } from '@rockpool/cli';
import t, { type Test } from 'tap';
import { type RequestHandler, startControlServer } from '../src/agent/control-server.ts';
import { receiveCommand } from '../src/features/files/receive-command.ts';
import { sendCommand } from '../src/features/files/send-command.ts';
import { NO_LIMITS } from '../src/features/limits/limit-settings.ts';
import { sayCommand, textOf } from '../src/features/messages/writing-commands.ts';
import { heldTimeout } from './kit/held-timeout.ts';
import { shortDirectory } from './kit/short-directory.ts';

const never = new Promise<never>(() => {});
const POOL = { id: 'aa11', name: 'Book club', members: 2, online: 1, devices: 1 };

/** Accepts every offered file except slow.bin, which it never finishes reading. */
const agent: RequestHandler = async (request, caller) => {
  if (request.op === 'pool') return { value: POOL };
  if (request.op === 'limits') return { value: NO_LIMITS };
  if (request.op === 'next') {
    const { id, name } = POOL;
    return { value: { pool: { id, name }, entry: 'e', name: 'film.mkv', size: 9, from: 'Ada' } };
  }
  if (request.op !== 'offer') return never;
  await caller.read(0, 1);
  return request['name'] === 'slow.bin' ? never : { value: { entryId: request['name'] } };
};

/** Runs a command, and ends it by Ctrl-C or by its --timeout when it shows a line that matches `until`, or waits for input. */
async function run(
  t: Test,
  command: Subcommand,
  given: readonly string[],
  until: RegExp,
  endedBy: 'Ctrl-C' | 'timeout' = 'Ctrl-C',
) {
  const dataDirectory = shortDirectory(t);
  const server = await startControlServer(dataDirectory, agent);
  t.teardown(() => server.close());
  const stop = Promise.withResolvers<void>();
  const timeout = endedBy === 'timeout' ? heldTimeout(t) : undefined;
  const [args, end] = [[...given, ...(timeout?.args ?? [])], timeout?.end ?? stop.resolve];
  const printed = { errors: '', out: '' };
  const terminal = {
    out: (text: string) => {
      printed.out += `${text}\n`;
    },
    error: (text: string) => {
      printed.errors += `${text}\n`;
      if (until.test(text)) end();
    },
    draw: (text: string) => {
      if (until.test(text)) end();
    },
    interactive: false,
    columns: () => 80,
    input: (async function* () {
      yield new TextEncoder().encode('a text without an end');
      end();
      await never;
    })(),
  };
  const env = { ROCKPOOL_AGENT_DATA: dataDirectory };
  const code = await command.run({ args, env, terminal, stopped: stop.promise });
  return { code, ...printed };
}

function files(t: Test): readonly [string, string] {
  const directory = t.testdir({ 'notes.txt': 'notes', 'slow.bin': 'slow' });
  return [join(directory, 'notes.txt'), join(directory, 'slow.bin')];
}

t.test('send lists the files that were not offered before its timeout', async (t) => {
  const [, slow] = files(t);
  const ended = await run(
    t,
    sendCommand,
    [slow, '--to', 'book', '--json'],
    /reading slow\.bin/,
    'timeout',
  );
  t.equal(ended.code, 4);
  t.match(ended.errors, `Not offered: ${slow}. Run the same command again`);
  t.notMatch(ended.errors, /The agent delivers/);
  const failed = JSON.parse(ended.out);
  t.match(failed, { event: 'failed', code: 'TIME_OVER', message: `Not offered: ${slow}.` });
});

t.test('send lists the files that were not offered before Ctrl-C', async (t) => {
  const [notes, slow] = files(t);
  const one = await run(t, sendCommand, [slow, '--to', 'book'], /reading slow\.bin/);
  t.match(one, { code: 130, errors: `Not offered: ${slow}. Run the same command again` });
  const both = await run(t, sendCommand, [notes, slow, '--to', 'book'], /reading slow\.bin/);
  t.equal(both.code, 130);
  t.match(both.errors, `The agent continues to deliver ${notes}. Not offered: ${slow}.`);
});

t.test('receive names the file that it was saving when it ended', async (t) => {
  const into = t.testdir();
  const ended = await run(t, receiveCommand, ['--into', into], /^Saving film/, 'timeout');
  t.match(ended, { code: 4, out: '' });
  t.match(ended.errors, /^Saving film\.mkv \(9 B\) from Ada in Book club\n/);
  t.match(ended.errors, /Not saved: film\.mkv\. .* from its beginning\./);
  t.same(readdirSync(into), []);
});

t.test('say can be ended while it waits for input', async (t) => {
  t.match(await run(t, sayCommand, ['-', '--to', 'book'], /./, 'timeout'), { code: 4 });
  t.match(await run(t, sayCommand, ['-', '--to', 'book'], /./), { code: 130, errors: '' });
});

t.test('say sends nothing if Ctrl-C arrives just after the end of its input', async (t) => {
  const interrupted = new AbortController();
  async function* input() {
    yield new TextEncoder().encode('half a te');
    setImmediate(() => interrupted.abort(new Error('interrupted')));
  }
  await t.rejects(textOf(['-'], input(), interrupted.signal), { message: 'interrupted' });
});
