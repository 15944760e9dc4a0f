// Represents sets of positions in one log as runs (ranges). Messages mostly follow each other, so even a large set
// consists of a few runs.

/** A run includes `from` and excludes `to`. */
export type Run = readonly [from: number, to: number];

/** The runs are in ascending order, with a gap between any two runs. */
export type Runs = readonly Run[];

export function has(runs: Runs, seq: number): boolean {
  return runs.some(([from, to]) => from <= seq && seq < to);
}

export function sizeOf(runs: Runs): number {
  return runs.reduce((sum, [from, to]) => sum + to - from, 0);
}

export function withRun(runs: Runs, [from, to]: Run): Runs {
  if (from >= to) return runs;
  const touched = runs.filter((run) => run[0] <= to && from <= run[1]);
  return [
    ...runs.filter((run) => run[1] < from),
    [Math.min(from, touched[0]?.[0] ?? from), Math.max(to, touched.at(-1)?.[1] ?? to)],
    ...runs.filter((run) => to < run[0]),
  ];
}

/** Removes the positions of a run. Returns the same array if it contains none of those positions. */
export function withoutRun(runs: Runs, [from, to]: Run): Runs {
  if (from >= to || !runs.some((run) => run[0] < to && from < run[1])) return runs;
  return runs
    .flatMap(
      (run): Runs => [
        [run[0], Math.min(run[1], from)],
        [Math.max(run[0], to), run[1]],
      ],
    )
    .filter((run) => run[0] < run[1]);
}

/** Returns the positions that are in both sets. */
export function intersection(runs: Runs, others: Runs): Runs {
  return others.reduce(withoutRun, runs).reduce(withoutRun, runs);
}
