// Runs `rockpool` commands as processes.

import { spawn } from 'node:child_process';
import { join } from 'node:path';
import type { Readable } from 'node:stream';

/** The entry file of `rockpool`, which runs with the same Node as the tests. */
export const COMMAND = join(import.meta.dirname, '../../../bin/rockpool.cjs');

export const ROCKPOOL: readonly string[] = [process.execPath, COMMAND];

export interface CommandResult {
  readonly code: number | null;
  readonly out: string;
  readonly errors: string;
}

export interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** A prefix for the command line, such as `ip netns exec NAME`. */
  readonly enter?: readonly string[];
  /** The command line of `rockpool`; default: that of this clone, with the Node of the tests. */
  readonly rockpool?: readonly string[];
  readonly input?: string | Readable;
  /** Sends SIGINT, like Ctrl-C, when the command has printed this text to standard error. */
  readonly interruptAt?: string;
  /** Called with all that the command has printed to standard error so far. */
  readonly onErrors?: (errors: string) => void;
}

export function runCommand(
  args: readonly string[],
  options: RunOptions = {},
): Promise<CommandResult> {
  return new Promise((resolve, reject) => {
    const line = [...(options.enter ?? []), ...(options.rockpool ?? ROCKPOOL), ...args];
    const [program = process.execPath, ...rest] = line;
    const child = spawn(program, rest, {
      env: { ...process.env, ...options.env },
      ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
    });
    let out = '';
    let errors = '';
    child.stdout.on('data', (chunk) => {
      out += chunk;
    });
    child.stderr.on('data', (chunk) => {
      errors += chunk;
      options.onErrors?.(errors);
      const { interruptAt } = options;
      if (interruptAt !== undefined && errors.includes(interruptAt)) child.kill('SIGINT');
    });
    child.on('error', reject);
    child.on('close', (code) => resolve({ code, out, errors }));
    if (typeof options.input === 'object') options.input.pipe(child.stdin);
    else child.stdin.end(options.input ?? '');
  });
}
