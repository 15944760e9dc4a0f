// Mutation testing: a mutant is a known mistake as an edit of the source, and a killer is a check that must notice it.

import { readFileSync } from 'node:fs';
import { importVariant, ROOT, type Transform, transformProcess } from './variant.ts';

/** The text `from` must be exactly once in the mutant's file, or in the other file that the edit names. */
export type Edit = readonly [from: string, to: string, otherFile?: string];

export interface Mutant {
  readonly id: string;
  readonly mistake: string;
  /** All paths of a mutant are relative to the repository. */
  readonly file: string;
  readonly edits: readonly Edit[];
}

/** A killer resolves with what has noticed the mutant, and rejects if the mutant survives. */
export type Killer<M extends Mutant> = (mutant: M) => Promise<string>;

export function transformOf({ id, file, edits }: Mutant): Transform {
  return (path, source) =>
    edits.reduce((text, [from, to, edited = file]) => {
      if (edited !== path) return text;
      const parts = text.split(from);
      if (parts.length === 2) return parts.join(to);
      throw new Error(`mutant ${id}: ${path} has this text ${parts.length - 1} times: ${from}`);
    }, source);
}

/** Throws unless each edit of the mutant applies to today's source and changes it. */
export function checkFit(mutant: Mutant): void {
  for (const path of new Set(mutant.edits.map(([, , file = mutant.file]) => file))) {
    const source = readFileSync(new URL(path, ROOT), 'utf8');
    if (transformOf(mutant)(path, source) === source) {
      throw new Error(`mutant ${mutant.id} does not change ${path}`);
    }
  }
}

/** Puts the mistake into the modules that this process loads from now on. */
export function putBack(mutant: Mutant): void {
  transformProcess(transformOf(mutant));
}

/** Imports a module a second time, with the mistake in it or in what it imports. */
export function importMutated<Module>(mutant: Mutant, path: string): Promise<Module> {
  return importVariant(transformOf(mutant), path);
}

/** Prints the result of each mutant, and resolves with the number of failures. */
export async function killMutants<M extends Mutant>(
  mutants: readonly M[],
  kill: Killer<M>,
  print: (line: string) => void,
): Promise<number> {
  let failed = 0;
  for (const mutant of mutants) {
    try {
      checkFit(mutant);
      print(`ok    ${mutant.id}  (${await kill(mutant)})`);
    } catch (error) {
      failed += 1;
      print(`FAIL  ${mutant.id}  (${mutant.mistake})\n      ${(error as Error).message}`);
    }
  }
  return failed;
}
