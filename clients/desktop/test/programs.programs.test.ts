// The commands for messages, the library and the examples of docs/programming, with a real node and agent.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MediaChunk, TextEntry } from '@rockpool/client-core';
import { fileOf } from '@rockpool/client-core/testing';
import { Webhook } from 'standardwebhooks';
import t, { type Test } from 'tap';
import { connect, RockpoolError } from '../src/connect.ts';
import { COMMAND, TestNode } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const SHOP_SECRET = `whsec_${btoa('the secret of the shop')}`;
const OTHER_SECRET = `whsec_${btoa('the secret of another one')}`;

const dir = shortDirectory(t);
const node = await TestNode.start(join(dir, 'server'));
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
await ada.rockpool.renameMe('Ada', 200);
await ada.rockpool.createPool('Book club');
const pool = ada.poolId;
const fragment = await ada.invite();
const [invite] = ada.rockpool.view().pools[0]?.invites ?? [];
const ben = await TestPerson.create(join(dir, 'ben'), node.origin, fragment);
await ben.rockpool.renameMe('Ben', 100);
const people = [ada, ben];
const agent = await linkAgent(join(dir, 'agent'), ada);
const { data } = agent;
mkdirSync(join(dir, 'node_modules'));
symlinkSync(ROOT, join(dir, 'node_modules', 'rockpool'));
symlinkSync(
  join(ROOT, 'node_modules', 'standardwebhooks'),
  join(dir, 'node_modules', 'standardwebhooks'),
);

t.teardown(async () => {
  await agent.end('SIGTERM');
  await stopForGood(people);
  await node.stop();
});

const hourFromNow = (hours: number) =>
  new Date(Date.now() + hours * 3_600_000).toTimeString().slice(0, 5);
const isAnswer = ({ replyTo }: TextEntry) => replyTo !== undefined;

/** Waits until Ben has such a text. */
async function benReads(text: string, holds = (_: TextEntry) => true): Promise<TextEntry> {
  const find = () =>
    ben.rockpool.view().pools[0]?.entries.find((entry) => {
      return entry.kind === 'text' && entry.text === text && holds(entry);
    });
  await ben.until(`Ben reads ${text}`, () => find() !== undefined);
  return find() as TextEntry;
}

function startNode(t: Test, ...args: string[]) {
  const env = { ...process.env, ROCKPOOL_AGENT_DATA: data, SHOP_SECRET };
  const child = spawn(process.execPath, args, {
    cwd: dir,
    env,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  t.teardown(() => child.kill('SIGKILL'));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const exitCode = once(child, 'exit').then(([code]) => code);
  return { child, exitCode, line: async () => String((await lines.next()).value) };
}

/** Returns a function that posts a signed order. */
function mockShop(port: number) {
  return (order: object, secret = SHOP_SECRET) => {
    const [id, now, body] = [crypto.randomUUID(), new Date(), JSON.stringify(order)];
    const headers = {
      'webhook-id': id,
      'webhook-timestamp': String(Math.floor(now.getTime() / 1000)),
      'webhook-signature': new Webhook(secret).sign(id, now, body),
    };
    return fetch(`http://127.0.0.1:${port}`, { method: 'POST', headers, body });
  };
}

function startExample(t: Test, name: string, ...args: string[]) {
  const blocks = globSync(join(ROOT, 'docs', 'programming', '*.md')).flatMap((page) =>
    readFileSync(page, 'utf8').split(/^```\w*\n/m),
  );
  writeFileSync(join(dir, name), blocks.find((block) => block.startsWith(`// ${name}`)) ?? '');
  return startNode(t, name, ...args);
}

/** Ben listens to the broadcast that runs, or the next one. */
async function benListens() {
  const current = () => ben.rockpool.view().pools[0]?.broadcasts?.[0];
  await ben.until('a broadcast runs', () => current() !== undefined);
  const [first, end] = [Promise.withResolvers<MediaChunk | undefined>(), Promise.withResolvers()];
  const broadcast = current();
  await ben.rockpool.listen(pool, broadcast?.id ?? '', {
    onChunks: ([chunk]) => first.resolve(chunk),
    onStatus: ({ state }) => (state === 'ended' || state === 'refused') && end.resolve(state),
  });
  const over = () => ben.until('it is over', () => current() === undefined);
  return { broadcast, first: first.promise, end: end.promise, over };
}

t.test('the example show.mjs broadcasts its input to the members whom it admits', async (t) => {
  const header = Buffer.alloc(32);
  header.writeUInt16LE(160, 12);
  header.writeUInt16LE(90, 14);
  header.writeUInt32LE(25, 16);
  header.writeUInt32LE(1, 20);
  const frame = Buffer.concat([
    Buffer.from([3, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0]),
    Buffer.from('\0ab'),
  ]);
  const show = startExample(t, 'show.mjs', 'Book', ben.rockpool.view().me?.userId ?? '');
  show.child.stdin.write(Buffer.concat([header, frame]));
  const { broadcast, first, end, over } = await benListens();
  t.has(broadcast, { title: 'Film night', isClosed: true, video: { width: 160, height: 90 } });
  const chunk = await first;
  t.same([chunk?.isKey, chunk?.timestampUs, [...(chunk?.data ?? [])]], [true, 80_000, [0, 97, 98]]);
  show.child.stdin.end();
  t.same(await Promise.all([show.exitCode, end]), [0, 'ended']);
  await over();
});

t.test('a program refuses a listener, and its broadcast ends with its connection', async (t) => {
  const library = await connect({ data });
  const audio = { codec: 'opus', sampleRate: 48_000, channels: 1 };
  await t.rejects(library.broadcast('Book', {}), { code: 'BROADCAST_INVALID' });
  const asked: string[] = [];
  const admit = ({ name }: { name: string }) => Promise.reject(new Error(`${asked.push(name)}`));
  const broadcast = await library.broadcast('Book', { audio, admit });
  const chunk = { track: 'video', timestampUs: 0, data: new Uint8Array(1) } as const;
  await t.rejects(broadcast.push(chunk), { code: 'BROADCAST_CHUNK' });
  const { end, over } = await benListens();
  t.same([await end, asked], ['refused', ['Ben']]);
  library.close();
  await over();
});

t.test('a message is followed, answered and reacted to by its short id', async (t) => {
  await ben.rockpool.sendText(pool, 'Thursday?');
  const following = startNode(t, COMMAND, 'messages', '--follow', '--from', 'book');
  const line = await following.line();
  t.match(line, /^[0-9a-f]{8} {2}\d{4}-\d\d-\d\d \d\d:\d\d {2}Book club {2}Ben: Thursday\?$/);
  const id = line.slice(0, 8);
  const replied = await agent.run(['reply', id, 'At', 'eight', '--json']);
  t.match(replied, { code: 0, errors: /Sent to Book club/ });
  t.match(await benReads('At eight', isAnswer), { replyTo: { text: 'Thursday?' } });
  t.match(await following.line(), 'Ada: At eight');
  t.match(await agent.run(['react', id, '👍']), { code: 0, errors: /👍 to the message of Ben/ });
  t.match(await following.line(), 'Ada reacts with 👍 to a message of Ben');
  const { shortId } = JSON.parse(replied.out);
  t.match(await agent.run(['edit', shortId, '-'], { input: 'At nine' }), { code: 0 });
  const listed = await agent.run(['messages', '--since', id, '--json']);
  t.match(JSON.parse(listed.out), { shortId, text: 'At nine', replyTo: { shortId: id } });
  t.match(await agent.run(['retract', shortId]), { code: 0, errors: /Retracted your message/ });
  t.match(await following.line(), 'edited] Ada: At nine');
  t.match(await following.line(), 'A message of Ada was deleted');
  following.child.kill('SIGINT');
  t.equal(await following.exitCode, 130);
});

t.test('wrong ids, times and reactions are refused with a reason', async (t) => {
  const [unknown, time, emoji] = await Promise.all([
    agent.run(['reply', '00000000', 'hi']),
    agent.run(['messages', '--since', 'soon']),
    agent.run(['react', '00000000', 'yes']),
  ]);
  t.match(unknown, { code: 1, errors: /`rockpool messages` prints the id.*MESSAGE_UNKNOWN/ });
  t.match(time, { code: 2, errors: /--since takes 30m/ });
  t.match(emoji, { code: 2, errors: /one emoji, such as 👍\n$/ });
});

t.test('the log of the agent has its own event for whispers', async (t) => {
  t.match(await agent.run(['say', 'psst', '--to', 'book', '--whisper', 'ben']), {
    errors: /Whispered to Ben in Book club/,
  });
  const { id: replyTo, author } = await benReads('psst');
  await ben.rockpool.sendText(pool, 'yes?', { replyTo, whisperTo: author.userId });
  t.match(await agent.event('whisper'), { text: 'yes?', whisperTo: { name: 'Ada' } });
});

t.test('the library keeps the order of calls, sends files and has coded errors', async (t) => {
  const client = await connect({ data });
  t.match(await client.pools(), [{ id: pool, name: 'Book club', members: 2 }]);
  const [founder, member] = await client.members('book');
  t.same([founder?.invite, member?.invite], [undefined, invite?.id ?? 'an id']);
  const texts = Array.from({ length: 70 }, (_, at) => `${at}`);
  const events = client.events();
  await Promise.all(texts.map((text) => client.say('me', text)));
  for (const text of texts) t.match((await events.next()).value, { text, isFromThisDevice: true });
  writeFileSync(join(dir, 'list.txt'), 'three books');
  const sent = await client.send('book', join(dir, 'list.txt'), { whisperTo: 'Ben' });
  t.match((await events.next()).value, { ...sent, event: 'file', whisperTo: { name: 'Ben' } });
  t.equal(readFileSync(await client.save(sent, join(dir, 'copy')), 'utf8'), 'three books');
  await client.withdraw('book', await client.invite('book'));
  await ada.until('no invite is open', ({ pools }) => pools[0]?.invites.length === 0);

  const unknown = await client.say('Chess', 'hi').catch((error) => error);
  t.type(unknown, RockpoolError);
  t.match(unknown, { code: 'POOL_UNKNOWN', remedy: /rockpool pools/ });
  await t.rejects(client.say('book', 'ä'.repeat(20_000)), { code: 'TEXT_TOO_LONG' });
  await t.rejects(client.messages({ last: -1 }), { code: 'ARGUMENT_WRONG', message: /last/ });
  await t.rejects(client.events({ since: 'soon' }).next(), { code: 'ARGUMENT_WRONG' });
  await t.rejects(client.remove('book', 'Zoe'), { code: 'CHOICE_UNKNOWN' });
  await t.rejects(connect({ data: dir }), { code: 'AGENT_NOT_RUNNING' });
  const waiting = events.next();
  client.close();
  t.match(await waiting, { done: true });
  await t.rejects(client.pools(), { code: 'CLOSED' });
});

t.test('the examples greet a customer, answer, keep a file and end the membership', async (t) => {
  const archivist = startExample(t, 'archivist.mjs', 'Book club');
  await benReads('Write !members, or send a file for the archive.');
  await ben.rockpool.sendText(pool, '!members');
  t.match(await benReads('Ada, Ben', isAnswer), { replyTo: { text: '!members' } });
  await ben.rockpool.offerFile(pool, fileOf('notes.txt', new TextEncoder().encode('page 12')));
  t.equal(readFileSync(join(dir, await archivist.line()), 'utf8'), 'page 12');
  await ben.until('it is marked', ({ pools }) => pools[0]?.files.at(-1)?.reactions?.length === 1);

  const seller = startExample(t, 'sell.mjs', 'Book club', '0');
  const order = mockShop(JSON.parse(await seller.line()).port);
  t.equal((await order({ paidUntil: '2099-01-01' }, OTHER_SECRET)).status, 401);
  for (const paidUntil of ['30.6.2099', '2099-06-31', '2020-01-01'])
    t.equal((await order({ paidUntil })).status, 400, paidUntil);
  const sold = (await (await order({ paidUntil: '2099-01-01' })).json()) as {
    id: string;
    link: string;
  };
  const [, bought = ''] = sold.link.split('#');
  const cem = await TestPerson.create(join(dir, 'cem'), node.origin, await ada.invite());
  people.push(cem);
  await cem.rockpool.renameMe('Cem', 10);
  await benReads('Welcome, Cem!');
  const customer = await TestPerson.create(join(dir, 'customer'), node.origin, bought);
  people.push(customer);
  await customer.rockpool.renameMe('Dora', 20);
  await benReads('Welcome, Dora!');
  t.equal((await order({ invite: sold.id, paidUntil: '2099-06-30T18:00' })).status, 200);
  await agent.end('SIGKILL');
  agent.start();
  await ben.rockpool.sendText(pool, '!members');
  await benReads('Ada, Ben, Cem, Dora', isAnswer);
  t.match((await agent.run(['pools', 'show', 'Book club'])).out, /Dora .*until 2099-06-30 18:00/);
  const extend = (whom: string) =>
    agent.run(['pools', 'extend', 'Book club', whom, '--until', '2020-01-01']);
  t.not((await extend('Cem')).code, 0, 'his invite has no end');
  t.equal((await extend('Dora')).code, 0);
  await agent.event('accessEnded', ({ name }) => name === 'Dora');
  t.equal(
    (await order({ invite: sold.id, paidUntil: '2099-12-31' })).status,
    400,
    'it is too late',
  );
  seller.child.kill('SIGTERM');
  await customer.until('the customer is out', ({ pools }) => pools.length === 0);
  t.equal(cem.poolId, pool, 'a member with another invite stays');
  archivist.child.kill('SIGINT');
  t.equal(await archivist.exitCode, 0);
});

t.test('an invite whose time ends while the agent is off is withdrawn at its start', async (t) => {
  const untilMs = Date.now() + 3_600_000;
  const made = await agent.run([
    'pools',
    'invite',
    'Book club',
    '--json',
    '--until',
    new Date(untilMs).toISOString(),
  ]);
  const { id, ...invite } = JSON.parse(made.out);
  t.has(invite, { event: 'invited', untilMs });
  const isOpen = () => ada.rockpool.view().pools[0]?.invites.some((it) => it.id === id);
  await ada.until('it is open', () => isOpen() === true);
  const [library, soonMs] = [await connect({ data }), Date.now() + 1_000];
  await library.extend(pool, id, new Date(soonMs).toISOString());
  library.close();
  await agent.end('SIGKILL');
  await sleep(soonMs - Date.now());
  agent.start();
  await ada.until('it is withdrawn', () => isOpen() === false);
});

t.test('the archivist outlasts a deleted file, an absent sender and restarts', async (t) => {
  const library = await connect({ data });
  library.events({ resume: 'log' });
  await library.pools();
  library.close();
  await ben.rockpool.sendText(pool, 'Is it off?');
  const missed = await ben.rockpool.sendText(pool, '!members');
  const asked = missed.ok ? missed.value.entryId : undefined;
  const archivist = startExample(t, 'archivist.mjs', 'Book club');
  const answers = (id: string | undefined) => (it: TextEntry) => it.replyTo?.entryId === id;
  await benReads('Ada, Ben, Cem', answers(asked));

  t.match(await agent.run(['limits', '--hours', `${hourFromNow(3)}-${hourFromNow(4)}`]), {
    code: 0,
  });
  await ben.rockpool.offerFile(pool, fileOf('large.bin', new Uint8Array(2 ** 20)));
  const { entry } = await agent.event('file', ({ name }) => name === 'large.bin');
  const waiting = await ben.rockpool.sendText(pool, '!members');
  await benReads('Ada, Ben, Cem', answers(waiting.ok ? waiting.value.entryId : undefined));
  await ben.rockpool.retract(pool, String(entry));
  t.match(await archivist.line(), /^Skipped: /);

  const following = startNode(t, COMMAND, 'messages', '--resume', 'log', '--json');
  t.match(JSON.parse(await following.line()), { text: 'Is it off?' });
  await ben.rockpool.offerFile(pool, fileOf('later.txt', new TextEncoder().encode('page 13')));
  await agent.event('file', ({ name }) => name === 'later.txt');
  await agent.end('SIGKILL');
  const meanwhile = await ben.rockpool.sendText(pool, '!members');
  agent.start();
  await benReads('Ada, Ben, Cem', answers(meanwhile.ok ? meanwhile.value.entryId : undefined));
  t.match(await agent.run(['limits', '--hours', 'always']), { code: 0 });
  t.equal(readFileSync(join(dir, await archivist.line()), 'utf8'), 'page 13');
  let line = '';
  while (!/"received"|^undefined/.test(line)) line = await following.line();
  t.match(JSON.parse(line), { name: 'later.txt' });
  following.child.kill('SIGINT');
  archivist.child.kill('SIGINT');
  t.same([await following.exitCode, await archivist.exitCode], [130, 0]);
});
