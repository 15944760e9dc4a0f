// Node replaces the bytes of an argument that are not UTF-8. Linux shows them as they were typed.

import { readFileSync } from 'node:fs';

let typed: Map<string, Buffer[]> | undefined;

/** The different arguments that Node decodes to this text. */
export function typedBytes(argument: string): readonly Buffer[] {
  typed ??= readArguments();
  return typed.get(argument) ?? [];
}

function readArguments(): Map<string, Buffer[]> {
  try {
    // If rockpool.cjs started this process, it passed on decoded arguments.
    const line = readFileSync(
      `/proc/${process.connected ? process.ppid : 'self'}/cmdline`,
      'latin1',
    );
    const all = Array.from(new Set(line.split('\0')), (text) => Buffer.from(text, 'latin1'));
    return Map.groupBy(all, (bytes) => bytes.toString());
  } catch {
    return new Map();
  }
}
