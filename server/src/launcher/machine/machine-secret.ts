// Creates the file with the cluster's secret on an all-in-one machine.

import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import type { MachineSettings } from './machine-settings.ts';

export const SECRET_BYTES = 32;

/**
 * Creates the secret's file if it is missing, because the node's configuration needs the file. Returns all problems
 * found so far.
 */
export function prepareMachine({ dataDir, secret, problems }: MachineSettings): readonly string[] {
  if (problems.length > 0 || secret === undefined) return problems;
  const { file, text = randomBytes(SECRET_BYTES).toString('hex') } = secret;
  try {
    mkdirSync(dataDir, { recursive: true, mode: 0o700 });
    writeFileSync(file, text, { flag: 'wx', mode: 0o600, flush: true });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'EEXIST')
      return [
        `${dataDir} cannot be written (${code}). It must belong to user ${process.getuid?.()}.`,
      ];
  }
  return [];
}
