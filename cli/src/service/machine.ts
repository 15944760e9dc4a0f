// What the commands for services need to know of the machine.

import { spawnSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Environment } from '../command.ts';
import { COMMAND_PATH, INSTALLATION } from '../installation.ts';

export interface Machine {
  readonly runsSystemd: boolean;
  readonly isRoot: boolean;
  /** The settings of the system, and those of the person who runs the command. */
  readonly systemSettings: string;
  readonly userSettings: string;
  /** The `node` program, and bin/rockpool.cjs. */
  readonly node: string;
  readonly command: string;
  /** Returns the error of systemctl, or undefined if it succeeded or systemd is not running. */
  systemctl(args: readonly string[]): string | undefined;
}

/** npx may delete what it keeps there. */
export const COPIES_OF_NPX = '/_npx/';

/** The installers put their Node beside the node_modules that has the package. Another one on the PATH may be too old. */
const HAS_OWN_NODE = dirname(process.execPath) === join(INSTALLATION, '..', '..');

/** The words that start this `rockpool` also after a restart of the machine. Undefined if npx has fetched it. */
export function lastingCommand(env: Environment): readonly string[] | undefined {
  const { node, command } = thisMachine(env);
  return command.replaceAll('\\', '/').includes(COPIES_OF_NPX) ? undefined : [node, command];
}

export function thisMachine(env: Environment): Machine {
  // Containers may have systemctl without systemd. The directory exists only while systemd runs: sd_booted(3).
  const runsSystemd =
    existsSync('/run/systemd/system') && programIn(env, 'systemctl') !== undefined;
  return {
    runsSystemd,
    isRoot: process.getuid?.() === 0,
    systemSettings: '/etc',
    userSettings: env['XDG_CONFIG_HOME'] || join(homedir(), '.config'),
    // The path of this process may have a version in it, or be that of the Node that Rockpool fetched.
    node: (HAS_OWN_NODE ? undefined : programIn(env, 'node')) ?? process.execPath,
    command: COMMAND_PATH,
    systemctl(args) {
      if (!runsSystemd) return undefined;
      const { status, stderr } = spawnSync('systemctl', args, { encoding: 'utf8' });
      return status === 0 ? undefined : stderr.trim();
    },
  };
}

function programIn(env: Environment, name: string): string | undefined {
  const directories = (env['PATH'] ?? '').split(':').filter((path) => path.startsWith('/'));
  return directories.map((path) => join(path, name)).find(isProgram);
}

function isProgram(path: string): boolean {
  if (!existsSync(path)) return false;
  const stat = statSync(path);
  return stat.isFile() && (stat.mode & 0o111) !== 0;
}
