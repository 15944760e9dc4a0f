// The progress of a command that waits: one line that is redrawn in a terminal, and a line for each change elsewhere.

import type { Terminal } from '@rockpool/cli';

const CLEAR = '\r\x1b[K';

export function progressLine(terminal: Terminal) {
  let said = '';
  return {
    say(words: string): void {
      if (words === said) return;
      said = words;
      if (terminal.draw === undefined) terminal.error(words);
      else terminal.draw(`${CLEAR}${words}`);
    },
    clear(): void {
      if (said !== '') terminal.draw?.(CLEAR);
    },
  };
}
