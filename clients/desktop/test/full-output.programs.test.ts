import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import t from 'tap';
import { COMMAND } from '../testing/run-command.ts';

t.test('a command whose output goes to a full disk says so in one line, and fails', async (t) => {
  const full = openSync('/dev/full', 'w');
  t.teardown(() => closeSync(full));
  const { status, stderr } = spawnSync(process.execPath, [COMMAND, 'send', '--help'], {
    stdio: ['ignore', full, 'pipe'],
  });
  t.equal(status, 1);
  t.match(String(stderr), /^Standard output cannot be written: ENOSPC[^\n]*\n$/);
});
