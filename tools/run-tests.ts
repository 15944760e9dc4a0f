// `npm test`: runs every test file in its own process, some in parallel. Prints one line per file with its time, followed by
// the output of the file if it failed. `npm test -- WORDS` runs the files with one of these words in their path. Without
// words it omits the long tests: the simulations in files named *.long.test.ts, bench/ and e2e/.
import { globSync } from 'node:fs';
import { join, sep } from 'node:path';
import t from 'tap';
import { LONGEST_TESTS } from './longest-tests.ts';
import { startProgramsFromBundle } from './test-bundle.ts';
import { PARALLEL_FILES_MAX, runInSlots } from './test-slots.ts';

const LONG_TEST = /^bench\/|^e2e\/|\.long\.test\.ts$/;
const TEST_MAIN = join(import.meta.dirname, 'test-main.ts');
/** It only ends a file that hangs. On a busy machine a file can take ten times as long as usual. */
const FILE_TIMEOUT_MS = 600_000;

const words = process.argv.slice(2);
const found = globSync('**/*.test.ts', { exclude: ['**/node_modules', '**/.tap'] })
  .map((file) => file.replaceAll(sep, '/'))
  .sort();
const files = [
  ...LONGEST_TESTS.filter((file) => found.includes(file)),
  ...found.filter((file) => !LONGEST_TESTS.includes(file)),
].filter((file) => {
  if (words.length > 0) return words.some((word) => file.includes(word));
  return !LONG_TEST.test(file);
});
if (files.length === 0) {
  process.stderr.write('No test file has one of these words in its path.\n');
  process.exit(1);
}

await startProgramsFromBundle();
t.setTimeout(0);
t.jobs = PARALLEL_FILES_MAX;
// Do not print tap's report of this process. After a failure it still exits with code 1.
t.register();
t.resume();
const failed = (await runInSlots(files, run)).filter((file) => file !== undefined);
for (const file of failed) print(`FAIL  ${file}`);
print(`${t.counts.pass} passed, ${Math.max(t.counts.fail, failed.length)} failed`);
if (failed.length > 0) process.exitCode = 1;

/** Resolves to the file if it failed. */
async function run(file: string): Promise<string | undefined> {
  // tap sets NODE_OPTIONS to record loaded modules for coverage, in the test and in all of its child processes. `env`
  // restores the original value, so that nodes and agents run as in production and start faster.
  const options = `NODE_OPTIONS=${process.env['NODE_OPTIONS'] ?? ''}`;
  const main = [process.execPath, TEST_MAIN, file];
  // Windows has no `env`.
  const [program = '', ...args] = sep === '/' ? ['env', options, ...main] : main;
  const running = t.spawn(program, args, {
    name: file,
    buffered: true,
    timeout: FILE_TIMEOUT_MS,
    env: { ...process.env, TAP_TIMEOUT: String(FILE_TIMEOUT_MS / 1000) },
  });
  const { subtest } = running;
  if (subtest === null) throw new Error(`${file} was not started`);
  const startedMs = performance.now();
  let output = '';
  subtest.parser.on('line', (line) => {
    output += line;
  });
  const results = await running;
  const seconds = ((performance.now() - startedMs) / 1000).toFixed(1).padStart(5);
  // A file without assertions counts as failed.
  if (results?.ok && results.count > 0) {
    print(`ok   ${seconds} s  ${file}`);
    return undefined;
  }
  const { exitCode, signal } = subtest.options;
  print(`FAIL ${seconds} s  ${file}\n${output}ended with ${signal ?? `code ${exitCode}`}\n`);
  return file;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
