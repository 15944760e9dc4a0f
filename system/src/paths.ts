// Paths as people type them and as the system reports them. On Windows they have backslashes, and some names are forbidden.

import { readdirSync } from 'node:fs';
import { win32 } from 'node:path';
import { PLATFORM } from './platform.ts';

const NOT_ON_WINDOWS = /[\\:*?"<>|]|[. ](\/|$)|(^|\/)(con|prn|aux|nul|com\d|lpt\d)([./]|$)/i;

/** The path with `/` between its names. Outside Windows a backslash is an ordinary character of a name. */
export function withSlashes(path: string, platform = PLATFORM): string {
  return platform === 'win32' ? path.replaceAll('\\', '/') : path;
}

/** The last name of a path. It has bytes, because a name on Linux need not be UTF-8. */
export function lastName(path: Buffer, platform = PLATFORM): Buffer {
  if (platform === 'win32') return Buffer.from(win32.basename(path.toString()));
  return path.subarray(path.lastIndexOf('/') + 1);
}

/** Whether `path` is `top` or below it. Both must be real paths. */
export function isInside(path: Buffer, top: Buffer, platform = PLATFORM): boolean {
  const asFolder = (it: Buffer) =>
    withSlashes(it.toString('latin1'), platform).replace(/\/?$/, '/');
  return asFolder(path).startsWith(asFolder(top));
}

/** Whether this system can have a file at this relative path, which has `/` between its names. */
export function isPossiblePath(path: string, platform = PLATFORM): boolean {
  return platform !== 'win32' || !NOT_ON_WINDOWS.test(path);
}

/** The shells of Windows leave `*` and `?` to the program. They count in the last name. A pattern that matches nothing stays. */
export function expandWildcards(typed: readonly string[], platform = PLATFORM): readonly string[] {
  if (platform !== 'win32') return typed;
  return typed.flatMap((path) => {
    const pattern = win32.basename(path);
    if (!/[*?]/.test(pattern)) return path;
    const directory = path.slice(0, path.lastIndexOf(pattern));
    const matcher = matcherOf(pattern);
    const names = namesIn(directory || '.').filter((name) => matcher.test(name));
    return names.length === 0 ? path : names.sort().map((name) => directory + name);
  });
}

/** As in Windows' own commands, `*.*` also matches a name without a dot. */
function matcherOf(pattern: string): RegExp {
  const escaped = (pattern === '*.*' ? '*' : pattern).replace(/[$()+.[\]^{|}]/g, '\\$&');
  return new RegExp(`^${escaped.replaceAll('?', '.').replace(/\*+/g, '.*')}$`, 'iu');
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    // The pattern stays, and opening it tells the person what is wrong.
    return [];
  }
}
