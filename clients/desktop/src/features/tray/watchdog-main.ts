// Waits until the agent that started this process ends, and then runs the command given in the arguments. An agent that
// stops cleanly ends this process first. The file imports only Node's modules, because an upgrade replaces all other
// modules. The process may itself start during an upgrade, so its file name, arguments and variables must not change.

import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const EARLY_MS = 600_000;
/**
 * The watchdog gives up after this many early crashes, by which time the agent has notified the person. Longer pauses
 * are no alternative, because the watchdog would then outlast a Quit and block an installer.
 */
const CRASHES_MAX = 5;
const PAUSE_MS = 1_000;
const UPGRADE_POLL_MS = 500;
const UPGRADE_POLLS_MAX = 3_600;

const [upgradeMark = '', ...command] = process.argv.slice(2);
// The pipe closes no matter how the agent ends.
await text(process.stdin);
const agentsAgeMs = Date.now() - Number(process.env['WATCHDOG_SINCE_MS']);
const isEarlyCrash = agentsAgeMs < EARLY_MS && !existsSync(upgradeMark);
const crashes = isEarlyCrash ? Number(process.env['WATCHDOG_CRASHES'] ?? 0) + 1 : 0;
if (crashes > CRASHES_MAX) process.exit(1);
await sleep(PAUSE_MS);
for (let polls = 0; existsSync(upgradeMark); polls++) {
  // The wait is limited, because a failed upgrade leaves nothing to start.
  if (polls === UPGRADE_POLLS_MAX) process.exit(1);
  await sleep(UPGRADE_POLL_MS);
}
const env = { ...process.env, WATCHDOG_CRASHES: `${crashes}` };
spawn(process.execPath, command, { env, stdio: 'ignore', windowsHide: true });
