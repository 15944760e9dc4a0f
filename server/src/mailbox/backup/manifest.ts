// The manifest lists the objects of pool backups that the operator's backup folder should contain, so that `verify`
// notices a missing one. Nothing is ever deleted because of the manifest. Each line adds (+) or removes (-) the hash of
// an object's name. All mailboxes that share a folder append to the same manifest.

import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { appendFile, mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ignoreCodes } from './objects.ts';

const LINE = /^([+-])([\w-]{16})$/gm;

export class Manifest {
  readonly #path: string;
  readonly #temporaryPath: string;

  /** `writer` keeps the temporary files of several processes apart. */
  constructor(copy: string, writer = '') {
    this.#path = join(copy, 'manifest');
    this.#temporaryPath = join(copy, `${writer}manifest.tmp`);
  }

  static entryOf(name: string): string {
    return hash('sha256', name, 'base64url').slice(0, 16);
  }

  /** A copy that version 0.5.0 wrote has no manifest. */
  get exists(): boolean {
    return existsSync(this.#path);
  }

  async read(): Promise<Set<string>> {
    const entries = new Set<string>();
    const text = (await readFile(this.#path, 'latin1').catch(ignoreCodes('ENOENT'))) ?? '';
    for (const [, sign, entry = ''] of text.matchAll(LINE))
      if (sign === '+') entries.add(entry);
      else entries.delete(entry);
    return entries;
  }

  /** Callers add an object after writing it, and remove an object before erasing it. */
  async note(sign: '+' | '-', name: string): Promise<void> {
    // The line break comes first, because a crash may have truncated the last line.
    if (this.exists) await appendFile(this.#path, `\n${sign}${Manifest.entryOf(name)}`);
  }

  async replace(entries: Iterable<string>): Promise<void> {
    await mkdir(dirname(this.#path), { mode: 0o700 }).catch(ignoreCodes('EEXIST'));
    const lines = Array.from(entries, (entry) => `+${entry}`);
    await writeFile(this.#temporaryPath, lines.join('\n'), { mode: 0o600, flush: true });
    await rename(this.#temporaryPath, this.#path);
  }
}
