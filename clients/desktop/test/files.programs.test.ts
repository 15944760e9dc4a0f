// Folders, pipes, originals and `rockpool files`, with two agents as processes and a real node.

import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { connect } from '../src/connect.ts';
import { type AgentProcess, TestNode } from '../testing/index.ts';
import { heldTimeout } from './kit/held-timeout.ts';
import { linkAgent } from './kit/link-agent.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

const LARGE_BYTES = 4_300_000;
const TIME = new Date('2020-02-03T04:05:06.789Z');

const dir = shortDirectory(t);
const node = await TestNode.start(join(dir, 'server'));
const ada = await TestPerson.create(join(dir, 'ada'), node.origin, await node.adminFragment());
await ada.rockpool.renameMe('Ada', 200);
await ada.rockpool.createPool('Book club');
const ben = await TestPerson.create(join(dir, 'ben'), node.origin, await ada.invite());
await ben.rockpool.renameMe('Ben', 100);
const [a, b] = await Promise.all([linkAgent(join(dir, 'a'), ada), linkAgent(join(dir, 'b'), ben)]);
await ada.rockpool.sendText(ada.poolId, 'hello');
await Promise.all([a.event('message'), b.event('message')]);
await stopForGood([ada, ben]);
const into = join(dir, 'into');

t.teardown(async () => {
  await Promise.all([a.end('SIGTERM'), b.end('SIGTERM')]);
  await node.stop();
});

const send = (...args: string[]) => runHere(a.data, ['send', ...args, '--to', 'book', '--json']);
const receive = (...args: string[]) => runHere(b.data, ['receive', '--into', into, ...args]);
const files = ({ data }: AgentProcess, ...args: string[]) => runHere(data, ['files', ...args]);
const listed = async (agent: AgentProcess, name: string) =>
  (await files(agent, '--json')).events.find((file) => file.name === name);
const offered = (name: string) => b.event('file', (event) => event['name'] === name);

function write(path: string, content: string | Uint8Array = randomBytes(LARGE_BYTES)): string {
  fs.mkdirSync(join(dir, path, '..'), { recursive: true });
  fs.writeFileSync(join(dir, path), content);
  return join(dir, path);
}

function blobBytes({ data }: AgentProcess): number {
  const names = fs.readdirSync(join(data, 'blobs'));
  return names.reduce((sum, name) => sum + fs.statSync(join(data, 'blobs', name)).size, 0);
}

const isSame = (one: string, other: string) => fs.readFileSync(one).equals(fs.readFileSync(other));

t.test('a folder is read in place, and arrives with structure, times and modes', async (t) => {
  const film = write('trip/films/a.mkv');
  fs.chmodSync(write('trip/run.sh', 'echo'), 0o755);
  fs.mkdirSync(join(dir, 'trip/empty'));
  fs.symlinkSync(write('secret', 'no'), join(dir, 'trip/out'));
  for (const path of ['run.sh', 'films']) fs.utimesSync(join(dir, 'trip', path), TIME, TIME);
  const sent = await send(`${dir}/trip/./`);
  t.match(sent, { code: 0, errors: /out is a link out of the folder.*\ntrip is offered/ });
  t.match(sent.events, [
    { event: 'skipped', path: 'out' },
    { event: 'offered', files: 2, isInPlace: true },
    { event: 'delivered' },
  ]);
  t.ok(blobBytes(a) < 1000, 'the agent has no copy');
  t.match(await receive(), { code: 0, out: `${into}/trip\n`, errors: /trip\/ \(2 files/ });
  t.same(fs.readdirSync(`${into}/trip`).sort(), ['empty', 'films', 'run.sh']);
  t.ok(isSame(film, `${into}/trip/films/a.mkv`));
  t.equal(fs.statSync(`${into}/trip/run.sh`).mode & 0o100, 0o100);
  t.equal(fs.statSync(`${into}/trip/films/a.mkv`).mode & 0o111, 0);
  for (const path of ['run.sh', 'films']) t.same(fs.statSync(`${into}/trip/${path}`).mtime, TIME);
  t.match(await listed(a, 'trip'), { state: 'original', files: 2, holders: ['Ben'] });
  t.match(await files(b), { out: /Book club +Ada +4\.6 MB +here +Ada +trip\/ \(2 files\)/ });
});

t.test('a folder is saved once more, shown, and found in the history', async (t) => {
  t.match(await files(b, 'save', 'trip', '--into', into), { out: `${into}/trip (2)\n` });
  const history = await files(b, 'history', '--json');
  t.match(history.events.at(-1), { direction: 'received', savedAs: `${into}/trip (2)` });
  for (const opener of ['xdg-open', 'open']) {
    fs.chmodSync(write(`bin/${opener}`, `#!/bin/sh\necho "$@" > ${dir}/opened\n`), 0o755);
  }
  const show = (PATH: string) => runHere(b.data, ['files', 'show', 'trip'], { env: { PATH } });
  t.match(await show(`${dir}/bin`), { code: 0, out: `${into}/trip (2)\n` });
  t.equal(fs.readFileSync(`${dir}/opened`, 'utf8'), `${into}\n`);
  t.match(await show(`${dir}/none`), { code: 1, errors: /FILE_MANAGER_MISSING/ });
});

t.test('one path is saved out of a folder, and the rest is not downloaded', async (t) => {
  t.match(await files(b, 'delete', 'trip', '--yes'), { code: 0 });
  t.equal(blobBytes(b), 0);
  t.match(await files(b, 'list', 'trip'), { out: /4\.3 MB .* films\/a\.mkv\n4 B .* run\.sh/ });
  t.match(await files(b, 'save', 'trip', 'run.sh', '-'), { code: 0, out: 'echo' });
  await files(b, 'save', 'trip', './run.sh', '--into', into);
  t.same(fs.statSync(`${into}/run.sh`).mtime, TIME);
  t.ok((await listed(b, 'trip')).bytes < 600_000);
  t.match(await files(b, 'save', 'trip', 'none'), { code: 1, errors: /FOLDER_PATH_UNKNOWN/ });
  t.match(await files(b, 'save', 'trip', 'films/', '--into', into), { out: `${into}/films\n` });
  t.ok(isSame(`${dir}/trip/films/a.mkv`, `${into}/films/a.mkv`));
});

t.test('standard input is stored once, and counts for the cache', async (t) => {
  const input = [randomBytes(700_000), randomBytes(2 * 1024 * 1024 - 700_000)];
  const args = ['send', '-', '--name', 'x.tar', '--to', 'book'];
  t.match(await runHere(a.data, args, { input }), { code: 0 });
  t.equal(Math.round(blobBytes(a) / 2 ** 20), 2);
  t.match((await files(a, 'cache', '--json')).events, [{ bytes: 2 * 1024 * 1024 }]);
  t.ok((await files(b, 'save', 'x.tar', '-')).bytes.equals(Buffer.concat(input)));
  t.match(await receive(), { out: `${into}/x.tar\n` });
  t.equal(fs.statSync(`${into}/x.tar`).mode, fs.statSync(`${dir}/secret`).mode);
});

t.test('a pipe reaches the other agent before it has ended', async (t) => {
  const content = randomBytes(700_000);
  const before = blobBytes(b);
  async function* input() {
    yield content.subarray(0, 600_000);
    await until(() => blobBytes(b) >= before + 512 * 1024);
    yield content.subarray(600_000);
  }
  const args = ['send', '-', '--name', 'slow.tar', '--to', 'book', '--json'];
  const { events } = await runHere(a.data, args, { input: input() });
  t.match(events, [{ event: 'offered', size: 700_000 }, { event: 'delivered' }]);
  t.match(await receive(), { out: `${into}/slow.tar\n` });
  t.ok(fs.readFileSync(`${into}/slow.tar`).equals(content));
});

t.test('a shell can give a pipe, and one of two names that are not UTF-8', async (t) => {
  const script = `echo 1 > $'caf\\xe8'; echo 2 > $'caf\\xe9'; "$@" $'caf\\xe9' <(echo piped)`;
  const enter = ['bash', '-c', script, 'bash'];
  t.match(await a.run(['send', '--to', 'book'], { enter, cwd: dir }), { code: 0 });
  await receive();
  t.equal(fs.readFileSync(Buffer.from(`${into}/café`, 'latin1'), 'utf8'), '2\n');
  t.equal(fs.readFileSync(`${into}/data`, 'utf8'), 'piped\n');
});

t.test('--preserve sends the time and the executable bit of a file', async (t) => {
  const path = write('tool', 'tool');
  fs.chmodSync(path, 0o755);
  fs.utimesSync(path, TIME, TIME);
  await send(path, '--preserve');
  await receive();
  const { mode, mtime } = fs.statSync(`${into}/tool`);
  t.same([mode & 0o100, mtime], [0o100, TIME]);
});

t.test('the limits decide what comes by itself, and the cache can be freed', async (t) => {
  await files(b, 'cache', '--limit', '1GB');
  const set = await files(b, 'cache', '--ask-above', '1kB', '--pool', 'book');
  t.match(set, { code: 0, out: /a limit of 1\.0 GB[\s\S]*Book club .* 1\.0 KB/ });
  await send(write('asked.bin', randomBytes(2000)), '--no-wait');
  t.match(await offered('asked.bin'), { onRequest: true });
  t.match(await listed(b, 'asked.bin'), { state: 'onRequest' });
  t.match((await files(b, 'get', 'asked.bin', '--json')).events, [{ event: 'received' }]);
  await files(b, 'keep', 'asked.bin');
  t.match((await files(b, 'cache', '--free', 'all', '--json')).events, [{ bytes: 2000 }]);
  t.match(await files(b, 'cache', '--free', '2'), { code: 2, errors: /with its unit/ });
  t.match(await files(a, 'retract', 'asked.bin'), { code: 0 });
  await b.event('retracted');
  t.match(await files(b, 'get', 'asked.bin'), { code: 1, errors: /FILE_UNKNOWN/ });
});

t.test('last copies are listed, saved before they go, and deleted after a question', async (t) => {
  await files(a, 'cache', '--free', 'all', '--into', join(dir, 'earlier'));
  const contents = ['one', 'two', 'three'].map((name) => [name, randomBytes(1000)] as const);
  await files(b, 'cache', '--ask-above', '2kB', '--pool', 'book');
  for (const [name, content] of contents) await send(write(`${name}.last`, content));
  await files(b, 'cache', '--ask-above', '1kB', '--pool', 'book');
  await files(b, 'delete', 'three.last', '--yes');
  await until(async () => (await listed(a, 'three.last'))?.devices === 0);
  t.match(await files(a, 'cache', '--limit', '2kB', '--free', 'all'), {
    out: /Freed 0 [\s\S]*1 file with 1\.0 KB is only on this device[\s\S]*Last copies take 3\.0 KB/,
  });
  t.match(await a.event('cacheFull'), { excessBytes: 1000 });
  t.match(await files(a, 'cache', '--last-copies'), {
    out: /rely on this one +one\.last\n.*two\.last\n.*none known +three\.last/,
  });
  const moved = await files(a, 'cache', '--free', '2kB', '--into', join(dir, 'moved'), '--json');
  t.match(moved.events, [{ event: 'saved' }, { event: 'saved' }, { freedBytes: 2000, files: 1 }]);
  for (const [name, content] of contents.slice(0, 2))
    t.ok(fs.readFileSync(join(dir, 'moved', `${name}.last`)).equals(content));
  const answer = (line: string) =>
    runHere(a.data, ['files', 'delete', 'three.last'], {
      isTyped: true,
      input: [Buffer.from(line)],
    });
  for (const flags of [[], ['--json']]) {
    t.match(await files(a, 'delete', 'three.last', ...flags), {
      code: 1,
      errors: /last copy of three\.last.*--yes.*CANNOT_ASK/,
    });
  }
  t.match(await answer('\n'), { code: 0, errors: /last copy of three\.last[\s\S]*stays\.$/ });
  t.match(await listed(a, 'three.last'), { state: 'here' });
  t.match(await answer('y\n'), { code: 0, errors: /is deleted/ });
  await files(a, 'cache', '--limit', '20GB');
});

/** Calls `change` when the file is offered. Ben's agent does not download it by itself. */
function sendAnd(path: string, change: () => void) {
  const onError = (line: string) => line.includes('is offered') && change();
  return runHere(a.data, ['send', path, '--to', 'book'], { onError });
}

t.test('an original that changes while `send` waits is named, logged and retracted', async (t) => {
  const path = write('log.bin');
  const sent = await sendAnd(path, () => fs.appendFileSync(path, 'more'));
  t.match(sent, { code: 1, errors: /log\.bin grew\. Send it again.*SEND_ORIGINAL_LOST/ });
  t.match(await a.event('originalLost'), { name: 'log.bin', isUnsent: true });
  t.equal(await listed(a, 'log.bin'), undefined);
  await send(path, '--no-wait', '--in-place');
  fs.rmSync(path);
  t.match(await listed(a, 'log.bin'), { state: 'originalLost' });
});

t.test('a file that is deleted while `send` waits, or after --no-wait, arrives', async (t) => {
  const [waited, left] = [write('waited.bin'), write('left.bin')];
  const contents = [waited, left].map((path) => fs.readFileSync(path));
  const sending = sendAnd(waited, () => fs.rmSync(waited));
  await send(left, '--no-wait');
  fs.rmSync(left);
  await Promise.all([offered('waited.bin'), offered('left.bin')]);
  const once = await receive('--once');
  t.equal(once.code, 0, 'the lost file does not hold it up');
  t.ok(contents[0]?.equals(fs.readFileSync(`${into}/waited.bin`)));
  t.ok(contents[1]?.equals(fs.readFileSync(`${into}/left.bin`)));
  t.match(await sending, { code: 0 });
  await files(b, 'delete', 'log.bin', '--yes');
  const { code, out, errors } = await receive('--once');
  t.same([code, out, errors], [0, '', '']);
});

t.test('a `send` that is interrupted leaves copies, unless it has --in-place', async (t) => {
  const [dump, inside] = [write('dump'), write('dumps/one')];
  const contents = [dump, inside].map((path) => fs.readFileSync(path));
  const interrupted = (...args: string[]) => {
    const { promise: stopped, resolve } = Promise.withResolvers<void>();
    const onError = (line: string) => /^(dumps|placed) is offered/.test(line) && resolve();
    return runHere(a.data, ['send', ...args, '--to', 'book'], { stopped, onError });
  };
  const sent = await interrupted(dump, `${dir}/dumps`);
  t.match(sent, { code: 130, errors: /Copying \S+dump to the agent.*\nCopying \S+dumps to/ });
  t.notMatch(sent.errors, /Leave the originals/);
  for (const name of ['dump', 'dumps']) fs.rmSync(join(dir, name), { recursive: true });
  await offered('dumps.tar');
  t.ok(contents[0]?.equals((await files(b, 'save', 'dump', '-')).bytes));
  t.ok(contents[1]?.equals((await files(b, 'save', 'dumps', 'one', '-')).bytes));
  t.match(await interrupted(write('placed'), '--in-place'), { errors: /Leave the originals/ });
  t.match(await listed(a, 'placed'), { state: 'original' });
  const timeout = heldTimeout(t);
  const again = await runHere(a.data, ['send', `${dir}/placed`, '--to', 'book', ...timeout.args], {
    onError: (line) => /^placed is already offered/.test(line) && timeout.end(),
  });
  t.match(again, { code: 4, errors: /Copying/ });
  t.match(await listed(a, 'placed'), { state: 'here' });
});

t.test('a file that is rewritten with its size and time is named and retracted', async (t) => {
  const path = write('same.bin');
  fs.utimesSync(path, TIME, TIME);
  const sent = await sendAnd(path, () => {
    fs.writeFileSync(path, 'other', { flag: 'r+' });
    fs.utimesSync(path, TIME, TIME);
  });
  t.match(sent, { code: 1, errors: /same\.bin was changed.*SEND_ORIGINAL_LOST/ });
  t.equal(await listed(a, 'same.bin'), undefined);
});

t.test('a folder that cannot be read for a while stays offered', async (t) => {
  write('disk/box/one');
  const [disk, away] = [`${dir}/disk`, `${dir}/away`];
  let fetching: ReturnType<typeof files> | undefined;
  // A link to itself makes `stat` fail, with another error than ENOENT.
  const onError = (line: string) => {
    if (line.includes('is offered')) {
      fs.renameSync(disk, away);
      fs.symlinkSync(disk, disk);
    } else if (line.includes('cannot be read now')) {
      fs.unlinkSync(disk);
      fs.renameSync(away, disk);
      fetching = offered('box.tar').then(() => files(b, 'get', 'box'));
    }
  };
  t.match(await runHere(a.data, ['send', `${disk}/box`, '--to', 'book'], { onError }), { code: 0 });
  t.match(await fetching, { code: 0 });
});

t.test('`receive` downloads a file whose content was an original that is lost', async (t) => {
  const path = write('twice.bin');
  const content = fs.readFileSync(path);
  await send(path, '--no-wait');
  await offered('twice.bin');
  await runHere(b.data, ['send', path, '--to', 'book', '--name', 'own', '--no-wait', '--in-place']);
  t.match(await listed(b, 'twice.bin'), { state: 'original' });
  fs.rmSync(path);
  t.match(await receive(), { code: 0 });
  t.ok(content.equals(fs.readFileSync(`${into}/twice.bin`)));
});

t.test(
  'a folder as standard input is refused, as is a link to a name with two meanings',
  async (t) => {
    const enter = ['bash', '-c', '"$@" < trip', 'bash'];
    const [sent, linked] = await Promise.all([
      a.run(['send', '-', '--to', 'book'], { enter, cwd: dir }),
      a.run(['files', 'link', 'trip'], { cwd: dir }),
    ]);
    t.match(sent, { code: 1, errors: /Standard input is a folder.*SEND_UNREADABLE/ });
    t.match(linked, { code: 1, errors: /names the offer \w{8} in Book club.*write \.\/trip/ });
  },
);

t.test('links are made, listed and revoked', async (t) => {
  const made = await files(a, 'link', write('letter.txt', 'Dear'), '--once', '--for', '2h');
  t.match(made, { code: 0, out: /^http:.*#\S+\n$/, errors: /letter\.txt once until/ });
  const [link] = (await files(a, 'links', '--json')).events;
  t.match(link, { link: made.out.trim(), isOnce: true, pool: { name: 'My devices' } });
  t.equal(Math.round((link.expiresMs - Date.now()) / 3_600_000), 2);
  t.match(await files(a, 'unlink', link.link), { code: 0 });
  t.match(await files(a, 'links'), { errors: /no links/ });
  t.match(await files(a, 'link', 'tool', '--for', '31d'), { code: 2 });
});

t.test('the library sends, saves, links and deletes a folder', async (t) => {
  const [sender, receiver] = [await connect({ data: a.data }), await connect({ data: b.data })];
  write('notes/a/b.txt', 'b');
  const message = await sender.send('book', `${dir}/notes`);
  t.match(await offered('notes.tar'), { folder: { name: 'notes', files: 1 } });
  t.equal(fs.readFileSync(`${await receiver.save(message, into)}/a/b.txt`, 'utf8'), 'b');
  const link = await receiver.link(message);
  t.match(await files(b, 'links'), { out: / notes\.zip / });
  await receiver.unlink(link);
  await receiver.deleteHere(message);
  t.match(await listed(b, 'notes'), { state: 'onRequest', bytes: 0 });
});
