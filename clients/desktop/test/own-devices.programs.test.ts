// A person who has only terminals: the first account, a second device, the clipboard, and a directory that receives.

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { AgentProcess } from '../testing/index.ts';
import { createCheapMasterKey } from './kit/link-agent.ts';
import { startNodeWithMailbox } from './kit/node-with-mailbox.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood } from './kit/test-person.ts';

const dir = shortDirectory(t);
const node = await startNodeWithMailbox(join(dir, 'server'));
const link = `${node.origin}/#${await node.adminFragment()}`;
const [server, laptop] = [await agentIn('server'), await agentIn('laptop')];
const into = join(dir, 'into');

t.teardown(async () => {
  for (const agent of [server, laptop]) await agent.end('SIGTERM');
  await stopForGood([]);
  await node.stop();
});

async function agentIn(name: string): Promise<AgentProcess> {
  const agent = await AgentProcess.on(join(dir, name));
  await createCheapMasterKey(agent.data);
  return agent;
}

t.test('the first account is made only in a terminal', async (t) => {
  const { data, env } = server;
  for (const [isTyped, ...more] of [[false], [true, '--json']] as const) {
    const refused = await runHere(data, ['agent', link, ...more], { env, isTyped });
    t.match(refused, { code: 1, errors: /AGENT_ADMIN_NEEDS_TERMINAL/ });
    t.notMatch(refused.out + refused.errors, /(\w{4}-){6}/);
  }
  const { promise: stopped, resolve: stop } = Promise.withResolvers<void>();
  const onError = (line: string) => line.includes('belongs to your account now') && stop();
  const options = { env, isTyped: true, stopped, onError };
  const made = await runHere(data, ['agent', link, '--name', 'Ada'], options);
  t.match(made, { code: 0, errors: /(\w{4}-){6}\w{4}/ });
  t.notMatch(made.errors, 'not used');
  server.start(link, '--receive-into', into);
  t.match(await server.event('inviteUnused'), { message: /has an account already/ });
  t.match(made.errors, 'The server keeps a copy of My devices');
  t.match((await runHere(data, ['pools', 'backup', 'me'])).out, / is on/);
});

t.test('a terminal adds a device, and only after the digits', async (t) => {
  const add = (code: unknown, answer: string, isTyped = true) =>
    runHere(server.data, ['devices', 'add', ...String(code)], {
      isTyped,
      input: [Buffer.from(answer)],
    });
  laptop.start('--server', node.origin);
  const { code } = await laptop.event('code');
  t.match(await add(code, 'y\n', false), { code: 1, errors: /DEVICE_NEEDS_TERMINAL/ });
  t.match(await add('nonsense', 'y\n'), { code: 1, errors: /LINK_UNKNOWN/ });
  t.match(await add(code, '\n'), { code: 1, errors: /LINK_DIGITS/ });
  t.equal(await laptop.exitCode(), 1);
  await laptop.end();

  laptop.start('--server', node.origin);
  const input = new PassThrough();
  const args = ['devices', 'add', String((await laptop.event('code'))['code'])];
  const adding = runHere(server.data, args, { isTyped: true, input });
  const { digits } = await laptop.event('digits');
  laptop.answer({ same: true });
  input.end('y\n');
  const added = await adding;
  t.match(added, { code: 0, errors: [...String(digits)].join(' ') });
  t.has(await laptop.event('linked'), { name: 'Ada' });
});

t.test('what one device copies, the other pastes, and its log lacks', async (t) => {
  const copy = (bytes: Buffer) => runHere(laptop.data, ['copy'], { input: [bytes] });
  const paste = () => runHere(server.data, ['paste']);
  await until('it has caught up', async () => /PASTE_EMPTY/.test((await paste()).errors));
  const secret = Buffer.from('\ufeff\thunter2 \r\n\r\n');
  t.has(await copy(secret), { code: 0 });
  t.match(await server.event('message'), { text: /^\(a copy/ });
  t.match(await copy(Buffer.of(0xff)), { code: 1, errors: /COPY_NOT_UTF8/ });
  t.match(await copy(Buffer.of()), { code: 1, errors: /COPY_EMPTY/ });
  t.match(await copy(Buffer.from('\x1b[1ma')), { code: 1, errors: /COPY_NOT_EXACT/ });
  t.match(await copy(Buffer.alloc(32 * 1024 + 1, 'a')), { code: 1, errors: /TEXT_TOO_LONG/ });
  t.same((await paste()).bytes, secret);
});

t.test('a directory gets each file of My devices once, also after a pause', async (t) => {
  const send = async (content: string) => {
    const args = ['send', '-', '--name', 'a.txt', '--to', 'me', '--no-wait'];
    t.has(await runHere(laptop.data, args, { input: [Buffer.from(content)] }), { code: 0 });
  };
  const saved = () => readdirSync(into).map((name) => readFileSync(join(into, name), 'utf8'));
  await runHere(laptop.data, ['pools', 'new', 'Club']);
  writeFileSync(join(dir, 'club.txt'), 'club');
  await runHere(laptop.data, ['send', join(dir, 'club.txt'), '--to', 'Club', '--no-wait']);
  await server.event('file', ({ name }) => name === 'club.txt');
  writeFileSync(into, 'a file is in the way');
  await send('first');
  const notSaved = await server.event('notSaved');
  t.has(notSaved, { name: 'a.txt' });
  t.notMatch(notSaved['remedy'], '--into', 'the agent has no such option');
  t.equal(await server.end('SIGTERM'), 0);
  rmSync(into);
  mkdirSync(into);
  writeFileSync(join(into, 'a.txt'), 'mine');
  await send('second');
  server.start('--receive-into', into);
  await Promise.all([server.event('saved'), server.event('saved')]);
  t.equal(await server.end('SIGTERM'), 0);

  // A service has no options, only settings.
  Object.assign(server.env, { ROCKPOOL_AGENT_RECEIVE_DIR: into });
  server.start();
  await send('third');
  await server.event('saved');
  t.same(saved().sort(), ['first', 'mine', 'second', 'third']);
});
