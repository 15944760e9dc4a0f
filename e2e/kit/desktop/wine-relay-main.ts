// Runs under Wine, where node.exe cannot use a pipe of Linux. It starts Node with the other arguments, and passes on each line that
// is appended to the file in its first argument. The line `stop` asks for an orderly end, as a parent process does.
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';

const POLL_MS = 100;

const [input = '', ...args] = process.argv.slice(2);
const child = spawn(process.execPath, args, { stdio: ['pipe', 'inherit', 'inherit', 'ipc'] });
let passed = 0;
setInterval(() => {
  for (const line of readFileSync(input, 'utf8').split('\n').slice(passed, -1)) {
    passed++;
    if (line === 'stop') child.send(line);
    else child.stdin?.write(`${line}\n`);
  }
}, POLL_MS);
child.on('exit', (code) => process.exit(code ?? 1));
