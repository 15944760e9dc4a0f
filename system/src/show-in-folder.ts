// Shows a file or directory in the system's file manager. It never opens the file, which may be a program from somebody else.

import { spawn } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { PLATFORM } from './platform.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Some file managers run until their window is closed. One that has not failed in this time has started. */
const START_MS = 2_000;

/** Selects a file or directory in its parent. Rejects if it is gone, or if no file manager starts. */
export async function showInFolder(path: string, env: Environment): Promise<void> {
  await stat(path);
  // A path on Windows cannot contain quotation marks.
  if (PLATFORM === 'win32') return start(env, 'explorer', `/select,"${path}"`);
  if (PLATFORM === 'darwin') return start(env, 'open', '-R', path);
  // Not every file manager can be asked to select a file.
  return start(env, 'dbus-send', ...showItems(path)).catch(() =>
    start(env, 'xdg-open', dirname(path)),
  );
}

/** Shows the content of a directory. Anything else is only selected, and so is a directory on macOS, where it may be an application. */
export async function showDirectory(path: string, env: Environment): Promise<void> {
  if (PLATFORM === 'darwin' || !(await stat(path)).isDirectory()) return showInFolder(path, env);
  return PLATFORM === 'win32' ? start(env, 'explorer', `"${path}"`) : start(env, 'xdg-open', path);
}

function start(env: Environment, program: string, ...args: string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const options = { stdio: 'ignore', detached: true, windowsVerbatimArguments: true } as const;
    const child = spawn(program, args, { ...options, env });
    child.unref();
    const timer = setTimeout(resolve, START_MS);
    child.once('error', reject);
    child.once('close', (code) => {
      clearTimeout(timer);
      // Explorer ends with 1 after a success too.
      if (code === 0 || program === 'explorer') resolve();
      else reject(new Error(`${program} has ended with ${code}`));
    });
  });
}

/** The arguments for the file manager interface of freedesktop.org. dbus-send splits its arrays at commas. */
function showItems(path: string): readonly string[] {
  return [
    '--session',
    '--print-reply',
    '--dest=org.freedesktop.FileManager1',
    '/org/freedesktop/FileManager1',
    'org.freedesktop.FileManager1.ShowItems',
    `array:string:${pathToFileURL(path).href.replaceAll(',', '%2C')}`,
    'string:',
  ];
}
