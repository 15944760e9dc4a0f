// Reads whether this computer runs on a battery with at most a fifth left.

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { HostSystem } from './host-system.ts';

const LOW_PERCENT = 20;

/** False if the operating system does not report it. Never rejects. */
export async function readBatteryLow({ platform, root, run }: HostSystem): Promise<boolean> {
  if (platform === 'linux') return isLowOnLinux(join(root, 'sys/class/power_supply'));
  if (platform !== 'darwin') return false;
  const [, percent] = /(\d+)%; discharging/.exec((await run('pmset', ['-g', 'batt'])) ?? '') ?? [];
  return Number(percent) <= LOW_PERCENT;
}

async function isLowOnLinux(directory: string): Promise<boolean> {
  const names = await readdir(directory).catch(() => []);
  const supplies = await Promise.all(names.map((name) => readSupply(join(directory, name))));
  // A mouse or a headset has the scope "Device".
  const batteries = supplies.filter(
    ({ type, scope, capacity }) => type === 'Battery' && scope !== 'Device' && capacity !== '',
  );
  // A laptop with two batteries empties one after the other.
  const percent = batteries.reduce((sum, it) => sum + Number(it.capacity), 0) / batteries.length;
  return batteries.some(({ status }) => status === 'Discharging') && percent <= LOW_PERCENT;
}

async function readSupply(directory: string) {
  const read = async (name: string) =>
    (await readFile(join(directory, name), 'utf8').catch(() => '')).trim();
  const [type, scope, status, capacity] = await Promise.all(
    ['type', 'scope', 'status', 'capacity'].map(read),
  );
  return { type, scope, status, capacity };
}
