// `--mutants`: plays the steps of each mutant with and without its fault. A process can load the engine only in one form.

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { PROPERTIES } from '../model/violation.ts';
import { replay } from '../month.ts';
import { parsePlan } from '../steps.ts';
import type { Mutant } from './mutant.ts';

const MAIN = join(import.meta.dirname, '..', 'main.ts');

/** Resolves with the number of mutants that did not give the expected result. */
export async function runMutants(mutants: readonly Mutant[], print: (line: string) => void) {
  let failed = 0;
  for (const mutant of mutants) {
    const problem = await problemOf(mutant);
    print(`${problem === undefined ? 'ok  ' : 'FAIL'}  ${mutant.id}: ${mutant.mistake}`);
    if (problem === undefined) continue;
    print(problem);
    failed++;
  }
  return failed;
}

async function problemOf({ id, seed, steps, violates }: Mutant): Promise<string | undefined> {
  const { violation } = await replay(seed, parsePlan(steps));
  if (violation !== undefined) return `Its steps fail without the fault: ${violation.message}`;
  const args = [MAIN, '--mutant', id, '--seed', `${seed}`, '--steps', steps];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  if (stdout.includes(PROPERTIES[violates])) return undefined;
  return `The fault does not violate "${violates}":\n${stdout}${stderr}`;
}
