// Finds the files for a path on the command line. Node decodes arguments as UTF-8 and replaces invalid bytes with
// U+FFFD. Linux shows the original bytes in /proc. If those bytes are lost, as behind npx, the names in the directory
// are decoded in the same way and compared.

import { isUtf8 } from 'node:buffer';
import { readdir, stat } from 'node:fs/promises';
import { decodeFileName } from '@rockpool/protocol/decode-text';
import { lastName } from '@rockpool/system/paths';

const REPLACEMENT = '\ufffd';
const SLASH = '/';

export interface NamedFile {
  /** This is the path as the person typed it. */
  readonly path: string;
  /** This is the path to pass to the file system. */
  readonly location: string | Buffer;
}

/** Returns all files that the path may mean. Several files can match if their names differ only in invalid bytes. */
export async function filesNamed(
  path: string,
  typedBytes?: (argument: string) => readonly Buffer[],
): Promise<readonly NamedFile[]> {
  if (!path.includes(REPLACEMENT)) return [{ path, location: path }];
  const typed = typedBytes?.(path) ?? [];
  if (typed.some((bytes) => !isUtf8(bytes))) return typed.map((location) => ({ path, location }));
  if (await exists(path)) return [{ path, location: path }];
  let matches: Buffer[] = [Buffer.alloc(0)];
  for (const [at, part] of path.split(SLASH).entries()) {
    const next: Buffer[] = [];
    for (const parent of matches) {
      const folder = at === 0 ? parent : Buffer.concat([parent, Buffer.from(SLASH)]);
      const hasReplacement = part.includes(REPLACEMENT);
      const names = hasReplacement ? await namesLike(part, folder) : [Buffer.from(part)];
      next.push(...names.map((name) => Buffer.concat([folder, name])));
    }
    matches = next;
  }
  const locations = matches.length === 0 ? [path] : matches;
  return locations.map((location) => ({ path, location }));
}

async function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}

async function namesLike(text: string, folder: Buffer): Promise<readonly Buffer[]> {
  const directory = folder.length === 0 ? '.' : folder;
  const names = await readdir(directory, { encoding: 'buffer' }).catch(() => []);
  return names.filter((name) => name.toString() === text);
}

/** Returns the last part of a path. A name that is not valid UTF-8 is decoded as Windows-1252, which old Western systems used. */
export function fileNameOf(location: string | Buffer): string {
  return decodeFileName(lastName(Buffer.from(location)));
}

/** Returns why a file could not be opened, as words that follow the file's name in a sentence. */
export function reasonOf(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'unreadable';
  if (code === 'ENOENT') return 'does not exist';
  const isDenied = code === 'EACCES' || code === 'EPERM';
  return isDenied ? 'cannot be read: permission denied' : `cannot be read: ${code}`;
}
