// Minimised runs that once failed and must succeed now.

import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import t from 'tap';
import { mutantOf } from '../../testing/mutants/all-mutants.ts';
import { simulationWith } from '../../testing/mutants/killers.ts';
import { runTask, type Task } from '../../testing/sim/run-task.ts';

/**
 * A file of `regressions/`: the task as printed by `npm run sim -- --shrink`, the violated property, and the
 * mutant that reproduces it.
 */
interface Regression {
  readonly showed: string;
  readonly mutant: string;
  readonly task: Task;
}

const folder = join(import.meta.dirname, 'regressions');
const files = await readdir(folder);

for (const file of files.toSorted()) {
  const { showed, mutant, task } = JSON.parse(
    await readFile(join(folder, file), 'utf8'),
  ) as Regression;
  t.test(`${file}: ${showed}`, async (t) => {
    const { violation, injected } = await runTask(task);
    t.equal(violation, undefined);
    t.ok(injected.length > 0, 'something goes wrong in it');
    const before = await simulationWith(mutantOf(mutant));
    t.ok((await before(task)).violation, `${mutant} fails in it`);
  });
}

t.ok(files.length > 0);
