// `rockpool folders` with two agents in their own processes and a real node.
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { connect } from '../src/connect.ts';
import type { AgentProcess } from '../testing/index.ts';
import { TestNode } from '../testing/test-node.ts';
import { treeOf } from './kit/folder-devices.ts';
import { linkAgent } from './kit/link-agent.ts';
import { runHere } from './kit/run-here.ts';
import { shortDirectory } from './kit/short-directory.ts';
import { stopForGood, TestPerson } from './kit/test-person.ts';

t.test('two agents of one person keep a folder the same, also after kill -9', async (t) => {
  const dir = shortDirectory(t);
  const node = await TestNode.start(dir);
  const person = await TestPerson.create(
    join(dir, 'person'),
    node.origin,
    await node.adminFragment(),
  );
  const agents: AgentProcess[] = [];
  t.teardown(async () => {
    await Promise.all(agents.map((agent) => agent.end('SIGKILL')));
    await stopForGood([person]);
    await node.stop();
  });
  await person.rockpool.renameMe('Ada', 200);
  for (const name of ['a', 'b']) agents.push(await linkAgent(join(dir, name), person));
  const [a, b] = agents as [AgentProcess, AgentProcess];
  const folders = (agent: AgentProcess, ...args: string[]) =>
    runHere(agent.data, ['folders', ...args, '--timeout', '40']);
  const [here, there] = [join(dir, 'Papers'), join(dir, 'copy')];
  mkdirSync(join(here, 'large'), { recursive: true });
  writeFileSync(join(here, 'note'), 'first');
  writeFileSync(join(here, 'large/film'), randomBytes(20 * 2 ** 20));
  // A file that is replaced goes to the bin first, so it may vanish between a check and a read.
  const noteIn = (folder: string) => {
    try {
      return readFileSync(join(folder, 'note'), 'utf8');
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return false;
      throw cause;
    }
  };

  t.match((await folders(a, 'share', dir)).errors, /SHARED_FOLDER_OVERLAPS/);
  for (const path of [join(dir, 'Papres'), join(here, 'note')])
    t.match((await folders(a, 'share', path)).errors, /SHARED_FOLDER_NO_DIRECTORY/);
  t.equal((await folders(a, 'resume', 'Papers')).code, 2);
  const code = join(dir, 'Code');
  mkdirSync(join(code, '.git'), { recursive: true });
  for (const name of ['.gitignore', '.env']) writeFileSync(join(code, name), '.env');
  t.match(
    (await folders(a, 'share', code, '--no-backup')).out,
    /^Left out, as in git: \.env, \.git\/$/m,
  );
  await folders(a, 'leave', 'Code');
  const [whole] = (await folders(a, 'share', code, '--no-gitignore', '--no-backup', '--json'))
    .events;
  t.match(whole, { name: 'Code', obeysGitignore: undefined, ignored: undefined });
  await folders(a, 'leave', 'Code');
  const [shared] = (await folders(a, 'share', here, '--json')).events;
  t.match(shared, { event: 'folder', name: 'Papers', path: here, pool: { name: 'My devices' } });
  let listed = '';
  await until(async () => {
    listed = (await folders(b)).out;
    return listed.includes('Papers');
  });
  t.match(listed, /Papers +\w{8} +My devices +offered/);

  t.equal((await folders(b, 'join', 'pap', there, '--on-demand')).code, 0);
  t.equal((await folders(b, 'get', 'Papers', './note')).code, 0);
  t.strictSame(treeOf(there), { large: '/', note: 'first' }, 'only what was asked for');
  t.match((await folders(b, 'get', 'Papers', 'nothing')).errors, /SHARED_PATH_UNKNOWN/);
  t.match((await folders(b, 'list', 'Papers')).out, /no +large\/film\n.* yes +note/);

  await folders(b, 'get', 'Papers', '--no-wait');
  await b.end('SIGKILL');
  writeFileSync(join(here, 'note'), 'second');
  b.start();
  await until('the change arrives', () => noteIn(there) === 'second');
  t.match((await folders(b, 'get', 'Papers')).out, /files here: 2/);
  t.ok(readFileSync(join(there, 'large/film')).equals(readFileSync(join(here, 'large/film'))));

  const [version] = (await folders(b, 'versions', 'Papers', 'note', '--json')).events;
  t.match(version, { event: 'version', path: 'note', size: 5 });
  t.equal(
    (await folders(b, 'restore', 'Papers', 'note', '--at', `${version.version}`)).out,
    'Restored note\n',
  );
  await until('the old version is back', () => noteIn(here) === 'first');

  t.match((await folders(a, 'set', 'Papers', '--bin', '5MB', '--json')).events[0], {
    binBytes: 5e6,
  });
  t.equal((await folders(a, 'set', 'Papers', '--backup', '--no-backup')).code, 2);
  t.match((await folders(a, 'set', 'Papers', '--backup')).errors, /this pool has no backup/);
  t.match((await folders(b, 'leave', 'Papers')).out, /The files stay/);
  rmSync(there, { recursive: true });
  t.match((await folders(a, 'status', '--json')).events, [{ name: 'Papers' }, { files: 2 }]);
  writeFileSync(join(here, 'note.conflict-1a2b3c4d'), '');
  let status = '';
  await until(async () => {
    status = (await folders(a, 'status')).out;
    return status.includes('conflict copies: 1');
  });
  t.match(status, /note.conflict-1a2b3c4d: a conflict copy/);
  await a.event('warning', ({ message }) => `${message}`.includes('Papers has conflict copies'));
  t.match((await runHere(a.data, ['status', '--agent'])).out, /Papers has conflict copies/);

  mkdirSync(there);
  writeFileSync(join(there, 'private'), 'private');
  const typing = (answer: string) => ({ isTyped: true, input: [Buffer.from(`${answer}\n`)] });
  const refused = await runHere(b.data, ['folders', 'join', 'Papers', there], typing('n'));
  t.match(refused, { code: 1, errors: /has 1 file already.*everybody in My devices/ });
  t.match(refused.errors, 'except .git and what .gitignore files name?');
  const [ofA, ofB] = [await connect({ data: a.data }), await connect({ data: b.data })];
  t.teardown(() => [ofA, ofB].map((it) => it.close()));
  await t.rejects(ofB.folders.join('Papers', there), { code: 'SHARED_FOLDER_NOT_EMPTY' });
  const byScript = await folders(b, 'join', 'Papers', there, '--json');
  t.match(byScript, { code: 1, errors: /has 1 file already/, events: [{ code: 'CANNOT_ASK' }] });
  const agreed = await folders(b, 'join', 'Papers', there, '--json', '--yes');
  t.match(agreed, { code: 0, events: [{ event: 'folder' }] });
  t.match(
    (await folders(b, 'wait', 'Papers')).out,
    /second copy: a connected.*\n.*\n.*\n.*\(Ada\): connected; has everything/,
  );

  const asOf = new Date();
  t.match((await folders(b, 'pause', 'Papers')).out, /: paused\n/);
  writeFileSync(join(here, 'note'), 'third');
  const waited = await runHere(a.data, ['folders', 'wait', 'Papers', '--timeout', '1']);
  t.match(waited, { code: 4, errors: /No other device has confirmed/ });
  t.equal((await folders(b, 'resume', 'Papers')).code, 0);
  t.match(await ofA.folders.wait('Papers'), {
    folder: { hasSecondCopy: true },
    devices: [{ lacks: { files: 0 } }],
  });
  t.match((await folders(b, 'changes', 'Papers', 'note')).out, /\(Ada\) +changed +note\n$/);
  t.strictSame(await ofA.folders.restore('Papers', '.', { asOf }), [
    { path: 'note', action: 'restored', size: 5 },
  ]);
  t.equal(treeOf(here)['note'], 'first');
  t.match((await folders(b, 'free', 'Papers', 'large')).out, /^Freed 1 file \(21\.0 MB\)/);
  t.match(await ofB.folders.move('Papers', join(dir, 'moved')), {
    folder: { path: join(dir, 'moved') },
  });
  t.match(await ofB.folders.paths('Papers', 'large'), [{ kind: 'folder' }, { isHere: false }]);
  t.equal(await b.end('SIGTERM'), 0);
  await until('a is alone', async () => (await ofA.folders.list())[0]?.state === 'alone');
  writeFileSync(join(here, 'note'), 'the last save');
  const staying = a.event('warning', ({ message }) => /Papers .* runs again/.test(`${message}`));
  t.equal(await a.end('SIGTERM', 'SIGHUP'), 0);
  t.ok(await staying, 'the agent says what stays behind');
});
