// Formats the terminal lines that a person uses to continue on another device: a link, its QR code, or a code to type.

import { qrCode } from '@rockpool/cli';

const INDENT = '    ';
/** The rows needed besides the QR code: the text, the boxed pairing code and the terminal's last line. */
const OTHER_ROWS = 10;

export interface Window {
  readonly columns: number;
  readonly rows: number;
}

/**
 * Shows a link instead of the QR code if there is no terminal window, as in a log, or if the QR code does not fit into
 * the window.
 */
export function codeLines(
  { code, link }: { readonly code: string; readonly link: string },
  window: Window | undefined,
): readonly string[] {
  const qr = qrCode(link);
  const columns = qr.columns + INDENT.length + 1;
  const rows = qr.lines.length + OTHER_ROWS;
  const fits = window !== undefined && columns <= window.columns && rows <= window.rows;
  const hint = window === undefined ? '' : ` (a window of ${columns} by ${rows} shows a QR code)`;
  return [
    fits ? 'Scan this code with the other device:' : `Open this link on the other device${hint}:`,
    '',
    ...(fits ? qr.lines : [link]).map((line) => INDENT + line),
    '',
    'Or type this code on the other device:',
    '',
    ...boxed(code).map((line) => INDENT + line),
    '',
  ];
}

/** Formats a link to the web client, for a change that can only be made there. */
export function linkLines(link: string, window: Window | undefined): readonly string[] {
  const qr = qrCode(link);
  const fits =
    window !== undefined &&
    qr.columns + INDENT.length < window.columns &&
    qr.lines.length + OTHER_ROWS <= window.rows;
  return [
    `Open this link in a browser${fits ? ', or scan the code with a phone' : ''}:`,
    '',
    INDENT + link,
    '',
    ...(fits ? [...qr.lines.map((line) => INDENT + line), ''] : []),
  ];
}

function boxed(code: string): readonly string[] {
  const text = `   ${spaced(code)}   `;
  const edge = '─'.repeat(text.length);
  return [`┌${edge}┐`, `│${text}│`, `└${edge}┘`];
}

/** Puts spaces between the characters, which makes them easier to copy. */
export function spaced(text: string): string {
  return [...text].join(' ');
}
