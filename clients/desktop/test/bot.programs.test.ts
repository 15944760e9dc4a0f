// A bot's account from one command, and the webhook of docs/programming/bot.md, with a real node and agent.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import t from 'tap';
import { AgentProcess, TestNode } from '../testing/index.ts';
import { createCheapMasterKey } from './kit/link-agent.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');

const dir = shortDirectory(t);
const node = await TestNode.start(join(dir, 'server'), { ROCKPOOL_PAPER_OFFER: 'no' });
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
await ada.rockpool.createPool('Book club');
const link = `${node.origin}/#${await ada.invite()}`;
const [bot, late] = [await agentIn('bot'), await agentIn('late')];

t.teardown(async () => {
  for (const agent of [bot, late]) await agent.end('SIGTERM');
  await stopForGood([ada]);
  await node.stop();
});

async function agentIn(name: string): Promise<AgentProcess> {
  const agent = await AgentProcess.on(join(dir, name));
  await createCheapMasterKey(agent.data);
  return agent;
}

const adaReads = (text: string) =>
  ada.until(`Ada reads ${text}`, ({ pools }) =>
    (pools[0]?.entries ?? []).some((it) => it.kind === 'text' && it.text === text),
  );

let paper = '';

t.test('an operator hides the offer from pages', async (t) => {
  t.equal(ada.rockpool.view().server.hidesPaperOffer, true);
});

t.test('an agent makes its account from an invite link, and keeps no paper key', async (t) => {
  bot.start(link, '--name', 'Alerts');
  paper = String((await bot.event('paperKey'))['text']);
  t.match(paper, /^(\w{4}-){6}\w{4}$/);
  t.has(await bot.event('linked'), { name: 'Alerts' });
  await ada.until('Ada knows its name', ({ pools }) =>
    (pools[0]?.members ?? []).some(({ name }) => name === 'Alerts'),
  );
  t.match(await bot.run(['devices']), { code: 0, errors: /0 passkeys and a paper key/ });
  t.equal(await bot.end('SIGTERM'), 0);
  const files = globSync(join(bot.data, '**')).filter((path) => statSync(path).isFile());
  t.ok(files.length > 0 && files.every((path) => !readFileSync(path).includes(paper)));
  t.notMatch(bot.errors, paper);
});

t.test('a used link shows no paper key, and a wrong call does not repeat the link', async (t) => {
  const used = await late.run(['agent', link]);
  t.match(used, { code: 1, errors: /invite/i });
  t.notMatch(used.errors, 'paper key');
  for (const args of [
    [link.slice(0, -150)],
    [node.origin],
    [link, link],
    [link, '--sign-out'],
    [link, '--server', 'localhost:1'],
    ['--name', 'Alerts'],
  ]) {
    const wrong = await late.run(['agent', ...args]);
    t.equal(wrong.code, 2);
    t.notMatch(wrong.errors, new URL(link).hash.slice(1, 30));
  }
});

t.test('an empty name is none', async (t) => {
  late.start(`${node.origin}/#${await ada.invite()}`, '--name', ' ');
  await late.event('linked');
  await ada.until('it has joined', ({ pools }) => pools[0]?.members.length === 3);
  t.match(await late.run(['devices']), { code: 0 });
  t.equal(await late.end('SIGTERM'), 0);
});

t.test('a link that is of no use any more stops no agent', async (t) => {
  late.start(link, '--name', 'Other');
  t.match(await late.event('inviteUnused'), { message: /another name/ });
  await late.event('status', ({ server }) => server === 'online');
  t.match(await late.run(['pools', 'leave', 'Book club', '--yes']), { code: 0 });
  t.equal(await late.end('SIGTERM'), 0);
  late.start(link);
  t.match(await late.event('inviteUnused'), { message: /invite/ });
  t.equal(await late.end('SIGTERM'), 0);
});

t.test('the same command starts the agent again, which warns when its paper is used', async (t) => {
  bot.start(link, '--name', 'Alerts');
  await bot.event('status', ({ server }) => server === 'online');
  const finder = await TestPerson.create(join(dir, 'finder'), node.origin, '', undefined, (it) =>
    it.recoverAccount(paper, false),
  );
  t.match(await bot.event('warning'), { message: /used the paper key/ });
  await stopForGood([finder]);
});

t.test('the example webhook.mjs posts for whoever has its token', async (t) => {
  const blocks = readFileSync(join(ROOT, 'docs/programming/bot.md'), 'utf8').split(/^```\w*\n/m);
  writeFileSync(
    join(dir, 'webhook.mjs'),
    blocks.find((it) => it.startsWith('// webhook.mjs')) ?? '',
  );
  mkdirSync(join(dir, 'node_modules'));
  symlinkSync(ROOT, join(dir, 'node_modules', 'rockpool'));
  const child = spawn(process.execPath, ['webhook.mjs', 'Book club', '0'], {
    cwd: dir,
    env: { ...process.env, ROCKPOOL_AGENT_DATA: bot.data, WEBHOOK_TOKEN: 'secret' },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  t.teardown(() => child.kill('SIGKILL'));
  const [line] = await once(createInterface(child.stdout), 'line');
  const post = async (body: string, headers = {}) => {
    const request = {
      method: 'POST',
      body,
      headers: { authorization: 'Bearer secret', ...headers },
    };
    return (await fetch(`http://127.0.0.1:${JSON.parse(line).port}`, request)).status;
  };
  const json = { 'content-type': 'application/json' };
  t.equal(await post('forged', { authorization: 'Bearer guess' }), 401);
  t.equal(await post('x'.repeat(16_001)), 413);
  for (const body of ['{', '{}', 'null', '{"text":1}']) t.equal(await post(body, json), 400, body);
  t.equal(await post('The backup is done.'), 204);
  t.equal(await post('{"text":"The disk is full."}', json), 204);
  const { pools } = await adaReads('The disk is full.');
  t.same(
    pools[0]?.entries.flatMap((it) => (it.kind === 'text' ? [it.text] : [])),
    ['The backup is done.', 'The disk is full.'],
  );
  await bot.end('SIGTERM');
  t.equal(await post('nobody is there'), 503);
  bot.start();
  await bot.event('status', ({ server }) => server === 'online');
  t.equal(await post('back again'), 204);
  await adaReads('back again');
});
