// The part of the mutation tests that takes seconds: every mutant can be applied, and some are detected
// again. For all of them: npm run sim -- --mutants

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import * as RULES from '../src/core/rules.ts';
import { MUTANTS } from '../testing/mutants/all-mutants.ts';
import { runMutantsCli } from '../testing/mutants/cli.ts';
import { hunt, medianSeeds } from '../testing/mutants/hunt.ts';
import { readKills } from '../testing/mutants/kills.ts';
import { LINES, lineOf } from '../testing/mutants/lines.ts';
import { editOf, isInCore, sourceOf } from '../testing/mutants/mutant.ts';
import { readScenarios, scenariosThatFail } from '../testing/mutants/scenario-kills.ts';

const PACKAGE = join(import.meta.dirname, '..');
/** Each is detected by one of its first seeds, through a different property. */
const QUICK = ['A3', 'A12', 'E5', 'C6'];
const SAMPLE_EVERY = 8;

t.test('every mutant can be applied to its source', async (t) => {
  for (const mutant of MUTANTS) {
    const path = sourceOf(mutant);
    const source = readFileSync(join(PACKAGE, path), 'utf8');
    const edit = editOf(mutant);
    t.not(edit(path, source), source, mutant.id);
    t.equal(edit('src/another.ts', source), source);
  }
});

t.test('each rule of the core has a mutant that breaks it', async (t) => {
  const source = readFileSync(join(PACKAGE, 'src', 'core', 'rules.ts'), 'utf8');
  for (const name of Object.keys(RULES)) {
    const from = source.indexOf(`export function ${name}(`);
    const text = source.slice(from, source.indexOf('\n}\n', from));
    // A mutant changes the rule itself or what the core passes to it.
    const breaking = MUTANTS.filter(({ file, edits }) =>
      edits.some(([edited]) =>
        file === 'core/rules.ts' ? text.includes(edited) : edited.includes(`${name}(`),
      ),
    );
    t.ok(breaking.length > 0, `${name}: ${breaking.map(({ id }) => id)}`);
  }
});

t.test('a mutant whose text is no longer in the source is reported', async (t) => {
  const [mutant] = MUTANTS;
  if (mutant === undefined) throw new Error('there are no mutants');
  for (const edits of [[['not in it', '']], [['a', 'b']]] as const) {
    const edit = editOf({ ...mutant, edits });
    t.throws(() => edit(`src/${mutant.file}`, 'a a'), { message: /occurs [02] times in/ });
  }
});

t.test('each mutant has a unique id on an applicable line of the list', async (t) => {
  const ids = MUTANTS.map(({ id }) => id);
  t.equal(new Set(ids).size, ids.length);
  const ours = Object.values(LINES)
    .flat()
    .filter(({ notApplicable }) => notApplicable === undefined)
    .map(({ id }) => id);
  t.same(
    ids.filter((id) => !ours.includes(lineOf(id))),
    [],
  );
});

t.test('--list prints every mutant with what found it', async (t) => {
  const lines: string[] = [];
  t.equal(await runMutantsCli(['--list'], (text) => lines.push(...text.split('\n'))), 0);
  for (const { id, mistake } of MUTANTS) {
    const row = lines.find((line) => line.startsWith(`| ${id} | ${mistake} |`));
    t.match(row, /( after \d+ seeds \(median of \d+ hunts?\)|\*\*not found\*\*.*) \|.*\|$/, id);
  }
});

t.test('scenarios still fail with the same mutants', async (t) => {
  const scenarios = readScenarios();
  const kills = readKills();
  const inCore = MUTANTS.filter(isInCore);
  for (const mutant of inCore.filter((_, at) => at % SAMPLE_EVERY === 0)) {
    const failing = await scenariosThatFail(mutant, scenarios);
    t.same(failing, kills.scenarios[mutant.id], mutant.id);
  }
});

t.test('the general simulation detects mutants', async (t) => {
  for (const mutant of MUTANTS.filter(({ id }) => QUICK.includes(id))) {
    const found = await hunt(mutant, { starts: 1, seedsMax: 10 });
    t.comment(`${mutant.id}: ${found.by} within ${found.seeds.join()} seeds`);
    t.ok(medianSeeds(found), mutant.id);
  }
});

t.test(
  'the median of several hunts counts, and one that was given up counts as the longest',
  async (t) => {
    t.equal(medianSeeds({ seeds: [9, 1, 5] }), 5);
    t.equal(medianSeeds({ seeds: [null, 1, 5] }), 5);
    t.equal(medianSeeds({ seeds: [null, null, 5] }), undefined);
  },
);

t.test('the command line refuses invalid arguments', async (t) => {
  for (const args of [['--ids', 'Z9'], ['--seeds', '0'], ['--starts', 'x'], ['--what'], ['x']]) {
    const lines: string[] = [];
    t.equal(await runMutantsCli(args, (line) => lines.push(line)), 2);
    t.match(lines, [/^usage: /]);
  }
});
