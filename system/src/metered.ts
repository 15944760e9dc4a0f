// Asks NetworkManager whether this computer's network is metered.

import { access } from 'node:fs/promises';
import { join } from 'node:path';
import type { HostSystem } from './host-system.ts';

const SERVICE = 'org.freedesktop.NetworkManager';
const PROPERTY = [SERVICE, '/org/freedesktop/NetworkManager', SERVICE, 'Metered'];
/** NMMetered: 1 is yes; 3 is a guess, as for a phone's hotspot. */
const METERED = ['u 1', 'u 3'];

/** False if the operating system does not report it. Never rejects. */
export async function readMetered({ platform, root, run }: HostSystem): Promise<boolean> {
  if (platform !== 'linux') return false;
  // Servers and containers rarely run NetworkManager. No process is started there.
  const isRunning = await access(join(root, 'run/NetworkManager')).then(
    () => true,
    () => false,
  );
  if (!isRunning) return false;
  const primary = await run('busctl', ['--auto-start=no', 'get-property', ...PROPERTY]);
  if (primary !== undefined) return METERED.includes(primary.trim());
  // nmcli does not say which interface is the primary one, so any counts.
  return /^yes/m.test((await run('nmcli', ['-g', 'GENERAL.METERED', 'device', 'show'])) ?? '');
}
