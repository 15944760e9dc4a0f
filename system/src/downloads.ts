// Finds the directory in which a person expects what they save.

import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { PLATFORM } from './platform.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The form that xdg-user-dirs writes: an absolute path, or one below the home directory. */
const XDG_LINE = /^XDG_DOWNLOAD_DIR="(\$HOME)?(\/.*)"\s*$/m;

const ASK_WINDOWS = [
  '[Console]::OutputEncoding = New-Object Text.UTF8Encoding $false',
  "[Console]::Write((New-Object -ComObject Shell.Application).NameSpace('shell:Downloads').Self.Path)",
].join('; ');
const ASK_TIMEOUT_MS = 10_000;

let ofWindows: Promise<string> | undefined;

/** On Linux its name depends on the language of the desktop. On Windows people move it, for example to another drive. */
export async function downloadsDirectory(env: Environment, home = homedir()): Promise<string> {
  if (PLATFORM === 'win32') {
    const args = ['-NoProfile', '-NonInteractive', '-Command', ASK_WINDOWS];
    const options = { env, windowsHide: true, timeout: ASK_TIMEOUT_MS };
    // Without an answer, the usual place is taken.
    ofWindows ??= promisify(execFile)('powershell', args, options).then(
      ({ stdout }) => stdout,
      () => '',
    );
    return (await ofWindows) || join(home, 'Downloads');
  }
  const settings = join(env['XDG_CONFIG_HOME'] || join(home, '.config'), 'user-dirs.dirs');
  // Other systems and bare desktops lack this file.
  const text = await readFile(settings, 'utf8').catch(() => '');
  const [, isInHome, path] = XDG_LINE.exec(text) ?? [];
  // The home directory itself means that the person has removed the entry.
  if (path === undefined || path === '/') return join(home, 'Downloads');
  return join(isInHome ? home : '', path.replaceAll(/\\(.)/g, '$1'));
}
