// Describes mutants that a test file must kill, and runs that file with them.

import { spawnSync } from 'node:child_process';
import { type Mutant, ROOT } from '@rockpool/system/testing';

export interface TestedMutant extends Mutant {
  readonly test: string;
}

const PRELOAD = new URL('preload.ts', import.meta.url).href;
const TIMEOUT_MS = 300_000;
const FAILED = /^ *not ok \d+ - (.+?)(?: # time=.*)?$/gm;

const passingTests = new Set<string>();

/** The id of each mutant is the name of its file and its mistake. */
export function mutantsOf(
  file: string,
  test: string,
  edits: readonly (readonly [mistake: string, from: string, to: string])[],
): TestedMutant[] {
  const name = file.split('/').slice(-2).join('/');
  return edits.map(([mistake, from, to]) => {
    return { id: `${name}: ${mistake}`, mistake, file, edits: [[from, to]], test };
  });
}

/**
 * Returns the first failed assertion, or the titles of all failed top-level tests. A mutant that does not load, or only makes
 * the test hang, counts as a survivor.
 */
export function failingTests({ id, test }: TestedMutant, which: 'first' | 'all'): string[] {
  const run = (...args: string[]) => {
    const tap = { TAP: '1', TAP_BAIL: which === 'first' ? '1' : '0', TAP_TIMEOUT: '0' };
    // The seed is fixed, so that a test runs alike with and without the mutant.
    const env = { ...process.env, ...tap, TEST_SEED: '1', MUTANT: id };
    const options = { cwd: new URL(ROOT), env, encoding: 'utf8', timeout: TIMEOUT_MS } as const;
    return spawnSync(process.execPath, [...args, test], options);
  };
  if (!passingTests.has(test) && run().status !== 0)
    throw new Error(`${test} fails without it too`);
  passingTests.add(test);
  const { status, stdout, stderr } = run('--import', PRELOAD);
  const titles = [...stdout.matchAll(FAILED)]
    .filter(([line]) => which === 'first' || !line.startsWith(' '))
    .map(([, title = '']) => title.replaceAll('\\', ''));
  if (status === 0 || titles.length === 0) throw new Error(`no test of ${test} fails ${stderr}`);
  return which === 'first' ? titles.slice(0, 1) : titles;
}
