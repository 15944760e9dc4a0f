// Formats a result as a table: one line per figure, one column per contestant, then the ratios.
import type { BenchResult } from './result.ts';
import type { Spread } from './spread.ts';

/** Shows medians, with the minimum and maximum in brackets. */
export function tableOf(result: BenchResult): string {
  const { ratio: ratios = {}, ...contestants } = result.spread;
  const paired = Object.entries(result.paired).map(([key, it]) => [`ours/${key}`, it] as const);
  const { machine, rounds, seconds, commit } = result;
  return [
    rounds === 1
      ? `${result.name}: one round`
      : `${result.name}: ${rounds} rounds of ${seconds} s, median (smallest to largest)`,
    ...linesOf(contestants),
    ...Object.entries(ratios).map(([key, spread]) => `ratio ${key} ${cell(spread)}`),
    ...(paired.length === 0 ? [] : ['paired by round:', ...linesOf(Object.fromEntries(paired))]),
    `${machine.cpu}, ${machine.cores} cores, ${machine.system}, Node ${machine.node}, load before ${machine.loadBefore}`,
    commit === undefined
      ? 'no commit'
      : `commit ${commit.hash}${commit.changed ? ' with changes' : ''}`,
  ].join('\n');
}

function linesOf(columns: BenchResult['spread']): string[] {
  const keys = Object.keys(columns);
  const figures = new Set(Object.values(columns).flatMap((spreads) => Object.keys(spreads)));
  const rows = [
    ['', ...keys],
    ...[...figures].map((figure) => [figure, ...keys.map((key) => cell(columns[key]?.[figure]))]),
  ];
  const lines = rows.map((row) =>
    row.map((text, column) => text.padEnd(widthOf(rows, column))).join('  '),
  );
  return lines.map((line) => line.trimEnd());
}

function cell(spread: Spread | undefined): string {
  if (spread === undefined) return '-';
  const { median, min, max } = spread;
  return min === max ? `${median}` : `${median} (${min} to ${max})`;
}

function widthOf(rows: readonly (readonly string[])[], column: number): number {
  return Math.max(...rows.map((row) => row[column]?.length ?? 0));
}
