// Reports changes in chosen directories of a tree. On Linux each gets a watcher, because Node's recursive watcher would watch every
// single file there. Windows and macOS have one watcher for a whole tree. Windows needs it, because it refuses to rename a directory
// while one below it is watched.

import { type FSWatcher, watch } from 'node:fs';
import { isAbsolute } from 'node:path';
import { withSlashes } from './paths.ts';
import { PLATFORM } from './platform.ts';

/** `name` is null if anything in the directory may have changed. */
type Listener = (directory: string, name: string | null) => void;

/** Paths are relative to the root, which is the empty path, and have `/` between their names. */
export interface DirectoryWatcher {
  /** Replaces an earlier watcher of the path, whose directory may have been moved or deleted. Throws if the system refuses. */
  add(directory: string): void;
  remove(directory: string): void;
  close(): void;
}

export function watchDirectories(
  root: string,
  onChanged: Listener,
  platform = PLATFORM,
): DirectoryWatcher {
  const hasTreeWatcher = platform === 'win32' || platform === 'darwin';
  return hasTreeWatcher ? watchTree(root, onChanged, platform) : watchEach(root, onChanged);
}

function watchEach(root: string, onChanged: Listener): DirectoryWatcher {
  const watchers = new Map<string, FSWatcher>();
  const remove = (directory: string) => {
    watchers.get(directory)?.close();
    watchers.delete(directory);
  };
  return {
    add(directory) {
      const before = watchers.get(directory);
      try {
        const watcher = watch(`${root}/${directory}`, (_, name) => onChanged(directory, name));
        watcher.on('error', () => onChanged(directory, null));
        watchers.set(directory, watcher);
      } finally {
        before?.close();
      }
    },
    remove,
    close: () => [...watchers.keys()].forEach(remove),
  };
}

function watchTree(root: string, onChanged: Listener, platform: NodeJS.Platform): DirectoryWatcher {
  /** By composed name, because macOS may report a name in another Unicode form. */
  const directories = new Map<string, string>();
  let watcher: FSWatcher | undefined;
  const onEvent = (event: string, reported: string | null) => {
    // If the root is deleted, Windows reports its full path without end.
    if (reported !== null && isAbsolute(reported)) watcher?.close();
    if (!reported || isAbsolute(reported)) return onChanged('', null);
    const path = withSlashes(reported, platform);
    // Windows reports a change of a directory with each change in it. That would cause a scan of all that is below it.
    if (event === 'change' && directories.has(path.normalize())) return;
    const slash = path.lastIndexOf('/');
    const directory = directories.get(path.slice(0, Math.max(0, slash)).normalize());
    if (directory !== undefined) onChanged(directory, path.slice(slash + 1));
  };
  return {
    add(directory) {
      directories.set(directory.normalize(), directory);
      if (directory !== '') return;
      const before = watcher;
      try {
        watcher = watch(root, { recursive: true }, onEvent).on('error', () => onChanged('', null));
      } finally {
        before?.close();
      }
    },
    remove: (directory) => void directories.delete(directory.normalize()),
    close() {
      watcher?.close();
      directories.clear();
    },
  };
}
