// Shows the progress of a command that waits. In a terminal one line is redrawn; otherwise each change is printed as a
// new line.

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
