// The command line of the simulation.

import { parseArgs } from 'node:util';
import { MUTANTS } from './mutants/all-mutants.ts';
import { DEFAULTS, MAILBOX_MODES, parsePlan } from './steps.ts';

/** Throws with a sentence for the person if they are wrong. */
export function readOptions() {
  const number = (fallback: number) => ({ type: 'string', default: `${fallback}` }) as const;
  const { values } = parseArgs({
    options: {
      seed: number(1),
      seeds: number(1),
      people: number(4),
      days: number(120),
      mailbox: { type: 'string' },
      backup: { type: 'boolean' },
      steps: { type: 'string' },
      shrink: { type: 'boolean' },
      trace: { type: 'boolean' },
      mutant: { type: 'string' },
    },
  });
  const [seed, seeds] = [Number(values.seed), Number(values.seeds)];
  const [people, days] = [Number(values.people), Number(values.days)];
  if (![seed, seeds, people - 1, days].every((value) => Number.isInteger(value) && value > 0)) {
    throw new Error('All options take whole numbers above 0, and --people at least 2.');
  }
  const steps = values.steps === undefined ? undefined : parsePlan(values.steps);
  const mutant = MUTANTS.find(({ id }) => id === values.mutant);
  if (values.mutant !== undefined && mutant === undefined) {
    throw new Error(`The mutants are: ${MUTANTS.map(({ id }) => id).join(', ')}.`);
  }
  const chosen = values.mailbox === undefined ? DEFAULTS : values;
  const [mailbox, backup] = [MAILBOX_MODES.find((it) => it === chosen.mailbox), chosen.backup];
  if (chosen.mailbox !== 'none' && mailbox === undefined) {
    throw new Error(`--mailbox takes ${MAILBOX_MODES.join(', ')} or none.`);
  }
  if (backup && mailbox === undefined) throw new Error('--backup needs a mailbox.');
  return { ...values, mailbox, backup, seed, seeds, people, days, steps, mutant };
}

export type Options = ReturnType<typeof readOptions>;
