// Runs seeds one after another, and prints each result with the command that shows more.

import type { Shown } from './model/screen.ts';
import { PROPERTIES } from './model/violation.ts';
import { replay, simulateMonth } from './month.ts';
import type { Options } from './options.ts';
import type { Outcome, Watcher } from './play.ts';
import { shrink } from './shrink.ts';
import { textOf } from './steps.ts';

type Print = (line: string) => void;

/** Resolves with the number of seeds that have failed. */
export async function runSeeds(options: Options, print: Print): Promise<number> {
  const { people, days, steps, mailbox, backup } = options;
  const watch = options.trace ? tracer(print) : undefined;
  let failed = 0;
  for (let seed = options.seed; seed < options.seed + options.seeds; seed++) {
    const outcome = await (steps
      ? replay(seed, steps, watch)
      : simulateMonth({ seed, people, days, mailbox, backup }, watch));
    if (outcome.violation === undefined) {
      print(`ok    seed ${seed}  ${JSON.stringify({ ...outcome.counts, trace: outcome.trace })}`);
      continue;
    }
    failed++;
    print(`FAIL  seed ${seed}`);
    const shown = options.shrink ? await shrink(outcome, (it) => replay(seed, it)) : outcome;
    print(failureOf(shown, { ...options, seed }));
  }
  return failed;
}

function failureOf({ violation, steps }: Outcome, options: Options): string {
  const { seed, people, days, mutant, mailbox, backup } = options;
  const again =
    options.shrink || options.steps
      ? `--trace --steps '${steps.map(textOf).join('; ')}'`
      : `--people ${people} --days ${days} --mailbox ${mailbox ?? 'none'} ${backup ? '--backup ' : ''}--shrink`;
  return [
    violation && PROPERTIES[violation.property],
    `After ${steps.length} steps: ${violation?.message}`,
    `npm run sim:month -- ${mutant ? `--mutant ${mutant.id} ` : ''}--seed ${seed} ${again}`,
  ].join('\n');
}

/** `*` is unread, `?` unconfirmed, and `-` a file without its content. */
function marked({ label, edits, isUnread, isUnconfirmed, hasContent }: Shown): string {
  const marks = `${isUnread ? '*' : ''}${isUnconfirmed ? '?' : ''}${hasContent ? '' : '-'}`;
  return `${[label, ...edits].join('>')}${marks}`;
}

/** Prints each step, and what the running devices show then in each pool. */
function tracer(print: Print): Watcher {
  return (step, wasPossible, scene) => {
    print(`${textOf(step)}${wasPossible ? '' : '  (not possible)'}`);
    for (const device of scene.running) {
      const pools = scene.madePools.map(
        (pool) =>
          scene.screenOf(device, pool)?.messages.map(marked).join(' ') ?? `(no ${pool.name})`,
      );
      print(`    ${device.name}: ${pools.join(' | ')}`);
    }
  };
}
