// The package under the rules of Windows. It needs Linux, like the rules.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createConnection, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { buffer, text } from 'node:stream/consumers';
import t from 'tap';
import { WINDOWS_RULES } from '../testing/index.ts';

await import('../testing/windows-rules.ts');
const { keepOthersOut } = await import('../src/directories.ts');
const { rename, renameSync, syncDirectory, syncFile } = await import('../src/files.ts');
const { connectLocally, listenLocally } = await import('../src/local-socket.ts');
const { askChildToStop } = await import('../src/stopping.ts');

function pipeIn(path: string): string {
  return `\\\\.\\pipe\\rockpool-${fs.readFileSync(path, 'utf8').split(' ')[2]}`;
}

t.test('directories and read-only files are synced', async (t) => {
  const dir = t.testdir({ file: 'text' });
  const file = join(dir, 'file');
  fs.chmodSync(file, 0o444);
  await using handle = await fs.promises.open(file);
  t.throws(() => handle.sync(), { code: 'EPERM' });
  await syncDirectory(dir);
  await syncFile(file);
  t.equal(fs.statSync(file).mode & 0o777, 0o444);
  await t.rejects(syncDirectory(join(dir, 'missing')), { code: 'ENOENT' });
});

t.test(
  'a rename waits until the file is closed, and replaces only an empty directory',
  async (t) => {
    const dir = t.testdir({ new: 'new', old: 'old', a: { in: 'a' }, empty: {}, full: { in: '' } });
    const reader = fs.openSync(join(dir, 'old'), 'r');
    t.throws(() => renameSync(join(dir, 'new'), join(dir, 'old')), { code: 'EPERM' });
    const renamed = rename(join(dir, 'new'), join(dir, 'old'));
    fs.closeSync(reader);
    await renamed;
    t.equal(fs.readFileSync(join(dir, 'old'), 'utf8'), 'new');
    await t.rejects(rename(join(dir, 'a'), join(dir, 'full')), { code: 'ENOTEMPTY' });
    renameSync(join(dir, 'a'), join(dir, 'empty'));
    t.equal(fs.readFileSync(join(dir, 'empty', 'in'), 'utf8'), 'a');
  },
);

t.test('[CFG-4] a pipe serves only a client that has read the secret', async (t) => {
  const path = join(t.testdir(), 'control.sock');
  let accepted = 0;
  const server = await listenLocally(path, (socket) => {
    accepted++;
    socket.once('data', (data) => socket.end(`got ${data}`));
  });
  await t.rejects(listenLocally(path, t.fail as () => void), { code: 'EEXIST' });

  const guess = createConnection(pipeIn(path));
  guess.write(Buffer.alloc(64));
  t.equal((await buffer(guess)).length, 64, 'a nonce and a proof, and then the end');
  const echo = createConnection(pipeIn(path));
  echo.once('data', (answer: Buffer) => echo.write(answer.subarray(32))).write(Buffer.alloc(32));
  await once(echo, 'close');
  t.equal(accepted, 0, 'the proof of the server is none of a client');

  const silent = Array.from({ length: 129 }, () => createConnection(pipeIn(path)).resume());
  await once(silent[0] as Socket, 'close');
  const owner = await connectLocally(path);
  owner.write('a request');
  t.equal(await text(owner), 'got a request', 'silent connections do not keep the owner out');
  await server.close();
  await t.rejects(connectLocally(path), { code: 'ENOENT' });
});

t.test('[CFG-4] a client sends no request to a pipe that does not know the secret', async (t) => {
  const path = join(t.testdir(), 'control.sock');
  fs.writeFileSync(
    path,
    `rockpool-pipe 1 ${process.pid.toString(16).padStart(32, '0')} ${'1'.repeat(64)}\n`,
  );
  await t.rejects(connectLocally(path), { code: 'ECONNREFUSED' }, 'the file of a crashed server');
  const received = Promise.withResolvers<Buffer>();
  const other = createServer((socket) => {
    socket.write(Buffer.alloc(64));
    received.resolve(buffer(socket));
  });
  await once(other.listen(pipeIn(path)), 'listening');
  await t.rejects(connectLocally(path), { code: 'ECONNREFUSED' });
  t.equal((await received.promise).length, 32, 'only the nonce');
  other.close();

  fs.writeFileSync(path, 'rockpool-pipe 2 later');
  await t.rejects(connectLocally(path), { code: 'EPROTO' });
  fs.writeFileSync(path, 'rockpool-pipe 1 cut');
  await t.rejects(connectLocally(path), { code: 'ECONNREFUSED' });
});

t.test('a directory outside the profile is closed to other users', async (t) => {
  const dir = t.testdir({ System32: {} });
  const program = (name: string, line: string) =>
    fs.writeFileSync(join(dir, 'System32', name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
  program('whoami.exe', `printf '"pc\\\\\\\\ada","S-1-5-21-7-1001"\\r\\n'`);
  program('icacls.exe', 'echo "$@" >>"$0.calls"');
  Object.assign(process.env, { SystemRoot: dir, USERPROFILE: '/users/ada' });
  t.teardown(() => void Reflect.deleteProperty(process.env, 'USERPROFILE'));
  for (const path of ['/users/ada/data', '/users/adam', '/users/adam']) await keepOthersOut(path);
  t.equal(
    fs.readFileSync(join(dir, 'System32', 'icacls.exe.calls'), 'utf8'),
    '/users/adam /inheritance:r /grant:r *S-1-5-21-7-1001:(OI)(CI)F *S-1-5-18:(OI)(CI)F /remove:g *S-1-1-0 *S-1-5-11 *S-1-5-32-545\n',
  );
  program('icacls.exe', 'exit 5');
  await t.rejects(keepOthersOut('/data'), { code: 5 });
});

t.test('a child that is asked to stop ends in order', async (t) => {
  const script = `import { onParentsStop } from '${import.meta.resolve('../src/stopping.ts')}';
    onParentsStop(() => process.exit(7));`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', script], {
    env: { NODE_OPTIONS: WINDOWS_RULES },
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  askChildToStop(child, 'SIGTERM');
  t.same(await once(child, 'close'), [7, null]);
});
