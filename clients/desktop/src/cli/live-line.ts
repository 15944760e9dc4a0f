// Updates the last line of a terminal in place, while other lines are printed above it. The live line is not shown if
// standard error is not a terminal.

import type { Terminal } from '@rockpool/cli';
import { truncate } from '../platform/plain-text.ts';

const CLEAR = '\r\x1b[K';

export class LiveLine {
  readonly #terminal: Terminal;
  #shown = '';

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
  }

  /** True if standard error is a terminal, so that the live line can be shown. */
  get isVisible(): boolean {
    return this.#terminal.draw !== undefined;
  }

  get columns(): number {
    return this.#terminal.columns();
  }

  get rows(): number {
    return this.#terminal.rows?.() ?? Number.POSITIVE_INFINITY;
  }

  show(text: string): void {
    const fitting = truncate(text, Math.max(10, this.columns - 1));
    if (fitting === this.#shown) return;
    this.#shown = fitting;
    this.#terminal.draw?.(`${CLEAR}${fitting}`);
  }

  hide(): void {
    if (this.#shown !== '') this.#terminal.draw?.(CLEAR);
    this.#shown = '';
  }

  /** Must be called when the person has pressed Enter, because the line then scrolls up and can no longer be overwritten. */
  onEnter(): void {
    this.#shown = '';
  }

  /** Prints a result above the line, to standard output. */
  printResult(text: string): void {
    this.#printAbove(() => this.#terminal.out(text));
  }

  /** Prints a message for the person above the line, to standard error. */
  printMessage(text: string): void {
    this.#printAbove(() => this.#terminal.error(text));
  }

  #printAbove(print: () => void): void {
    const shown = this.#shown;
    this.hide();
    print();
    if (shown !== '') this.show(shown);
  }
}
