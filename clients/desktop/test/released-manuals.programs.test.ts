// The scripts and the bot of each release's manual, as its commit has them, while other members use today's features.

import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { PoolView } from '@rockpool/client-core';
import { fileOf } from '@rockpool/client-core/testing';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { unwrap } from '../src/agent/request.ts';
import { connect } from '../src/connect.ts';
import { COMMAND } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { startNodeWithMailbox } from './kit/node-with-mailbox.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const PAGES = [
  'clients/desktop/README.md',
  'docs/programs.md',
  'docs/using/agent.md',
  'docs/programming',
];
const SCRIPT =
  /^(?:\$ )?(?:npx --no-install )?((?:\w[^|`\n]* \| )?rockpool (?:say|send|receive|reply|react|forward|messages|search|polls|pools)\b[^#\n]*)/gm;
/** These run until they are stopped. */
const ENDLESS = /--follow|--resume/;

const manuals = globSync('*/facts.json', { cwd: join(ROOT, 'e2e', 'released') }).map((path) =>
  String(execFileSync('git', ['grep', '-h', '', dirname(path), '--', ...PAGES], { cwd: ROOT })),
);
/** What several releases share runs once. */
const inManuals = (pattern: RegExp) => [
  ...new Set(
    manuals.flatMap((it) => [...it.matchAll(pattern)].map(([, text = '']) => text.trim())),
  ),
];

const dir = shortDirectory(t);
const servers = await startNodeWithMailbox(join(dir, 'server'));
const people: TestPerson[] = [];
async function arrive(name: string): Promise<TestPerson> {
  const fragment = await (people[0]?.invite() ?? servers.adminFragment());
  const person = await TestPerson.create(join(dir, name), servers.origin, fragment);
  people.push(person);
  unwrap(await person.rockpool.renameMe(name, 0));
  return person;
}
const ada = await arrive('Ada');
const adaId = ada.rockpool.view().me?.userId ?? '';
const { poolId: club } = unwrap(await ada.rockpool.createPool('Book club'));
unwrap(await ada.rockpool.setBackup(club, true));
const [ben, cem, melanie] = [await arrive('Ben'), await arrive('Cem'), await arrive('Melanie')];
const agent = await linkAgent(join(dir, 'agent'), ada);
t.teardown(async () => {
  await agent.end('SIGTERM');
  await stopForGood(people);
  await servers.stop();
});

const cwd = join(dir, 'work');
for (const path of ['work/photos', 'bin', 'node_modules'])
  mkdirSync(join(dir, path), { recursive: true });
symlinkSync(ROOT, join(dir, 'node_modules', 'rockpool'));
symlinkSync(COMMAND, join(dir, 'bin', 'rockpool'));
const PATH = [join(dir, 'bin'), dirname(process.execPath), process.env['PATH']].join(delimiter);
const env = { ...process.env, PATH, HOME: dir, ROCKPOOL_AGENT_DATA: agent.data };

const poolAt = ({ rockpool }: TestPerson, id: string) =>
  rockpool.view().pools.find((it) => it.id === id);
const messagesIn = (pool: PoolView | undefined) =>
  pool?.entries.filter((it) => it.kind === 'text' || it.kind === 'file') ?? [];
const fromAda = (pool: PoolView | undefined) =>
  messagesIn(pool).filter((it) => it.author.userId === adaId);

async function writePrivately({ rockpool }: TestPerson, text: string) {
  const { poolId } = unwrap(await rockpool.startChat(club, adaId));
  return { poolId, ...unwrap(await rockpool.sendText(poolId, text)) };
}

const isAnswered = (person: TestPerson, poolId: string, entryId: string | undefined) =>
  person.until('the bot answers', () =>
    fromAda(poolAt(person, poolId)).some(({ replyTo }) => replyTo?.entryId === entryId),
  );

const isListed = (name: string) =>
  until(`the agent lists ${name}`, async () => (await agent.run(['pools'])).out.includes(name));

t.test('each line of a manual sends where it did, and nothing to Melanie', async (t) => {
  const { poolId: chat } = await writePrivately(melanie, 'Hello');
  unwrap(await cem.rockpool.createPoll(club, { question: 'When?', options: ['Now', 'Later'] }));
  unwrap(await ben.rockpool.sendText(club, 'Thursday at eight?'));
  const { shortId } = await agent.event('message', ({ text }) => text === 'Thursday at eight?');
  await isListed('Melanie');
  const chatAt = ({ rockpool }: TestPerson) => rockpool.view().pools.find((it) => it.chat);
  const targets: readonly (readonly [RegExp, () => PoolView | undefined])[] = [
    [/--to me\b/, () => ada.rockpool.view().ownPool],
    [/--to ben/, () => chatAt(ben)],
    [/chat book cem/, () => chatAt(cem)],
    [/--to "?book|rockpool reply/i, () => poolAt(cem, club)],
  ];
  const lines = inManuals(SCRIPT).filter((line) => !ENDLESS.test(line));
  t.ok(lines.includes('tar c . | rockpool send - --name backup.tar --to me'));
  for (const line of lines) {
    for (const name of ['film.mkv', 'notes.txt', 'letter.txt', 'report.pdf', 'photos/crab.jpg'])
      writeFileSync(join(cwd, name), `${name} for ${line}`);
    const incoming = line.includes(' receive ') && `incoming-${lines.indexOf(line)}.txt`;
    if (incoming) {
      unwrap(await ben.rockpool.offerFile(club, fileOf(incoming, Buffer.from(line))));
      await agent.event('received', ({ name }) => name === incoming);
    }
    const [, target] = targets.find(([pattern]) => pattern.test(line)) ?? [];
    const startedMs = Date.now();
    const script = line.replace('3f9a01c2', String(shortId));
    const { stdout } = await promisify(execFile)('sh', ['-c', script], { cwd, env });
    if (target)
      await t.resolves(
        until(line, () => fromAda(target()).some((it) => it.timeMs > startedMs)),
        line,
      );
    else if (incoming) t.match(stdout, incoming, line);
    else if (/ (messages|search thursday) /.test(line)) t.match(stdout, 'Thursday at eight?', line);
  }
  t.same(fromAda(poolAt(melanie, chat)), []);
});

t.test('a pool to which a member adds the person takes no message', async (t) => {
  const { poolId } = unwrap(await melanie.rockpool.createPool('Boo'));
  unwrap(await melanie.rockpool.addMember(poolId, adaId));
  await isListed('Boo ');
  t.match(await agent.run(['say', 'secret', '--to', 'boo']), { code: 1, errors: /POOL_AMBIGUOUS/ });
  const program = await connect({ data: agent.data });
  t.teardown(() => program.close());
  await t.rejects(program.say('boo', 'secret'), { code: 'POOL_AMBIGUOUS' });
  t.same(await program.search('secret'), []);

  const feeds = [{}, { resume: 'bot' }].map((it) =>
    program.events({ pool: club, chats: true, ...it }),
  );
  await program.pools();
  unwrap(await melanie.rockpool.sendText(poolId, 'elsewhere'));
  await agent.event('message', ({ text }) => text === 'elsewhere');
  await writePrivately(melanie, 'privately');
  for (const feed of feeds) {
    let event = (await feed.next()).value;
    while (event.event !== 'message') event = (await feed.next()).value;
    t.equal(event.text, 'privately', "with chats, a pool's events have those of its members");
  }
});

t.test('the bot of each manual answers, also privately if its agent joins nothing', async (t) => {
  const dora = await arrive('Dora');
  await dora.until('she is in the pool', ({ pools }) => pools.length === 1);
  await ada.rockpool.stop();
  await agent.end('SIGTERM');
  agent.start('--join-unasked', 'no');
  await dora.until('she knows', ({ pools }) =>
    pools.some(({ members }) => members.some(({ devices }) => devices.some(({ lacks }) => lacks))),
  );
  const { poolId: hers } = unwrap(await dora.rockpool.createPool('Strangers'));
  unwrap(await dora.rockpool.addMember(hers, adaId));
  const bots = inManuals(/^(\/\/ archivist\.mjs\n.*?)^```/gms);
  t.ok(bots.length > 1);
  for (const [at, source] of bots.entries()) {
    writeFileSync(join(cwd, 'archivist.mjs'), source);
    const bot = spawn(process.execPath, ['archivist.mjs', 'Book club'], {
      cwd,
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    t.teardown(() => bot.kill('SIGKILL'));
    const greetings = () =>
      fromAda(poolAt(ben, club)).filter(
        (it) => it.kind === 'text' && it.text.startsWith('Write !'),
      );
    await ben.until('the bot greets', () => greetings().length > at);
    await isAnswered(ben, club, unwrap(await ben.rockpool.sendText(club, '!members')).entryId);
    const { poolId, entryId } = await writePrivately(dora, '!members');
    await isAnswered(dora, poolId, entryId);
    unwrap(await ben.rockpool.offerFile(club, fileOf(`page-${at}.txt`, Buffer.from(`page ${at}`))));
    const [saved] = await once(bot.stdout, 'data');
    t.equal(readFileSync(join(cwd, String(saved).trim()), 'utf8'), `page ${at}`);
    await ben.until('it is marked', () => !!poolAt(ben, club)?.files.at(-1)?.reactions);
    bot.kill('SIGTERM');
    await once(bot, 'exit');
  }
  t.notMatch((await agent.run(['pools'])).out, /Dora|Strangers/);
  t.notMatch((await agent.run(['pools', 'show', club])).out, 'must update');
});

t.test('without servers, say queues its text, and fails only with --confirm', async (t) => {
  const say = (...flags: string[]) => agent.run(['say', 'alarm', '--to', club, ...flags]);
  t.match(await say('--confirm', '--timeout', '60'), { code: 0, errors: /^Sent to Book club/ });
  await agent.end('SIGTERM');
  await servers.stop();
  agent.start();
  await isListed('Book club');
  t.match(await say('--timeout', '3'), { code: 0, errors: /^Queued for Book club/ });
  t.match(await say('--confirm', '--timeout', '3'), { code: 4, errors: /stays queued/ });
});
