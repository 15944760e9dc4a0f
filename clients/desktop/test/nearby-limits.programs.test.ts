// `rockpool nearby` obeys the limits of the agent on its machine, in both directions.

import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { TransferLimits } from '../src/features/limits/transfer-limits.ts';
import { TestNode } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';
import { waitingClock } from './kit/waiting-clock.ts';

const dir = shortDirectory(t);
const node = await TestNode.start(join(dir, 'server'));
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
const agent = await linkAgent(join(dir, 'a'), ada);
await stopForGood([ada]);
await agent.end('SIGTERM');

// The agent starts again in this process, so that its limits can have a clock that tells how long they held bytes back.
const [clock, load] = [waitingClock(), TransferLimits.load];
t.intercept(TransferLimits, 'load', {
  value: (deps: Parameters<typeof load>[0]) => load({ ...deps, clock }),
});
const ended = Promise.withResolvers<void>();
const running = runHere(agent.data, ['agent', '--json'], {
  env: agent.env,
  stopped: ended.promise,
});
t.teardown(async () => {
  ended.resolve();
  await running;
  await node.stop();
});
await until(async () => (await runHere(agent.data, ['limits'])).code === 0);

const NO_AGENT = join(dir, 'none');
const [file, content] = [join(dir, 'film.bin'), randomBytes(1_200_000)];
writeFileSync(file, content);
const yes = () => [Buffer.from('y\n')];
/** At 400 KB/s the file takes 3 seconds. Its first and last pieces may go ahead of the rate. */
const LIMITED_MS_MIN = 2_400;

const limit = (...args: string[]) =>
  runHere(agent.data, ['limits', '--up', 'none', '--down', 'none', '--hours', 'always', ...args]);

function pause() {
  const hour = new Date().getHours();
  return limit('--hours', `${(hour + 2) % 24}-${(hour + 3) % 24}`);
}

/** Hands something from a command with one data directory to a command with another. */
async function handOver(from: string, to: string, ...what: string[]) {
  const [port, stopped] = [Promise.withResolvers<string>(), Promise.withResolvers<void>()];
  const receiving = runHere(
    to,
    ['nearby', 'receive', '--listen', '127.0.0.1:0', '--into', join(dir, 'in')],
    {
      ...{ input: yes(), stopped: stopped.promise },
      onError: (line) => port.resolve(/on port (\d+)/.exec(line)?.[1] ?? ''),
    },
  );
  const address = `127.0.0.1:${await port.promise}`;
  const startMs = clock.nowMs();
  const sent = await runHere(from, ['nearby', 'send', ...what, '--to', address], { input: yes() });
  const tookMs = clock.nowMs() - startMs;
  if (sent.code !== 0) stopped.resolve();
  return { sent, received: await receiving, tookMs };
}

for (const [direction, from, to] of [
  ['--up', agent.data, NO_AGENT],
  ['--down', NO_AGENT, agent.data],
] as const) {
  t.test(`a command keeps to the rate of ${direction}`, async (t) => {
    await limit(direction, '400KB');
    const { sent, received, tookMs } = await handOver(from, to, file);
    t.same([sent.code, received.code], [0, 0]);
    t.ok(readFileSync(received.out.trim()).equals(content));
    t.ok(tookMs > LIMITED_MS_MIN, `${tookMs} ms`);
  });

  t.test(`a pause refuses a file but no text, for ${direction}`, async (t) => {
    await pause();
    t.match((await handOver(from, to, file)).sent, { code: 1, errors: /NEARBY_PAUSED/ });
    t.match((await handOver(from, to, '--text', 'hello')).received, { code: 0, out: 'hello\n' });
  });
}

t.test('the receiver of the agent keeps to the rate', async (t) => {
  await limit('--down', '400KB');
  const on = await runHere(agent.data, ['nearby', 'on', '--into', join(dir, 'own'), '--json']);
  const send = ['nearby', 'send', file, '--to', `127.0.0.1:${on.events[0].port}`];
  const startMs = clock.nowMs();
  t.equal((await runHere(agent.data, send)).code, 0);
  t.ok(clock.nowMs() - startMs > LIMITED_MS_MIN);
  t.ok(readFileSync(join(dir, 'own', 'film.bin')).equals(content));
});
