// Load this with `--import` to run a process on Linux under the rules that Windows has for files, sockets and signals. These are the
// answers that node.exe gives under Wine, and a virus scanner that has each file open at the first try to rename it. Paths keep their
// slashes, and native modules stay those of Linux.

import { ChildProcess } from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import os from 'node:os';
import { resolve } from 'node:path';
import { MARK_BIT } from './index.ts';

const PIPES = '\\\\.\\pipe\\';
const STREAM = ':Zone.Identifier';
const ACCESS_MODE = 0o3;

const real = process.platform;
Object.defineProperty(process, 'platform', { value: 'win32' });
await import('../src/platform.ts');
Object.defineProperty(process, 'platform', { value: real });

/** Calls `change` before each call of the method. It may throw, or return other arguments. */
function before<Args extends unknown[]>(
  owner: object,
  method: string,
  change: (this: never, ...args: Args) => unknown,
): void {
  const original = Reflect.get(owner, method);
  Reflect.set(owner, method, function (this: never, ...args: Args) {
    return original.apply(this, change.apply(this, args) ?? args);
  });
}

function refusal(code: string, syscall: string): Error {
  return Object.assign(new Error(`${code}: Windows refuses this, ${syscall}`), { code, syscall });
}

function requireWritable(fd: number): void {
  const [, flags = ''] = /flags:\s*(\d+)/.exec(fs.readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8'))!;
  if ((Number.parseInt(flags, 8) & ACCESS_MODE) === 0) throw refusal('EPERM', 'fsync');
}
const handle = await fs.promises.open(import.meta.filename);
for (const method of ['sync', 'datasync']) {
  before(Object.getPrototypeOf(handle), method, function (this: fs.promises.FileHandle) {
    requireWritable(this.fd);
  });
  for (const name of [`f${method}`, `f${method}Sync`]) before(fs, name, requireWritable);
}
await handle.close();

before(fs, 'fstatSync', (fd: number) => {
  if (fd === 0) throw refusal('EISDIR', 'fstat');
});

const scanned = new Set<string>();
function checkRename(from: fs.PathLike, to: fs.PathLike): void {
  if (!scanned.has(String(from))) {
    scanned.add(String(from));
    throw refusal('EBUSY', 'rename');
  }
  const target = fs.lstatSync(to, { throwIfNoEntry: false });
  if (target?.isDirectory() || (target && isOpen(resolve(String(to))))) {
    throw refusal('EPERM', 'rename');
  }
}
function isOpen(path: string): boolean {
  const { dev, ino } = fs.statSync(path);
  return fs.readdirSync('/proc/self/fd').some((fd) => {
    const open = fs.statSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false });
    return open?.dev === dev && open.ino === ino;
  });
}
before(fs, 'renameSync', checkRename);
before(fs.promises, 'rename', checkRename);

// Like a second stream, a bit of the mode stays with the file when it gets another name.
before(fs.promises, 'writeFile', (path: unknown) => {
  if (!String(path).endsWith(STREAM)) return undefined;
  const file = String(path).slice(0, -STREAM.length);
  fs.chmodSync(file, fs.statSync(file).mode | MARK_BIT);
  return ['/dev/null', ''];
});

/** An abstract socket is like a pipe: it has no file, and all users share its name. */
function toPipe(address: unknown, ...rest: unknown[]): unknown[] | undefined {
  if (typeof address !== 'string' || /^\d+$/.test(address)) return undefined;
  if (!address.startsWith(PIPES)) throw refusal('EACCES', 'listen');
  return [`\0${address.slice(PIPES.length)}`, ...rest];
}
before(net.Server.prototype, 'listen', toPipe);
before(net, 'createConnection', toPipe);

before(process, 'kill', (pid: number, signal: unknown) => [pid, signal === 0 ? 0 : 'SIGKILL']);
before(ChildProcess.prototype, 'kill', () => ['SIGKILL']);

os.homedir = () => process.env['USERPROFILE'] ?? '/';
syncBuiltinESMExports();
