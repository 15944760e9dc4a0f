// Shows a file or directory in the system's file manager. It never opens the file, which may be a program from somebody else.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';

type Environment = Readonly<Record<string, string | undefined>>;

const ANSWER_TIMEOUT_MS = 5_000;

/** A directory is shown with its content, and a file is selected in its directory. Rejects if there is no file manager. */
export async function showInFolder(path: string, env: Environment): Promise<void> {
  const isDirectory = (await stat(path)).isDirectory();
  const start = async (program: string, ...args: string[]) => {
    const options = { env, stdio: 'ignore', detached: true } as const;
    const child = spawn(program, args, { ...options, windowsVerbatimArguments: true });
    await once(child, 'spawn');
    child.unref();
    return child;
  };
  // A path on Windows cannot contain quotation marks.
  if (process.platform === 'win32')
    return void (await start('explorer', isDirectory ? `"${path}"` : `/select,"${path}"`));
  // On macOS a directory may be an application, so it is only ever selected.
  if (process.platform === 'darwin') return void (await start('open', '-R', path));
  if (!isDirectory) {
    const asked = await start('dbus-send', ...showItems(path)).catch(() => undefined);
    // Without dbus-send, or a file manager that answers, the directory is opened instead.
    if (asked !== undefined && (await once(asked, 'exit'))[0] === 0) return;
  }
  await start('xdg-open', isDirectory ? path : dirname(path));
}

/** The arguments for the file manager interface of freedesktop.org. dbus-send splits its arrays at commas. */
function showItems(path: string): readonly string[] {
  return [
    '--session',
    '--print-reply',
    `--reply-timeout=${ANSWER_TIMEOUT_MS}`,
    '--dest=org.freedesktop.FileManager1',
    '/org/freedesktop/FileManager1',
    'org.freedesktop.FileManager1.ShowItems',
    `array:string:${pathToFileURL(path).href.replaceAll(',', '%2C')}`,
    'string:',
  ];
}
