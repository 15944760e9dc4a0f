// Plays the steps of a mutant with and without it.

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { PROPERTIES } from '../model/violation.ts';
import type { MonthMutant } from './mutant.ts';

const MAIN = join(import.meta.dirname, '..', 'main.ts');

export async function killBySteps({ id, seed, steps, violates }: MonthMutant): Promise<string> {
  const play = (...args: string[]) =>
    spawnSync(process.execPath, [MAIN, '--seed', `${seed}`, '--steps', steps, ...args], {
      encoding: 'utf8',
    });
  const sound = play();
  if (sound.status !== 0)
    throw new Error(`its steps fail without it too:\n${sound.stdout}${sound.stderr}`);
  const { stdout, stderr } = play('--mutant', id);
  if (stdout.includes(PROPERTIES[violates])) return `violates "${violates}"`;
  throw new Error(`its steps do not violate "${violates}":\n${stdout}${stderr}`);
}
