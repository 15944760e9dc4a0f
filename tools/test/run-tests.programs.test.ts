// `npm test` must detect every kind of failure.
import { execFile } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import t from 'tap';

const ROOT = join(import.meta.dirname, '..', '..');
const RUN_TESTS = join(ROOT, 'tools', 'run-tests.ts');
const TAP = "import t from 'tap';\n";
const PASSING = `${TAP}t.pass();\n`;

/** Runs the test files of a directory. */
function runTests(cwd: string, words: readonly string[] = []) {
  return new Promise<{ code: unknown; out: string; errors: string }>((resolve) => {
    execFile(process.execPath, [RUN_TESTS, ...words], { cwd }, (error, out, errors) => {
      resolve({ code: error?.code ?? 0, out, errors });
    });
  });
}

t.test('runs the chosen files, in processes without the options of the test runner', async (t) => {
  const given = JSON.stringify(process.env['NODE_OPTIONS'] ?? '');
  const checksOptions = `${TAP}t.equal(process.env.NODE_OPTIONS ?? '', ${given});\nt.same(process.execArgv, []);\n`;
  const folder = { 'two.test.ts': PASSING, 'three.test.ts': PASSING };
  const cwd = t.testdir({ 'one.test.ts': checksOptions, test: folder });
  const { code, out } = await runTests(cwd, ['one', 'two']);
  t.equal(code, 0);
  t.match(out, /^3 passed, 0 failed$/m);
  t.match(out, /^ok +\d+\.\d s .* CPU {2}one\.test\.ts$/m);
  t.match(out, /^ok +\d+\.\d s .* CPU {2}test\/two\.test\.ts$/m);
  t.notMatch(out, /three/);
  t.match(await runTests(cwd, ['four']), { code: 1, errors: /No test file/ });
  const benches = t.testdir({
    'one.test.ts': PASSING,
    'a.long.test.ts': PASSING,
    bench: { 'two.test.ts': PASSING },
  });
  t.match(await runTests(benches), { code: 0, out: /^1 passed, 0 failed$/m });
  t.match(await runTests(benches, ['bench/']), { code: 0, out: /^ok .*bench\/two\.test\.ts$/m });
  t.match(await runTests(benches, ['.long.']), { code: 0, out: /^ok .*a\.long\.test\.ts$/m });
  const two = await runTests(benches, ['--stage', 'long', '--stage', 'nightly']);
  t.match(two, { code: 0, out: /^2 passed, 0 failed$/m });
});

const FAILING: Readonly<Record<string, [source: string, output: RegExp]>> = {
  assertion: [`${TAP}t.equal(1, 2);\n`, /not ok 1 - should be equal/],
  'late-error': [`${PASSING}setTimeout(() => { throw new Error('late'); });\n`, /not ok 2 - late/],
  'lost-rejection': [
    `${TAP}t.test(async (t) => { await 0; Promise.reject(new Error('lost')); t.pass(); });\n`,
    /not ok \d - lost/,
  ],
  'exit-code': [`${PASSING}process.exitCode = 3;\n`, /ended with code 3/],
  unfinished: [`${TAP}t.test(() => new Promise(() => {}));\n`, /not ok 1 - test unfinished/],
  killed: [`${PASSING}process.kill(process.pid, 'SIGKILL');\n`, /ended with SIGKILL/],
  endless: [
    `${TAP}t.setTimeout(100);\nt.test(() => new Promise(() => setInterval(() => {}, 60_000)));\n`,
    /not ok 1 - timeout!/,
  ],
};

t.test('after any kind of failure the other files run, and the exit code is 1', async (t) => {
  const files = Object.entries(FAILING).map(([name, [source]]) => [`${name}.test.ts`, source]);
  const cwd = t.testdir({ ...Object.fromEntries(files), 'well.test.ts': PASSING });
  const { code, out } = await runTests(cwd);
  t.equal(code, 1);
  for (const [name, [, output]] of Object.entries(FAILING)) {
    const from = out.search(new RegExp(`^FAIL +\\d+\\.\\d s .* CPU {2}${name}\\.test\\.ts$`, 'm'));
    t.not(from, -1, name);
    t.match(out.slice(from, out.indexOf('\nended with ', from) + 30), output);
    t.match(
      out,
      new RegExp(`^FAIL {2}TEST_SEED=\\d+ npm test -- ${name}\\.test\\.ts$`, 'm'),
      'listed again at the end',
    );
  }
  t.match(out, /^ok .*well\.test\.ts$/m);
  t.match(out, /^\d+ passed, ([7-9]|\d\d) failed$/m);
});

t.test('a file without any assertion fails', async (t) => {
  const { code, out } = await runTests(t.testdir({ 'empty.test.ts': '' }));
  t.equal(code, 1);
  t.match(out, /^0 passed, 1 failed$/m);
});

t.test('the name or the folder of a file decides its stage', async (t) => {
  const cwd = t.testdir({
    'a.test.ts': PASSING,
    'b.programs.test.ts': PASSING,
    test: { integration: { 'c.test.ts': PASSING, 'd.system.test.ts': PASSING } },
  });
  const { out } = await runTests(cwd, ['--stage', 'programs']);
  t.same(out.match(/[\w.]+(?=\.test\.ts)/g)?.sort(), ['b.programs', 'c']);
  t.match(await runTests(cwd, ['--stage', 'other']), { code: 1, errors: /The stages are/ });
});

t.test(
  'files share processes and the seed, but no globals, and their errors are shown',
  async (t) => {
    const source = `${TAP}import fc from 'fast-check';
t.same([globalThis.left, process.env.LEFT], [undefined, undefined]);
globalThis.left = process.env.LEFT = 'behind';
console.error(process.pid, fc.sample(fc.nat(), 3).join());`;
    const files = Array.from({ length: 9 }, (_, at) => [`${at}.test.ts`, source]);
    const { out, errors } = await runTests(t.testdir(Object.fromEntries(files)));
    t.match(out, /^9 passed, 0 failed$/m);
    t.ok(new Set(errors.match(/^\d+/gm)).size < files.length);
    t.equal(new Set(errors.match(/ .*/g)).size, 1);
  },
);

t.test('the directory of a test is there during its teardown, and gone afterwards', async (t) => {
  const source = `${TAP}import { writeFile } from 'node:fs/promises';
function useDirectory(t) {
  const directory = t.testdir();
  t.teardown(() => writeFile(directory + '/last', ''));
  t.pass();
}
useDirectory(t);
t.test(async (t) => t.test(async (t) => useDirectory(t)));`;
  const cwd = t.testdir({ 'one.test.ts': source });
  t.match(await runTests(cwd), { code: 0, out: /^2 passed, 0 failed$/m });
  t.same(await readdir(join(cwd, '.tap', 'fixtures')), []);
});
