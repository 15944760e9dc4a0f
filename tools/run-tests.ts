// `npm test`: runs the test files of some stages, or those with one of the given words in their path. Prints one line per file,
// followed by the output of the file if it failed.
import { fork } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { globSync } from 'node:fs';
import { availableParallelism, constants, getPriority, setPriority } from 'node:os';
import { join, sep } from 'node:path';
import { parseArgs } from 'node:util';
import { LONGEST_TESTS } from './longest.ts';
import { startProgramsFromBundle } from './test-bundle.ts';
import type { FileResult } from './test-main.ts';
import { onlyComputes, STAGES, sharesProcess, stageOf } from './test-stages.ts';

/** One more than there are cores, because many files wait for timers and connections. */
const PROCESSES = Math.min(availableParallelism() + 1, 8);
/** It only ends a file that hangs. On a busy machine a file can take ten times as long as usual. */
const FILE_TIMEOUT_MS = 600_000;
/** A file that only computes has to leave the cores to all others. */
const COMPUTING_TIMEOUT_MS = 2_700_000;
const EXIT_TIMEOUT_MS = 5000;

const { values, positionals: words } = parseArgs({
  allowPositionals: true,
  options: { stage: { type: 'string', multiple: true } },
});
const stages: readonly string[] = values.stage ?? (words.length === 0 ? ['quick'] : STAGES);
if (!stages.every((stage) => STAGES.some((it) => it === stage)))
  refuse(`The stages are ${STAGES.join(', ')}.`);
const seed = process.env['TEST_SEED'] || String(randomInt(1e9));
if (!/^\d{1,15}$/.test(seed)) refuse('TEST_SEED must be a whole number.');
const waiting = globSync('**/*.test.ts', { exclude: ['**/node_modules', '**/.tap'] })
  .map((file) => file.replaceAll(sep, '/'))
  .filter((file) => stages.includes(stageOf(file)))
  .filter((file) => words.length === 0 || words.some((word) => file.includes(word)))
  .sort()
  .sort((a, b) => placeOf(a) - placeOf(b));
if (waiting.length === 0) refuse('No test file has one of these words in its path.');

print(`TEST_SEED=${seed}`);
if (waiting.some((file) => stageOf(file) !== 'quick' || file.includes('/integration/')))
  await startProgramsFromBundle();
// Otherwise several files would build the page at once, each within the time that its cluster has to start.
if (waiting.some((file) => file.startsWith('e2e/') && stageOf(file) !== 'quick')) {
  const { buildWebClient } = await import('../server/src/launcher/web-build.ts');
  await buildWebClient(join(import.meta.dirname, '..'), () => print('Building the web client …'));
}
const counts = { pass: 0, fail: 0 };
const failed: string[] = [];
await Promise.all([...Array.from({ length: PROCESSES }, runWaitingFiles), runInIdleTime()]);
for (const file of failed) print(`FAIL  TEST_SEED=${seed} npm test -- ${file}`);
print(`${counts.pass} passed, ${counts.fail} failed`);
if (failed.length > 0) process.exitCode = 1;

function placeOf(file: string): number {
  return LONGEST_TESTS.includes(file) ? LONGEST_TESTS.indexOf(file) : LONGEST_TESTS.length;
}

/** Removes the first waiting file of this kind from the list. */
function take(isWanted: (file: string) => boolean): string | undefined {
  const place = waiting.findIndex(isWanted);
  return place < 0 ? undefined : waiting.splice(place, 1)[0];
}

/** Other files often wait for timers all at once. A lower priority fills those gaps without delaying them. */
function runInIdleTime(): Promise<void> {
  return runFiles(() => take(onlyComputes), constants.priority.PRIORITY_BELOW_NORMAL);
}

/** The longest files cannot wait for gaps, or they would run alone at the end. */
function runWaitingFiles(): Promise<void> {
  const isUrgent = (file: string) => !onlyComputes(file) || LONGEST_TESTS.includes(file);
  return runFiles(() => take(isUrgent) ?? waiting.shift());
}

async function runFiles(next: () => string | undefined, priority?: number): Promise<void> {
  let shared: ReturnType<typeof startProcess> | undefined;
  for (let file = next(); file !== undefined; file = next()) {
    if (sharesProcess(file)) shared ??= startProcess();
    const child = (sharesProcess(file) && shared) || startProcess(priority);
    const startedMs = performance.now();
    const { ok, pass, fail, processorMs } = await child.run(file);
    const line = `${seconds(performance.now() - startedMs)} ${seconds(processorMs)} CPU  ${file}`;
    counts.pass += pass;
    if (ok) {
      print(`ok   ${line}`);
      if (child !== shared) await child.end();
    } else {
      counts.fail += Math.max(fail, 1);
      failed.push(file);
      // What a failed file has left behind must not fail the next one.
      if (child === shared) shared = undefined;
      print(`FAIL ${line}\n${await child.end()}`);
    }
  }
  await shared?.end();
}

function startProcess(priority?: number) {
  const child = fork(join(import.meta.dirname, 'test-main.ts'), {
    env: { ...process.env, TEST_SEED: seed, TAP_TIMEOUT: '0' },
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
  });
  // Only root may raise a priority, and the runner itself may have been started with a low one.
  if (priority !== undefined && child.pid && priority > getPriority())
    setPriority(child.pid, priority);
  let output = '';
  child.stdout?.setEncoding('utf8').on('data', (text) => {
    output += text;
  });
  const exited = once(child, 'exit');
  const closed = Promise.all([exited, child.stdout && once(child.stdout, 'close')]);
  const kill = (why: string) => {
    output += `${why}\n`;
    child.kill('SIGKILL');
    // Its children may hold the pipe open.
    child.stdout?.destroy();
  };
  return {
    async run(file: string): Promise<FileResult> {
      output = '';
      const timeoutMs = onlyComputes(file) ? COMPUTING_TIMEOUT_MS : FILE_TIMEOUT_MS;
      const timer = setTimeout(kill, timeoutMs, 'The file has not ended in time.');
      // If the process has died, `exited` says so.
      child.send(file, () => {});
      const answered = new Promise<FileResult>((resolve) => {
        // tap sends messages too.
        child.on('message', (message: FileResult) => 'ok' in message && resolve(message));
      });
      const result = await Promise.race([answered, exited.then(() => undefined)]);
      child.removeAllListeners('message');
      clearTimeout(timer);
      return result ?? { ok: false, pass: 0, fail: 1, processorMs: 0 };
    },
    /** Resolves to the output of the last file. */
    async end(): Promise<string> {
      const timer = setTimeout(kill, EXIT_TIMEOUT_MS, 'The file has left something running.');
      if (child.connected) child.disconnect();
      await closed;
      clearTimeout(timer);
      return `${output}ended with ${child.signalCode ?? `code ${child.exitCode}`}\n`;
    },
  };
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1).padStart(5)} s`;
}

function refuse(why: string): never {
  process.stderr.write(`${why}\n`);
  process.exit(1);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
