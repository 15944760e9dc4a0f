// A test that this machine cannot run fails and says why, so that a green run has tested everything.

import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Takes the name of each program, with the Debian package that has it. */
export function requirePrograms(packages: Readonly<Record<string, string>>): void {
  const directories = (process.env['PATH'] ?? '').split(delimiter);
  const missing = Object.entries(packages)
    .filter(([program]) => !directories.some((it) => existsSync(join(it, program))))
    .map(([program, from]) => `${program} (${from.includes(' ') ? '' : 'Debian package '}${from})`);
  if (missing.length > 0) throw new Error(`This test needs ${missing.join(' and ')} on the PATH.`);
}

export function requireRoot(): void {
  if (process.getuid?.() !== 0) throw new Error('This test must run as root.');
}
