// Remembers the content that paths have had, in order to recognise old files that a scan sees for the first time: files
// that were ignored for a while, and files in a directory that joins or is restored. Such a file does not count as a
// new change, and is brought up to date instead.

import type { FolderContent } from '@rockpool/protocol/live';
import { sha256 } from './blocks.ts';
import { formerSchema } from './row-schemas.ts';
import type { Rows } from './rows.ts';

const PREFIX = 'f/';

export class FormerVersions {
  readonly #rows: Rows;
  readonly #byPath = new Map<string, string[]>();

  constructor(rows: Rows) {
    this.#rows = rows;
  }

  async load(): Promise<void> {
    for (const [, [path, key]] of await this.#rows.listJson(PREFIX, formerSchema)) {
      this.#byPath.set(path, [key]);
    }
  }

  has(path: string, content: FolderContent): boolean {
    return this.#byPath.get(path)?.includes(keyOf(content)) ?? false;
  }

  /** Remembers the content in memory only, until the agent restarts. */
  add(path: string, content: FolderContent): void {
    const keys = this.#byPath.get(path) ?? [];
    keys.push(keyOf(content));
    this.#byPath.set(path, keys);
  }

  /** Remembers the content in the store, for as long as the path is ignored. */
  store(path: string, content: FolderContent): void {
    this.#byPath.set(path, [keyOf(content)]);
    this.#rows.putJson(rowOf(path), [path, keyOf(content)]);
  }

  delete(path: string): void {
    if (this.#byPath.delete(path)) this.#rows.put(rowOf(path), undefined);
  }

  /**
   * Forgets all paths except the unread paths, so that a file that a person brings back later, for example from the
   * trash, counts as new.
   */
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
