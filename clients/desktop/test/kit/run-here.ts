// Runs commands in this process, which is much faster than starting one for each.

import { Readable } from 'node:stream';
import { runCli } from '@rockpool/cli';
import { deviceCommands } from '../../src/commands.ts';

interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
  readonly stopped?: Promise<void>;
  /** As if a person sat at a terminal. */
  readonly isTyped?: boolean;
  onError?(line: string): void;
}

export async function runHere(data: string, args: readonly string[], options: RunOptions = {}) {
  const out: Buffer[] = [];
  const errors: string[] = [];
  const terminal = {
    out: (text: string) => void out.push(Buffer.from(`${text}\n`)),
    write: async (bytes: Uint8Array) => void out.push(Buffer.from(bytes)),
    error(text: string) {
      errors.push(text);
      options.onError?.(text);
    },
    interactive: false,
    ...(options.isTyped && { askSecret: async () => '' }),
    columns: () => 80,
    input: Readable.from(options.input ?? []),
  };
  const env = { ROCKPOOL_AGENT_DATA: data, ...options.env };
  const context = { args, env, terminal, stopped: options.stopped ?? new Promise<void>(() => {}) };
  const code = await runCli([async () => deviceCommands], context, '');
  const bytes = Buffer.concat(out);
  const lines = args.includes('--json') ? bytes.toString().split('\n').filter(Boolean) : [];
  const events = lines.map((line) => JSON.parse(line));
  return { code, bytes, out: bytes.toString(), errors: errors.join('\n'), events };
}
