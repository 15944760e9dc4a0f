// Prints the log of the engine and the agent as lines.

import type { LogPort } from '@rockpool/client-core';
import { logLine } from '@rockpool/client-core';
import { plainLine } from './plain-text.ts';

/** An identical line is printed again only after this time, because a retried failure would otherwise fill the output. */
const REPEAT_AFTER_MS = 60_000;
const REMEMBERED_LINES_MAX = 100;

/** Errors are always printed. `isVerbose` adds warnings and steps. */
export function textLog(print: (line: string) => void, isVerbose: boolean): LogPort {
  const printedMs = new Map<string, number>();
  return {
    write(entry) {
      if (entry.level !== 'error' && !isVerbose) return;
      const [line, nowMs] = [plainLine(logLine(entry)), performance.now()];
      if (!isVerbose && nowMs - (printedMs.get(line) ?? -Infinity) < REPEAT_AFTER_MS) return;
      if (printedMs.size === REMEMBERED_LINES_MAX) printedMs.clear();
      printedMs.set(line, nowMs);
      print(`${new Date().toISOString()} ${line}`);
    },
  };
}
