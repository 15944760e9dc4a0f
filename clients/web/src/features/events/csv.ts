// Formats a table as a CSV file for spreadsheets.

/** A spreadsheet treats a cell that begins with one of these characters, even a full-width one, as a formula. */
const FORMULA = /^[\s=+\-@＝＋－＠]/;

/** The format is that of RFC 4180. The byte order mark is added because Excel otherwise misreads names that are not ASCII. */
export function csvOf(rows: readonly (readonly (string | number)[])[]): string {
  const cell = (value: string | number) =>
    typeof value === 'number'
      ? value
      : `"${FORMULA.test(value) ? "'" : ''}${value.replaceAll('"', '""')}"`;
  return `\uFEFF${rows.map((row) => `${row.map(cell).join()}\r\n`).join('')}`;
}
