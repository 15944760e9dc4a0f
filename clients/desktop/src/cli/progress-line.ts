// Formats a file's progress as one line with its name, a bar, the bytes, the rate and the remaining time.

import { bytesInWords, secondsInWords } from '@rockpool/client-core/for-commands';
import { columnsOf, plainLine, truncate } from '../platform/plain-text.ts';

const NAME_COLUMNS_MAX = 32;
const NAME_COLUMNS_MIN = 6;
const BAR_COLUMNS_MAX = 24;
const BAR_COLUMNS_MIN = 6;
/**
 * The maximum width of the figures after the bar, including gaps. This width is always reserved, so that the bar's
 * length does not change.
 */
const FACTS_COLUMNS = 52;
const GAP = '  ';

export interface Progress {
  readonly name: string;
  readonly size: number;
  readonly bytes: number;
  readonly bytesPerSecond: number;
}

/**
 * Omits figures that do not fit into `columns`, starting from the right. `verb` says what is happening to the file,
 * such as 'saving'.
 */
export function progressLine(
  { name, size, bytes, bytesPerSecond }: Progress,
  columns: number,
  verb = '',
): string {
  const part = size === 0 ? 1 : Math.min(1, bytes / size);
  const percent = `${Math.floor(part * 100)} %`.padStart(5);
  const total = `${bytesInWords(bytes)} of ${bytesInWords(size)}`;
  const facts = [percent, total];
  if (bytesPerSecond > 0 && bytes < size) {
    facts.push(`${bytesInWords(bytesPerSecond)}/s`);
    facts.push(secondsInWords((size - bytes) / bytesPerSecond));
  }
  const start = verb === '' ? '' : `${verb} `;
  const fixedColumns = columnsOf(`${start}${GAP}${percent}${GAP}${total}`);
  const titleColumns = Math.min(
    NAME_COLUMNS_MAX,
    Math.floor(columns / 3),
    columns - 1 - fixedColumns,
  );
  const title = start + truncate(plainLine(name), Math.max(NAME_COLUMNS_MIN, titleColumns));
  const barColumns = Math.min(BAR_COLUMNS_MAX, columns - columnsOf(title) - FACTS_COLUMNS);
  let line = barColumns < BAR_COLUMNS_MIN ? title : `${title}${GAP}${bar(part, barColumns)}`;
  for (const fact of facts) {
    if (columnsOf(line + GAP + fact) >= columns) break;
    line += GAP + fact;
  }
  return truncate(line, columns - 1);
}

function bar(part: number, columns: number): string {
  const full = Math.floor(part * columns);
  return '█'.repeat(full) + '░'.repeat(columns - full);
}
