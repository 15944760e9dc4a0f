// Formats rows as a plain-text table for the terminal.

import { columnsOf, plainLine } from '../platform/plain-text.ts';

/** Each column is as wide as its longest cell. */
export function textTable(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [titles, ...rows.map((row) => row.map(plainLine))];
  const widths = titles.map((_, i) =>
    lines.reduce((widest, row) => Math.max(widest, columnsOf(row[i] ?? '')), 0),
  );
  const padded = (cell: string, i: number) => cell + ' '.repeat((widths[i] ?? 0) - columnsOf(cell));
  return lines.map((row) => row.map(padded).join('  ').trimEnd()).join('\n');
}
