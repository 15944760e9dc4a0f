/** A spreadsheet would run a cell that begins with one of these, also in its full-width form. */
const FORMULA = /^[\s=+\-@＝＋－＠]/;

/** RFC 4180. Without the byte order mark, Excel misreads names that are not ASCII. */
export function csvOf(rows: readonly (readonly (string | number)[])[]): string {
  const cell = (value: string | number) =>
    typeof value === 'number'
      ? value
      : `"${FORMULA.test(value) ? "'" : ''}${value.replaceAll('"', '""')}"`;
  return `\uFEFF${rows.map((row) => `${row.map(cell).join()}\r\n`).join('')}`;
}
