// Content that a path has had, for files that come into view without being known: those that were ignored for a while, and
// those of a directory that joins or is restored. Such a file is no new one. It follows what has happened since.

import type { FolderContent } from '@rockpool/protocol/live';
import { sha256 } from './blocks.ts';
import type { Rows } from './rows.ts';

const PREFIX = 'f/';

export class FormerVersions {
  readonly #rows: Rows;
  readonly #byPath = new Map<string, string[]>();

  constructor(rows: Rows) {
    this.#rows = rows;
  }

  async load(): Promise<void> {
    for (const [, [path, key]] of await this.#rows.listJson<[string, string]>(PREFIX)) {
      this.#byPath.set(path, [key]);
    }
  }

  has(path: string, content: FolderContent): boolean {
    return this.#byPath.get(path)?.includes(keyOf(content)) ?? false;
  }

  /** Until the next start. */
  add(path: string, content: FolderContent): void {
    const keys = this.#byPath.get(path) ?? [];
    keys.push(keyOf(content));
    this.#byPath.set(path, keys);
  }

  /** For as long as the path is ignored. */
  store(path: string, content: FolderContent): void {
    this.#byPath.set(path, [keyOf(content)]);
    this.#rows.putJson(rowOf(path), [path, keyOf(content)]);
  }

  delete(path: string): void {
    if (this.#byPath.delete(path)) this.#rows.put(rowOf(path), undefined);
  }

  /** What a person brings back later, as from the trash, must count as new. */
  keepOnly(isUnread: (path: string, isFolder: boolean) => boolean): void {
    for (const [path, keys] of this.#byPath) {
      if (!isUnread(path, keys.includes('folder'))) this.delete(path);
    }
  }
}

function keyOf({ kind, data }: FolderContent): string {
  return kind + data;
}

function rowOf(path: string): string {
  return PREFIX + sha256(Buffer.from(path));
}
