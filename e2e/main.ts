// `npm run e2e`: runs journeys by their names, with Playwright Test.
// Exit codes: 0 all passed; 1 a journey failed; 2 invalid arguments, or this machine cannot run a journey.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import type { JSONReport } from '@playwright/test/reporter';
import { buildWebClient } from '@rockpool/server';
import { startProgramsFromBundle } from '../tools/test-bundle.ts';
import { journeysFor } from './kit/changed.ts';
import { type JourneyOptions, OPTIONS_VARIABLE } from './kit/options.ts';

const USAGE = `usage: npm run e2e -- [NAME …] [--tier TIER] [OPTION …]

  NAME           files in e2e/journeys; default: the tier ci
  --tier TIER    only the journeys of a tier: ci or nightly
  --list         lists all journeys, or those of a tier
  --changed      runs the journeys of the features that have uncommitted changes
  --since COMMIT the same for all changes since this commit
  --last-failed  runs only what has failed in the last run
  --shots DIR    directory for the screenshots that some journeys take, such as screens
  --minutes N    duration of chaos or mailbox-chaos
  --seed N       repeats the random faults of chaos, mailbox-chaos or disk
  --pairs WORDS  runs only the parts of nat or machine-faults with these words in their name, or of season with these digits
  --write        nat writes its results to docs/operating/nat-matrix.md, released-data the data of this commit to e2e/released`;
const ROOT = join(import.meta.dirname, '..');
const REPORT = join(import.meta.dirname, 'test-results', 'report.json');

const { values, positionals: names } = readArguments();
const options: JourneyOptions = {
  shotsDirectory: values.shots === undefined ? undefined : resolve(values.shots),
  minutes: numberOf(values.minutes),
  seed: numberOf(values.seed),
  pairs: values.pairs,
  write: values.write,
};
const isChosen = names.length > 0 || values.list || values['last-failed'];
const tier = values.tier ?? (isChosen ? undefined : 'ci');
if (![undefined, 'ci', 'nightly'].includes(tier)) refuse('--tier needs ci or nightly');
if (options.pairs !== undefined && options.write)
  refuse('--write needs the results of all pairs, so it cannot be used with --pairs');
for (const name of names) {
  if (!existsSync(join(import.meta.dirname, 'journeys', `${name}.ts`)))
    refuse(`unknown journey: ${name}; npm run e2e -- --list shows all`);
}
const playwright = [
  fileURLToPath(import.meta.resolve('@playwright/test/cli')),
  ...['test', '--config', import.meta.dirname],
  ...(tier === undefined ? [] : [`--project=${tier}`]),
  ...(values['last-failed'] ? ['--last-failed'] : []),
];

if (values.help) print(USAGE);
else if (values.list) list();
else if (values.changed || values.since !== undefined) await runChanged(values.since ?? 'HEAD');
else await run(names);

function commandFor(chosen: readonly string[]): string[] {
  return [...playwright, ...chosen.map((name) => `journeys/${name}\\.ts$`)];
}

function findJourneys() {
  const { stdout } = spawnSync(process.execPath, [
    ...commandFor(names),
    '--list',
    '--reporter=json',
  ]);
  const { suites, errors }: JSONReport = JSON.parse(String(stdout));
  if (errors.length > 0) refuse(errors.map(({ message }) => message).join('\n'));
  return suites
    .flatMap(({ specs }) => specs)
    .map(({ file, title, tags }) => ({ name: basename(file, '.ts'), title, tags }))
    .sort((a, b) => a.name.localeCompare(b.name));
}

function list(): void {
  for (const { name, title, tags } of findJourneys())
    print(`${name.padEnd(20)} ${tags[0]?.padEnd(8)} ${title}`);
}

async function runChanged(since: string): Promise<void> {
  const git = (...args: string[]) => {
    const { status, stdout, stderr } = spawnSync('git', args, { cwd: ROOT, encoding: 'utf8' });
    return status === 0 ? stdout.split('\0') : refuse(`git cannot list the changes: ${stderr}`);
  };
  const paths = [
    ...git('diff', '-z', '--name-only', '--no-renames', '--end-of-options', since, '--'),
    ...git('ls-files', '-z', '--others', '--exclude-standard'),
  ];
  const { names: chosen, unmatched } = journeysFor(paths, findJourneys());
  if (unmatched.length > 0)
    print(['No journey names these files, and any may depend on them:', ...unmatched].join('\n  '));
  print(`Journeys of what has changed: ${chosen.join(' ') || 'none'}`);
  if (chosen.length > 0) await run(chosen);
}

async function run(chosen: readonly string[]): Promise<void> {
  // Otherwise the first cluster of each worker would build the page.
  await Promise.all([startProgramsFromBundle(), buildWebClient(ROOT, () => {})]);
  if (options.shotsDirectory !== undefined) mkdirSync(options.shotsDirectory, { recursive: true });
  rmSync(REPORT, { force: true });
  const env = { ...process.env, [OPTIONS_VARIABLE]: JSON.stringify(options) };
  const { status } = spawnSync(process.execPath, commandFor(chosen), { env, stdio: 'inherit' });
  if (!existsSync(REPORT)) process.exit(1);
  const report = readFileSync(REPORT, 'utf8');
  const { expected, unexpected, skipped } = (JSON.parse(report) as JSONReport).stats;
  print(`${expected} passed, ${unexpected + skipped} failed`);
  if (status !== 0 || skipped > 0)
    process.exitCode = report.includes('Error: It cannot run on this machine') ? 2 : 1;
}

function readArguments() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        help: { type: 'boolean', short: 'h' },
        list: { type: 'boolean' },
        'last-failed': { type: 'boolean' },
        changed: { type: 'boolean' },
        since: { type: 'string' },
        tier: { type: 'string' },
        shots: { type: 'string' },
        minutes: { type: 'string' },
        seed: { type: 'string' },
        pairs: { type: 'string' },
        write: { type: 'boolean', default: false },
      },
    });
  } catch (error) {
    const [what] = (error instanceof Error ? error.message : String(error)).split(/(?<=\.) /);
    return refuse(`${what}\n${USAGE}`);
  }
}

function numberOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  return Number(text) > 0 ? Number(text) : refuse('--minutes and --seed need a number above 0');
}

function refuse(why: string): never {
  process.stderr.write(`${why}\n`);
  process.exit(2);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
