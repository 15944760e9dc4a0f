// Shows the progress of a backup in one terminal line that is redrawn. Prints nothing without a terminal.

import type { Terminal } from '@rockpool/cli';

const REDRAW_INTERVAL_MS = 100;
const KILOBYTE = 1_000;
const MEGABYTE = 1_000_000;
const CLEAR = '\r\x1b[K';

export class BackupProgress {
  readonly #terminal: Terminal;
  #drawnMs = Number.NEGATIVE_INFINITY;

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
  }

  show(activity: string, bytes: number, totalBytes?: number): void {
    const nowMs = performance.now();
    if (nowMs - this.#drawnMs < REDRAW_INTERVAL_MS) return;
    this.#drawnMs = nowMs;
    const of = totalBytes === undefined ? '' : ` of ${sizeOf(totalBytes)}`;
    this.#terminal.draw?.(`${CLEAR}${activity}: ${sizeOf(bytes)}${of}`);
  }

  clear(): void {
    this.#terminal.draw?.(CLEAR);
  }
}

/** Formats a size, such as "1.8 kB" or "23.4 MB". */
export function sizeOf(bytes: number): string {
  if (bytes < MEGABYTE) return `${(bytes / KILOBYTE).toFixed(1)} kB`;
  return `${(bytes / MEGABYTE).toFixed(1)} MB`;
}
