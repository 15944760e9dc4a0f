// The scripts and programs in the manual of the previous release, as its commit has them, while other members use today's features.

import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import type { PoolView } from '@rockpool/client-core';
import { fileOf } from '@rockpool/client-core/testing';
import { until } from '@rockpool/system/testing';
import { Webhook } from 'standardwebhooks';
import t, { type Test } from 'tap';
import { unwrap } from '../src/agent/request.ts';
import { connect } from '../src/connect.ts';
import { COMMAND } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { startNodeWithMailbox } from './kit/node-with-mailbox.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const RELEASE = '819604aa';
const PAGES = ['docs/using/agent.md', 'docs/programming'];
const SECRET = `whsec_${btoa('a secret for tests')}`;
const SCRIPT =
  /^(?:\$ )?(?:npx --no-install )?((?:\w[^|`\n]* \| )?rockpool (?:say|send|receive|reply|react|forward|messages|search|polls|pools)\b[^#\n]*)/gm;
/** These run until they are stopped. */
const ENDLESS = /--follow|--resume/;

const manual = String(
  execFileSync('git', ['grep', '-h', '', RELEASE, '--', ...PAGES], { cwd: ROOT }),
);
/** By their file names. */
const examples = new Map(
  [...manual.matchAll(/^```js\n(\/\/ (\S+)\n.*?)^```/gms)].map(([, text = '', name]) => [
    name,
    text,
  ]),
);

const dir = shortDirectory(t);
const servers = await startNodeWithMailbox(join(dir, 'server'));
const people: TestPerson[] = [];
async function arrive(name: string, invite?: string): Promise<TestPerson> {
  const fragment = await (invite ?? people[0]?.invite() ?? servers.adminFragment());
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
const shopLibrary = join('node_modules', 'standardwebhooks');
symlinkSync(join(ROOT, shopLibrary), join(dir, shopLibrary));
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

function startExample(t: Test, name: string, ...args: string[]) {
  writeFileSync(join(cwd, name), examples.get(name) ?? '');
  const child = spawn(process.execPath, [name, ...args], {
    cwd,
    env: { ...env, WEBHOOK_TOKEN: SECRET, SHOP_SECRET: SECRET },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  t.teardown(() => child.kill('SIGKILL'));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const exitCode = once(child, 'exit').then(([code]) => code);
  return { child, exitCode, line: async () => String((await lines.next()).value) };
}

/** Starts an example that listens, and resolves to a function that posts to it. */
async function startServer(t: Test, name: string) {
  const { port } = JSON.parse(await startExample(t, name, 'Book club', '0').line());
  return (body: string, headers: Record<string, string>) =>
    fetch(`http://127.0.0.1:${port}`, { method: 'POST', body, headers });
}

async function benReads(text: string) {
  const find = () =>
    fromAda(poolAt(ben, club)).find((it) => it.kind === 'text' && it.text.includes(text));
  await ben.until(`Ben reads ${text}`, () => find() !== undefined);
  return find;
}

const isAnswered = (person: TestPerson, poolId: string, entryId: string | undefined) =>
  person.until('the bot answers', () =>
    fromAda(poolAt(person, poolId)).some(({ replyTo }) => replyTo?.entryId === entryId),
  );

const isListed = (name: string) =>
  until(`the agent lists ${name}`, async () => (await agent.run(['pools'])).out.includes(name));

async function arriveAsCustomer(link: string): Promise<void> {
  await arrive('Dora', new URL(link).hash.slice(1));
  const shown = async () => (await agent.run(['pools', 'show', club])).out;
  await until('the agent knows Dora', async () => (await shown()).includes('Dora'));
}

t.test('each line of the manual sends where it did, and nothing to Melanie', async (t) => {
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
  const found = new Set([...manual.matchAll(SCRIPT)].map(([, line = '']) => line.trim()));
  const lines = [...found].filter((line) => !ENDLESS.test(line));
  t.ok(lines.includes('df -h | rockpool say - --to me'));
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
    const script = line
      .replace('3f9a01c2', String(shortId))
      .replace('--until 2027', '--until 2099');
    const { stdout } = await promisify(execFile)('sh', ['-c', script], { cwd, env });
    if (target)
      await t.resolves(
        until(line, () => fromAda(target()).some((it) => it.timeMs > startedMs)),
        line,
      );
    else if (line.includes(' invite ')) await arriveAsCustomer(stdout.trim());
    else if (incoming) t.match(stdout, incoming, line);
    else if (/ (messages|search thursday) /.test(line)) t.match(stdout, 'Thursday at eight?', line);
  }
  t.same(fromAda(poolAt(melanie, chat)), []);
});

t.test('each example of the manual has a test here', async (t) => {
  t.same(
    [...examples.keys()].sort(),
    ['archivist', 'hello', 'lunch', 'sell', 'show', 'webhook'].map((it) => `${it}.mjs`),
  );
});

t.test('hello.mjs writes and reacts', async (t) => {
  t.equal(await startExample(t, 'hello.mjs').exitCode, 0);
  const hello = await benReads('Hello');
  await ben.until('it has a reaction', () => hello()?.reactions?.length === 1);
});

t.test('webhook.mjs posts for whoever has its token', async (t) => {
  const post = await startServer(t, 'webhook.mjs');
  t.equal((await post('The backup is done.', { authorization: `Bearer ${SECRET}` })).status, 204);
  await benReads('The backup is done.');
});

t.test('sell.mjs makes an invite, and extends it', async (t) => {
  const post = await startServer(t, 'sell.mjs');
  const order = (fields: object) => {
    const [id, now, body] = [crypto.randomUUID(), new Date(), JSON.stringify(fields)];
    return post(body, {
      'webhook-id': id,
      'webhook-timestamp': String(Math.floor(now.getTime() / 1000)),
      'webhook-signature': new Webhook(SECRET).sign(id, now, body),
    });
  };
  const { id, link } = Object(await (await order({ paidUntil: '2099-01-01' })).json());
  t.match(link, `${servers.origin}/#`);
  t.equal((await order({ invite: id, paidUntil: '2099-06-30' })).status, 200);
  t.equal((await order({ paidUntil: '30.6.2099' })).status, 400);
});

t.test('lunch.mjs closes its poll after three votes', async (t) => {
  const lunch = startExample(t, 'lunch.mjs');
  const entryId = (await benReads('Lunch?'))()?.id ?? '';
  const pollAt = (person: TestPerson) => {
    const entry = poolAt(person, club)?.entries.find(({ id }) => id === entryId);
    return entry?.kind === 'text' ? entry.poll : undefined;
  };
  for (const person of [ben, cem]) {
    await person.until('the poll is there', () => pollAt(person) !== undefined);
    unwrap(await person.rockpool.vote(club, entryId, [0]));
  }
  t.equal(await lunch.exitCode, 0);
  await ben.until('the poll is closed', () => pollAt(ben)?.isClosed === true);
});

t.test('show.mjs broadcasts its input', async (t) => {
  // The header of IVF with 160 by 90 pixels and 25 frames a second, and a frame of three bytes.
  const film = Buffer.alloc(32 + 12 + 3);
  film.writeUInt16LE(160, 12);
  film.writeUInt16LE(90, 14);
  film.writeUInt32LE(25, 16);
  film.writeUInt32LE(1, 20);
  film.writeUInt32LE(3, 32);
  const show = startExample(t, 'show.mjs', 'Book club', ben.rockpool.view().me?.userId ?? '');
  show.child.stdin.write(film);
  const broadcast = () => poolAt(ben, club)?.broadcasts?.[0];
  await ben.until('a broadcast runs', () => broadcast() !== undefined);
  const first = Promise.withResolvers<number | undefined>();
  await ben.rockpool.listen(club, broadcast()?.id ?? '', {
    onChunks: ([chunk]) => first.resolve(chunk?.data.length),
    onStatus: () => {},
  });
  t.equal(await first.promise, 3);
  show.child.stdin.end();
  t.equal(await show.exitCode, 0);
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

t.test('archivist.mjs answers, also privately if its agent joins nothing', async (t) => {
  const erik = await arrive('Erik');
  await erik.until('he is in the pool', ({ pools }) => pools.length === 1);
  await ada.rockpool.stop();
  await agent.end('SIGTERM');
  agent.start('--join-unasked', 'no');
  await erik.until('he knows', ({ pools }) =>
    pools.some(({ members }) => members.some(({ devices }) => devices.some(({ lacks }) => lacks))),
  );
  const { poolId: his } = unwrap(await erik.rockpool.createPool('Strangers'));
  unwrap(await erik.rockpool.addMember(his, adaId));
  const bot = startExample(t, 'archivist.mjs', 'Book club');
  await benReads('Write !members');
  await isAnswered(ben, club, unwrap(await ben.rockpool.sendText(club, '!members')).entryId);
  const { poolId, entryId } = await writePrivately(erik, '!members');
  await isAnswered(erik, poolId, entryId);
  unwrap(await ben.rockpool.offerFile(club, fileOf('page.txt', Buffer.from('page 12'))));
  t.equal(readFileSync(join(cwd, await bot.line()), 'utf8'), 'page 12');
  await ben.until('it is marked', () => !!poolAt(ben, club)?.files.at(-1)?.reactions);
  t.notMatch((await agent.run(['pools'])).out, /Erik|Strangers/);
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
