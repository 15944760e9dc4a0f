// `rockpool completion`, tried in real shells.

import { spawn, spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { requirePrograms, until } from '@rockpool/system/testing';
import t from 'tap';
import { wordsOf } from '../src/completion/command-words.ts';
import { command } from '../src/index.ts';
import { shellWord } from '../src/shell-word.ts';

requirePrograms({ bash: 'bash', zsh: 'zsh', fish: 'fish', script: 'bsdutils' });

const COMMAND = join(import.meta.dirname, '..', '..', 'bin', 'rockpool.cjs');
const rockpool = (...args: readonly string[]) => {
  return spawnSync(process.execPath, [COMMAND, ...args], { encoding: 'utf8' });
};

/** What is typed before Tab, and the arguments that the command then gets. */
const LINES = [
  ['sta', '<status>'],
  ['status --gr', '<status><--groups>'],
  ['send --to book no', '<send><--to><book><notes.txt>'],
  ['receive --into ol', '<receive><--into><old notes/>'],
  ['agent --hide-address y', '<agent><--hide-address><yes>'],
  ['service inst', '<service><install>'],
  ['service install no', '<service><install><node>'],
  ['files his', '<files><history>'],
  ['files link no', '<files><link><notes.txt>'],
  ['help comp', '<help><completion>'],
] as const;

const INTERACTIVE = { bash: 'bash --norc --noprofile -i', zsh: 'zsh -f -i' };

for (const shell of ['bash', 'zsh'] as const) {
  t.test(`${shell} completes commands, options, paths and choices`, async (t) => {
    const cwd = t.testdir({
      'notes.txt': '',
      'old notes': {},
      'old.txt': '',
      script: rockpool('completion', shell).stdout,
    });
    // `script` gives the shell a terminal, without which it completes nothing.
    const env = { ...process.env, HOME: cwd, TERM: 'xterm' };
    const child = spawn('script', ['-qec', INTERACTIVE[shell], '/dev/null'], { cwd, env });
    let output = '';
    child.stdout.on('data', (chunk) => {
      output += chunk;
    });
    const answerTo = async (line: string) => {
      output = '';
      child.stdin.write(`${line}\n`);
      await until(() => /^(<.*>)\r$/m.test(output));
      return /^(<.*>)\r$/m.exec(output)?.[1];
    };
    await answerTo(
      `rockpool() { printf '<%s>' "$@"; echo; }; eval "$(cat script)"; rockpool ready`,
    );
    for (const [typed, args] of LINES) {
      const got = await answerTo(`rockpool ${typed}\t`);
      t.equal(got?.replace(/\/?>$/, '>'), args.replace(/\/?>$/, '>'), typed);
    }
    child.stdin.end('exit\n');
    await new Promise((resolve) => child.once('close', resolve));
  });
}

t.test('fish completes the same', async (t) => {
  const script = rockpool('completion', 'fish').stdout;
  const cwd = t.testdir({ 'notes.txt': '', 'old notes': {}, 'old.txt': '', script });
  for (const [typed, args] of LINES) {
    const line = `source script; complete --do-complete "rockpool ${typed}"`;
    const { stdout, stderr } = spawnSync('fish', ['--no-config', '--command', line], {
      cwd,
      encoding: 'utf8',
    });
    const words = stdout.split('\n').map((each) => each.split('\t')[0]);
    t.ok(words.includes(/<([^<]*)>$/.exec(args)?.[1]), `${typed}: ${stdout}`);
    t.equal(stderr, '');
  }
});

t.test('the line for the settings of bash works although rockpool is not on the PATH', (t) => {
  const HOME = t.testdir({});
  const line = /^ {2}bash {2}(.*)$/m.exec(rockpool('completion', '--help').stdout)?.[1] ?? '';
  const env = { HOME, PATH: `${dirname(process.execPath)}:/usr/bin:/bin` };
  const script = `${line}; . ~/.bashrc; complete -p rockpool`;
  const { stdout, stderr } = spawnSync('bash', ['-c', script], { env, encoding: 'utf8' });
  t.same({ stdout, stderr }, { stdout: 'complete -F _rockpool rockpool\n', stderr: '' });
  t.equal(shellWord("/srv/Ada's $1/x"), `"/srv/Ada's \\$1/x"`);
  t.end();
});

t.test('a shell that is not supported is refused', async (t) => {
  t.match(rockpool('completion', 'tcsh'), { status: 2, stdout: '', stderr: /bash, zsh or fish/ });
  t.match(rockpool('completion'), { status: 2, stdout: '' });
});

t.test('options and arguments come from the declaration of a command', async (t) => {
  const words = wordsOf(
    command({
      name: 'copy',
      summary: 'copies',
      forms: ['FILE… --to [--data]', '- --to < FILE'],
      options: {
        to: { value: 'POOL', help: 'the pool; see rockpool pools' },
        data: { value: 'DIR', help: 'directory for the data (else ROCKPOOL_DATA)' },
        timeout: { value: 'SECONDS', help: 'give up after this time' },
      },
      run: async () => 0,
    }),
  );
  t.match(words, {
    options: [
      { name: '--to', summary: 'the pool', value: { kind: 'other' } },
      { name: '--data', summary: 'directory for the data', value: { kind: 'directory' } },
      { name: '--timeout', summary: 'give up after this time', value: { name: 'SECONDS' } },
    ],
    arguments: [{ name: 'FILE', kind: 'file' }],
  });
  t.equal(words.options.length, 3);
});
