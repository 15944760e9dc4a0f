// Opens the address of a window in a browser. Other users can read command lines, so the browser gets the path of a
// file that only this user can read, and that file redirects to the address.

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Environment } from '@rockpool/cli';
import { browserCommand } from '@rockpool/system/browsers';
import { AgentError } from '../../platform/agent-errors.ts';

export interface Showing {
  readonly address: string;
  readonly dataDirectory: string;
  readonly browser: string | undefined;
  readonly env: Environment;
  /** Resolves to true if a browser has opened the address in time. */
  opened(): Promise<boolean>;
}

const entityOf = (character: string) => `&#${character.charCodeAt(0)};`;

/** Resolves when the window is connected. Rejects with WINDOW_NO_BROWSER if no browser opens the address. */
export async function showWindow(showing: Showing): Promise<void> {
  const { address, dataDirectory, browser, env } = showing;
  // A browser installed as a snap, as on Ubuntu, can read only non-hidden files in the home directory.
  const home = env['HOME'];
  const parent = home && existsSync(join(home, 'snap')) ? home : dataDirectory;
  // At a first start, the data directory does not exist yet.
  await mkdir(parent, { recursive: true, mode: 0o700 });
  const directory = await mkdtemp(join(parent, 'rockpool-window-'));
  try {
    const path = join(directory, 'open.html');
    const page = `<!doctype html><title>Rockpool</title><meta http-equiv="refresh" content="0;url=${address.replaceAll(/[&"]/g, entityOf)}">\n`;
    await writeFile(path, page, { mode: 0o600 });
    const [program, ...args] = browserCommand(pathToFileURL(path).href, browser, { env });
    const child = spawn(program, args, { env, stdio: 'ignore', detached: true });
    child.unref();
    const failed = new Promise<false>((resolve) => {
      child.once('error', () => resolve(false));
      // Exit code 0 is not a failure, because the new process passes the address to a browser that is already running,
      // and then exits.
      child.once('exit', (code) => code !== 0 && resolve(false));
    });
    if (!(await Promise.race([showing.opened(), failed]))) {
      throw new AgentError('WINDOW_NO_BROWSER', program);
    }
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
