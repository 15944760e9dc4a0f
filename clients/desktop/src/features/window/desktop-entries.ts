// Adds Rockpool to the desktop's menu, registers Rockpool for `rockpool:` links, and sets whether Rockpool starts at
// login.

import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { type Environment, INSTALLATION, lastingCommand } from '@rockpool/cli';
import { carryOut, desktopOf, SetupFailed } from '@rockpool/system/desktop/carry-out';
import type { App, Step, User } from '@rockpool/system/desktop/setup';
import { showBeforeExit } from '@rockpool/system/notifications';
import { AgentError } from '../../platform/agent-errors.ts';

export const ICON_PATH = join(INSTALLATION, 'clients', 'web', 'dist', 'icon-512.png');

export type AtLogin = 'window' | 'agent' | 'nothing';

/** `options` are the options of `rockpool open` that choose the account and the browser. Returns the message for the person. */
export async function install(env: Environment, options: readonly string[]): Promise<string> {
  const { path, steps } = desktopOf().install(appOf(env, options), userOf(env));
  const notes = await change(steps, env);
  return notes.length === 0
    ? `Rockpool is in your menu, and opens rockpool: links (${path}).`
    : `Rockpool is in your menu (${path}). ${notes.join(' ')}`;
}

export async function uninstall(env: Environment): Promise<string> {
  const [desktop, user] = [desktopOf(), userOf(env)];
  await change([...desktop.stayOffAtLogin(user), ...desktop.uninstall(user)], env);
  return 'Rockpool is not in your menu, opens no links, and does not start at login.';
}

export async function startAtLogin(env: Environment, what: AtLogin, options: readonly string[]) {
  if (what === 'nothing') {
    await change(desktopOf().stayOffAtLogin(userOf(env)), env);
    return 'Rockpool does not start at login.';
  }
  const app = appOf(env, what === 'agent' ? [...options, '--background'] : options);
  const { path, steps } = desktopOf().startAtLogin(app, userOf(env));
  await change(steps, env);
  return `The ${what} starts when you log in (${path}).`;
}

/** Shows an error as a notification, because a program that the desktop starts has no terminal. */
export function notify(env: Environment, body: string): void {
  showBeforeExit({ title: 'Rockpool', body, iconPath: ICON_PATH }, env);
}

function change(steps: readonly Step[], env: Environment): Promise<readonly string[]> {
  return carryOut(steps, env).catch((cause) => {
    if (!(cause instanceof SetupFailed)) throw cause;
    throw new AgentError('WINDOW_NOT_INSTALLED', cause.message, { cause });
  });
}

function userOf(env: Environment): User {
  return { env, home: homedir(), exists: existsSync };
}

function appOf(env: Environment, options: readonly string[]): App {
  const command = lastingCommand(env);
  if (command === undefined) {
    const detail = 'npx keeps it only for a while: install it with `npm install --global` first.';
    throw new AgentError('WINDOW_NOT_INSTALLED', detail);
  }
  const file = env['ROCKPOOL_PASSPHRASE_FILE'] ?? '';
  return {
    words: [...command, 'open', '--notify', ...options],
    variables: isAbsolute(file) ? { ROCKPOOL_PASSPHRASE_FILE: file } : {},
    iconPath: ICON_PATH,
    icon: existsSync(ICON_PATH) ? readFileSync(ICON_PATH) : new Uint8Array(),
  };
}
