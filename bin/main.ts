// Entry point of the `rockpool` command, started by rockpool.cjs. Loads the commands for servers and for devices on demand.
// Only this file of the command line uses the process directly: arguments, environment, terminal, signals, exit code. (`up` also
// redraws lines on standard output.)

import { type CommandContext, runCli, VERSION } from '@rockpool/cli';
import { onParentsStop } from '@rockpool/system/stopping';
import { askSecret } from './ask-secret.ts';
import { loadersOf } from './command-groups.ts';
import { standardInput } from './standard-input.ts';
import { typedBytes } from './typed-bytes.ts';

const STOP_TIMEOUT_MS = 15_000;
const EXIT_TIMEOUT_MS = 500;
const SIGNAL_ECHO_MS = 1000;
const COLUMNS_WITHOUT_TERMINAL = 80;

const stopping = Promise.withResolvers<void>();
let exitTimer: NodeJS.Timeout | undefined;
const stop = () => {
  stopping.resolve();
  // End a process that hangs, because a supervisor is waiting for it. No acknowledged data is lost.
  exitTimer ??= setTimeout(() => process.exit(1), STOP_TIMEOUT_MS).unref();
};
let firstInterruptMs: number | undefined;
process.on('SIGINT', () => {
  const nowMs = performance.now();
  firstInterruptMs ??= nowMs;
  // A second Ctrl-C ends the process at once. One that follows immediately is the same one, forwarded by npm.
  if (nowMs - firstInterruptMs > SIGNAL_ECHO_MS) process.exit(1);
  stop();
});
process.on('SIGTERM', stop);
// If this process was started by the launcher or by rockpool.cjs, an IPC channel connects them. It closes when that process ends.
const ignoreParent = onParentsStop(stop);
let isOutputLost = false;
// A write can fail after the command has ended.
process.on('exit', () => {
  if (isOutputLost) process.exitCode = 1;
});
// The reader of the output may close the pipe, as in `rockpool receive --follow | head -1`. A closed terminal gives EIO.
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    const isClosed = error.code === 'EPIPE' || (error.code === 'EIO' && stream.isTTY);
    if (!isClosed && !isOutputLost && stream === process.stdout)
      process.stderr.write(`Standard output cannot be written: ${error.message}\n`);
    isOutputLost ||= !isClosed;
    stop();
  });
}

const input = standardInput();
const context: CommandContext = {
  args: process.argv.slice(2),
  typedBytes,
  env: process.env,
  terminal: {
    out: (text) => void process.stdout.write(`${text}\n`),
    write: (bytes) => new Promise((resolve) => process.stdout.write(bytes, () => resolve())),
    error: (text) => void process.stderr.write(`${text}\n`),
    interactive: process.stdout.isTTY === true,
    draw: process.stderr.isTTY === true ? (text) => void process.stderr.write(text) : undefined,
    columns: () => process.stderr.columns ?? COLUMNS_WITHOUT_TERMINAL,
    rows: () => process.stderr.rows ?? Number.POSITIVE_INFINITY,
    input: input.chunks,
    ...(askSecret === undefined ? {} : { askSecret }),
  },
  stopped: stopping.promise,
  postponeExit: () => void exitTimer?.refresh(),
  isInputDirectory: input.isDirectory,
  onHangUp: (listener) => void process.on('SIGHUP', listener),
};
process.exitCode = await runCli(await loadersOf(context.args), context, VERSION);
// The command has ended, so the channel's end is no request to stop.
ignoreParent();
if (process.connected) process.disconnect();
// The command has finished. Do not wait for open input or for threads of closed connections.
setTimeout(() => process.exit(), EXIT_TIMEOUT_MS).unref();
process.stdin.unref?.();
