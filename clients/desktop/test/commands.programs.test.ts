// Two agents and their commands, as processes with a real node and real WebRTC connections.

import { createHash, randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { AgentProcess, TestNode } from '../testing/index.ts';
import { linkAgent } from './kit/link-agent.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const dir = shortDirectory(t);
const node = await TestNode.start(join(dir, 'server'));
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
await ada.rockpool.renameMe('Ada', 200);
await ada.rockpool.createPool('Book club');
const ben = await TestPerson.create(join(dir, 'ben'), node.origin, await ada.invite());
await ben.rockpool.renameMe('Ben', 100);
const a = await linkAgent(join(dir, 'a'), ada);
const b = await linkAgent(join(dir, 'b'), ben);

t.teardown(async () => {
  await Promise.all([a.end('SIGTERM'), b.end('SIGTERM')]);
  await stopForGood([ada, ben]);
  await node.stop();
});

const hash = (content: Uint8Array) => createHash('sha256').update(content).digest('hex');

t.test('a message with control characters arrives at the other agent', async (t) => {
  const pools = await a.run(['pools']);
  t.match(pools, { code: 0, out: /pool +id +people +online\nBook club +[0-9a-f]{8} +2 +[01]\n/ });
  const text = 'hello \x1b[31mred\x1b[0m\nand \u009b2J more';
  const said = await a.run(['say', '-', '--to', 'book', '--json'], { input: text });
  t.match(said, { code: 0, errors: /Sent to Book club/ });
  t.match(JSON.parse(said.out), { event: 'said', pool: { name: 'Book club' } });
  const received = await b.event('message');
  t.match(received, { pool: { name: 'Book club' }, from: { name: 'Ada' } });
  t.match(received['text'], /^hello .*red/);
});

t.test('the error for an unknown pool lists the existing ones', async (t) => {
  const unknown = await a.run(['say', 'hi', '--to', 'Chess']);
  t.match(unknown, {
    code: 1,
    out: '',
    errors: /"Chess": your pools are Book club \([0-9a-f]{8}\)/,
  });
  t.match(await a.run(['say', 'hi']), { code: 2, errors: /--to POOL/ });
});

t.test('each file is saved once, complete, and without replacing another file', async (t) => {
  const into = join(dir, 'into');
  mkdirSync(into);
  const film = randomBytes(3_000_000);
  writeFileSync(join(dir, 'film.mkv'), film);
  writeFileSync(join(dir, 'empty.txt'), '');
  writeFileSync(join(into, 'film.mkv'), 'mine');
  symlinkSync(join(dir, 'elsewhere'), join(into, 'film (2).mkv'));
  const sent = await a.run(['send', 'film.mkv', 'empty.txt', '--to', 'Book club', '--json'], {
    cwd: dir,
  });
  t.match(sent, { code: 0, errors: /film\.mkv is on \d devices? of other people in Book club/ });
  const lines = sent.out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  t.same(lines.map(({ event }) => event).sort(), ['delivered', 'delivered', 'offered', 'offered']);

  const received = await b.run(['receive', '--from', 'Book', '--into', 'into'], { cwd: dir });
  t.match(received, { code: 0, errors: /film\.mkv \(3\.0 MB\) from Ada in Book club/ });
  t.same(received.out.trim().split('\n').sort(), ['into/empty.txt', 'into/film (3).mkv']);
  t.equal(hash(readFileSync(join(into, 'film (3).mkv'))), hash(film));
  t.equal(readFileSync(join(into, 'film.mkv'), 'utf8'), 'mine');
  t.throws(() => statSync(join(dir, 'elsewhere')), 'the symbolic link was not followed');
  t.same(
    readdirSync(into).filter((name) => name.startsWith('.')),
    [],
    'no temporary file is left',
  );

  const repeated = await a.run(['send', 'film.mkv', '--to', 'Book club', '--json'], { cwd: dir });
  t.match(repeated, { code: 0, errors: /film\.mkv is already offered in Book club/ });
  const entryOf = (out: string) => JSON.parse(out.split('\n')[0] ?? '').entry;
  t.equal(entryOf(repeated.out), entryOf(sent.out));

  const none = await b.run(['receive', '--into', into, '--timeout', '0.5', '--json'], { cwd: dir });
  t.match(none, { code: 4, errors: /TIME_OVER/ }, 'no file is saved twice');
  t.match(JSON.parse(none.out), { event: 'failed', code: 'TIME_OVER' });
});

t.test('a file name with a path to another directory is made safe', async (t) => {
  const into = join(dir, 'evil');
  const source = {
    name: '../../.bashrc',
    size: 4,
    mediaType: 'text/plain',
    read: async () => new TextEncoder().encode('evil'),
  };
  await ada.rockpool.offerFile(ada.poolId, source);
  const received = await b.run(['receive', '--into', into, '--json']);
  t.equal(received.code, 0);
  t.match(JSON.parse(received.out), { event: 'saved', path: join(into, '__.._.bashrc'), size: 4 });
  t.same(readdirSync(into), ['__.._.bashrc']);
});

t.test('an export has everything, and an import finds it again', async (t) => {
  const out = join(dir, 'out');
  const exported = await a.run(['export', 'out'], { cwd: dir });
  t.match(exported, { code: 0, errors: /Exporting about .* to out\.\n$/s });
  const folder = join(out, 'Book club');
  t.match(readFileSync(join(folder, 'messages.html'), 'utf8'), 'film.mkv</a>');
  const film = readFileSync(join(folder, 'files/film.mkv'));
  t.equal(hash(film), hash(readFileSync(join(dir, 'film.mkv'))));
  const written = ['', ...readdirSync(out, { recursive: true, encoding: 'utf8' })];
  const open = written.filter((path) => (statSync(join(out, path)).mode & 0o077) !== 0);
  t.same(open, [], 'other users can read none of it');
  t.match(await a.run(['export', out]), { code: 2, errors: /not empty/ });
  const imported = await b.run(['import', '.', '--json'], { cwd: out });
  t.match(JSON.parse(imported.out), { event: 'imported', messages: 0, files: 0, damagedPools: 0 });
  t.ok(JSON.parse(imported.out).present > 3);
  const none = await b.run(['import', join(folder, 'files')]);
  t.match(none, { code: 1, errors: /IMPORT_NOTHING/ });
  t.match(await b.run(['import', join(dir, 'none')]), { code: 1, errors: /IMPORT_UNREADABLE/ });
});

t.test('an export that fails leaves no empty directory', async (t) => {
  const agent = await AgentProcess.on(join(dir, 'c'));
  agent.start('--server', node.origin);
  await agent.event('status');
  const out = join(dir, 'too-early');
  t.match(await agent.run(['export', out]), { code: 3, errors: /AGENT_NOT_LINKED/ });
  t.notOk(existsSync(out));
  t.equal(await agent.end('SIGTERM'), 0);
});

t.test('a download continues where it stopped when the agent was killed', async (t) => {
  // Over a direct connection, or if it began while the file is hashed, the download would end before it can be interrupted.
  const slowly = ['--direct-port', 'off'];
  await b.end('SIGTERM');
  const size = 112 * 1024 * 1024;
  const content = randomBytes(size);
  writeFileSync(join(dir, 'large.bin'), content);
  const offered = await a.run(['send', 'large.bin', '--to', 'Book', '--no-wait'], { cwd: dir });
  t.match(offered, { code: 0, errors: /large\.bin is offered in Book club/ });
  b.start(...slowly);
  const large = (event: { readonly [field: string]: unknown }) => event['name'] === 'large.bin';
  const first = await b.event('progress', (event) => large(event) && Number(event['bytes']) > 0);
  const began = performance.now();
  // The engine flushes the received blocks to the disk within half a second.
  const isLater = () => performance.now() - began > 700;
  await b.event('progress', (event) => large(event) && isLater());
  await b.end('SIGKILL');
  t.match(await b.run(['pools']), { code: 3, errors: /`rockpool agent` .*AGENT_NOT_RUNNING/ });
  const named = await b.run(['pools', '--server', 'pool.example']);
  t.match(named, { code: 3, errors: /`rockpool agent --server pool\.example`/ });
  b.start(...slowly);
  const resumed = await b.event('progress', large);
  t.ok(Number(resumed['bytes']) >= Number(first['bytes']), 'the received blocks are kept');
  const into = join(dir, 'resumed');
  const received = await b.run(['receive', '--into', into]);
  t.match(received, { code: 0, out: `${join(into, 'large.bin')}\n` });
  t.equal(hash(readFileSync(join(into, 'large.bin'))), hash(content));
});

t.test('a directory in use, or of another server, is refused', async (t) => {
  const second = await a.run(['agent', '--json']);
  t.equal(second.code, 1);
  t.match(JSON.parse(second.out), { event: 'failed', code: 'AGENT_RUNNING' });
  const other = await a.run(['agent', '--server', 'https://pool.example.org']);
  t.match(other, { code: 1, errors: /AGENT_SERVER_OTHER/ });
});

t.test('a waiting command ends on SIGINT, and the agent on SIGTERM', async (t) => {
  const waiting = await b.run(['receive', '--follow'], { interruptAt: 'Waiting for a file' });
  t.match(waiting, { code: 130, out: '' });
  t.equal(await a.end('SIGTERM'), 0);
  t.match(await a.run(['say', 'hi', '--to', 'Book']), { code: 3 });
});

t.test('[CLI-12] --hide-address is saved, and warns if the server has no relay', async (t) => {
  t.match(await a.run(['agent', '--hide-address', 'maybe']), { code: 2, errors: /yes or no/ });
  // This server has no relay, so a device that hides its address cannot connect.
  for (const options of [['--hide-address', 'yes'], []]) {
    a.start(...options);
    const hidden = await a.event('status', ({ cannotConnect }) => cannotConnect !== undefined);
    t.match(hidden, { hidesAddress: true, cannotConnect: /ask whoever runs the server/i });
    t.match(await b.run(['say', 'are you there?', '--to', 'Book']), { code: 0 });
    t.equal(await a.end('SIGTERM'), 0);
  }
  a.start('--hide-address', 'no');
  await a.event('message', ({ text }) => text === 'are you there?');
  const shown = await a.event('status', ({ server }) => server === 'online');
  t.match(shown, { hidesAddress: false, cannotConnect: undefined });
  t.equal(await a.end('SIGTERM'), 0);
});

t.test('the agent stops in order on SIGHUP, also right after SIGTERM', async (t) => {
  for (const signals of [['SIGHUP'], ['SIGTERM', 'SIGHUP']] as const) {
    a.start();
    await a.event('status', ({ server }) => server === 'online');
    t.equal(await a.end(...signals), 0, signals.join(' and '));
  }
});
