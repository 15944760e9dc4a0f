// Starts the process that restarts the app after a crash or an upgrade.

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { COMMAND_PATH, INSTALLATION } from '@rockpool/cli';
import type { Log } from '@rockpool/client-core';
import { onceInputEnds } from '@rockpool/system/stopping';

const MAIN = fileURLToPath(new URL('./watchdog-main.ts', import.meta.url));
/** This file exists while the Debian package is being replaced: see tools/release/deb. */
const UPGRADE_MARKER_FILE = join(INSTALLATION, '.upgrading');

/** Returns how many agents in a row have crashed soon after their start, as counted by the watchdog. */
export function earlyCrashes(): number {
  return Number(process.env['WATCHDOG_CRASHES'] ?? 0);
}

/** Returns the function to call when the agent stops cleanly. */
export function startWatchdog(dataDirectory: string, log: Log, upgradeMark = UPGRADE_MARKER_FILE) {
  const env: NodeJS.ProcessEnv = { ...process.env, WATCHDOG_SINCE_MS: `${Date.now()}` };
  // A typed passphrase is not available to the restarted agent, so the passphrase must be asked for again.
  if (env['ROCKPOOL_PASSPHRASE_FILE'] === '-') delete env['ROCKPOOL_PASSPHRASE_FILE'];
  const command = [COMMAND_PATH, 'open', '--background', '--notify', `--data=${dataDirectory}`];
  const [program, ...args] = onceInputEnds([process.execPath, MAIN, upgradeMark, ...command]);
  const watchdog = spawn(program, args, {
    env,
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
    windowsHide: true,
  });
  watchdog.on('error', (cause) => log.warn('Nothing will restart the agent.', cause)).unref();
  return () => {
    if (!existsSync(upgradeMark)) watchdog.kill();
  };
}
