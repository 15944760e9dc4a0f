// Watches each directory of a shared folder. Node's recursive watcher would watch every single file on Linux.

import { type FSWatcher, watch } from 'node:fs';
import { childOf } from './folder-index/paths.ts';
import { EVENTS_IN_A_ROW_MAX } from './limits.ts';
import { reasonOf } from './problem.ts';
import type { Tree } from './tree.ts';

export class Watcher {
  /** False if the system has refused to watch a directory. */
  isComplete = true;
  readonly #tree: Tree;
  readonly #onChanged: (path: string) => void;
  readonly #watchers = new Map<string, FSWatcher>();
  #eventsInARow = 0;

  constructor(tree: Tree, onChanged: (path: string) => void) {
    this.#tree = tree;
    this.#onChanged = onChanged;
  }

  /** Replaces an earlier watcher of the path, whose directory may have been moved or deleted. */
  add(path: string): void {
    const before = this.#watchers.get(path);
    try {
      const watcher = watch(this.#tree.at(path), (_, name) => this.#onEvent(path, name));
      this.#watchers.set(
        path,
        watcher.on('error', () => this.#onChanged(path)),
      );
    } catch (error) {
      if (!['ENOENT', 'EACCES'].includes(reasonOf(error))) this.isComplete = false;
    }
    before?.close();
  }

  remove(path: string): void {
    this.#watchers.get(path)?.close();
    this.#watchers.delete(path);
  }

  close(): void {
    for (const path of [...this.#watchers.keys()]) this.remove(path);
  }

  #onEvent(folder: string, name: string | null): void {
    if (this.#eventsInARow++ === 0) {
      setImmediate(() => {
        if (this.#eventsInARow > EVENTS_IN_A_ROW_MAX) this.#onChanged('');
        this.#eventsInARow = 0;
      });
    }
    this.#onChanged(name === null ? folder : childOf(folder, name));
  }
}
