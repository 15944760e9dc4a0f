// Draws a QR code in a terminal, two rows per line. It is always black on white, whatever the terminal's colours.

import { encode } from 'uqr';

/** These two colours of the 256-colour palette do not depend on the terminal's theme. */
const BLACK_ON_WHITE = '\x1b[38;5;16;48;5;231m';
const RESET = '\x1b[0m';
/** The standard requires a border of four modules, but two are enough for scanners. */
const BORDER = 2;

export interface TerminalQrCode {
  readonly lines: readonly string[];
  readonly columns: number;
}

export function qrCode(text: string): TerminalQrCode {
  const { data, size } = encode(text, { ecc: 'L', border: BORDER });
  const lines: string[] = [];
  for (let row = 0; row < size; row += 2) {
    let line = '';
    for (let column = 0; column < size; column++) {
      const upper = data[row]?.[column] === true;
      const lower = data[row + 1]?.[column] === true;
      line += upper ? (lower ? '█' : '▀') : lower ? '▄' : ' ';
    }
    lines.push(`${BLACK_ON_WHITE}${line}${RESET}`);
  }
  return { lines, columns: size };
}
