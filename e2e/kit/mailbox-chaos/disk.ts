// A small disk for one mailbox, which can be filled and damaged. It is mounted only for a holder process, and ends with that.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Random } from '@rockpool/cluster/testing';

const MOUNT = 'mount -t tmpfs -o size=400m,mode=700 mailbox "$0" && echo && exec sleep infinity';
const FILLER = 'filler';

export class Disk {
  /** Where the mailbox sees it. */
  readonly path: string;
  readonly #holder: ChildProcess;

  private constructor(path: string, holder: ChildProcess) {
    this.path = path;
    this.#holder = holder;
  }

  /** `enter` runs a command in the machine's network, and gives it mounts of its own. */
  static async mount(enter: readonly string[], path: string): Promise<Disk> {
    await mkdir(path);
    const [command = '', ...args] = [...enter, 'sh', '-c', MOUNT, path];
    const holder = spawn(command, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    await once(holder.stdout, 'readable');
    if (holder.stdout.read() === null) throw new Error(`${path} cannot be mounted`);
    return new Disk(path, holder);
  }

  /** Arguments before a command that run it on that machine, with this disk. */
  get enter(): readonly string[] {
    return ['nsenter', `--target=${this.#holder.pid}`, '--mount', '--net', `--wd=${process.cwd()}`];
  }

  async leaveFree(bytes: number): Promise<void> {
    const { bavail, bsize } = await statfs(this.#at(''));
    await writeFile(this.#at(FILLER), Buffer.alloc(bavail * bsize - bytes)).catch((error) => {
      // The mailbox has written meanwhile.
      if (error.code !== 'ENOSPC') throw error;
    });
  }

  free(): Promise<void> {
    return this.remove(FILLER);
  }

  remove(name: string): Promise<void> {
    return rm(this.#at(name), { recursive: true, force: true });
  }

  async empty(): Promise<void> {
    for (const name of await readdir(this.#at(''))) await this.remove(name);
  }

  async files(pattern: RegExp): Promise<readonly string[]> {
    const all = await readdir(this.#at(''), { recursive: true });
    return all.filter((name) => pattern.test(name)).sort();
  }

  /** Flips one bit. Resolves to a function that says whether the file is as before. */
  async flip(name: string, random: Random): Promise<() => boolean> {
    const path = this.#at(name);
    const good = await readFile(path);
    const at = random.between(0, good.length - 1);
    await writeFile(path, good.with(at, (good[at] ?? 0) ^ 1), { flag: 'r+' });
    return () => existsSync(path) && readFileSync(path).equals(good);
  }

  unmount(): void {
    this.#holder.kill('SIGKILL');
  }

  #at(name: string): string {
    return join(`/proc/${this.#holder.pid}/root`, this.path, name);
  }
}
