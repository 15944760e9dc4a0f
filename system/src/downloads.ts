// Finds the directory in which a person expects what they save.

import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';

type Environment = Readonly<Record<string, string | undefined>>;

/** The form that xdg-user-dirs writes: an absolute path, or one below the home directory. */
const XDG_LINE = /^XDG_DOWNLOAD_DIR="(\$HOME)?(\/.*)"\s*$/m;

/** On Linux its name depends on the language of the desktop. */
export async function downloadsDirectory(env: Environment, home = homedir()): Promise<string> {
  const settings = join(env['XDG_CONFIG_HOME'] || join(home, '.config'), 'user-dirs.dirs');
  // Other systems and bare desktops lack this file.
  const text = await readFile(settings, 'utf8').catch(() => '');
  const [, isInHome, path] = XDG_LINE.exec(text) ?? [];
  // The home directory itself means that the person has removed the entry.
  if (path === undefined || path === '/') return join(home, 'Downloads');
  return join(isInHome ? home : '', path.replaceAll(/\\(.)/g, '$1'));
}
