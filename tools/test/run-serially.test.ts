import t from 'tap';
import { runSerially } from '../run-serially.ts';

t.test('all commands run even if one fails, and the summary lists each result', async (t) => {
  const lines: string[] = [];
  const node = (source: string) => [process.execPath, '--eval', source] as const;
  const failed = await runSerially(
    [
      node('process.exitCode = 3'),
      node('process.kill(process.pid, "SIGKILL")'),
      ['./no-such-program'],
      node('0'),
    ],
    (line) => lines.push(line),
  );
  t.equal(failed, 3);
  t.match(lines.slice(-5), [
    /^FAIL +0\.\d min .*: exit code 3$/,
    /^FAIL +0\.\d min .*: ended by SIGKILL$/,
    /^FAIL +0\.\d min {2}\.\/no-such-program: .*ENOENT/,
    /^ok +0\.\d min .* --eval 0$/,
    '1 passed, 3 failed',
  ]);
});

t.test('resolves to 0 if every command succeeds', async (t) => {
  t.equal(await runSerially([[process.execPath, '--version']], () => {}), 0);
});
