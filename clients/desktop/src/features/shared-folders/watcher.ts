// Watches the directories of a shared folder.

import { childOf } from '@rockpool/client-core/folder-paths';
import { type DirectoryWatcher, watchDirectories } from '@rockpool/system/directory-watcher';
import { EVENTS_IN_A_ROW_MAX } from './limits.ts';
import { reasonOf } from './problem.ts';
import type { Tree } from './tree.ts';

export class Watcher {
  /** This flag is false if the system has refused to watch a directory. */
  isComplete = true;
  readonly #onChanged: (path: string) => void;
  readonly #directories: DirectoryWatcher;
  #eventsInARow = 0;

  constructor(tree: Tree, onChanged: (path: string) => void) {
    this.#directories = watchDirectories(tree.root, (folder, name) => this.#onEvent(folder, name));
    this.#onChanged = onChanged;
  }

  /** Replaces any earlier watcher of the path, because that watcher's directory may have been moved or deleted. */
  add(path: string): void {
    try {
      this.#directories.add(path);
    } catch (error) {
      if (!['ENOENT', 'EACCES'].includes(reasonOf(error))) this.isComplete = false;
    }
  }

  remove(path: string): void {
    this.#directories.remove(path);
  }

  close(): void {
    this.#directories.close();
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
