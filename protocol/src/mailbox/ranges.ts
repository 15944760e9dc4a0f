// Represents sets of numbers as ranges. The mailbox lists a stream's positions in this form, and devices compute with
// the ranges.

/** A range includes `from` and excludes `to`. */
export type Range = readonly [from: number, to: number];

/** Returns the same numbers as ascending ranges that neither touch nor overlap. */
export function mergeRanges(ranges: Iterable<Range>): readonly Range[] {
  const merged: [number, number][] = [];
  for (const [from, to] of [...ranges].sort(([a], [b]) => a - b)) {
    const last = merged.at(-1);
    if (to <= from) continue;
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to);
    else merged.push([from, to]);
  }
  return merged;
}

/** Returns the parts of the first range that `ranges` do not cover, in ascending order. */
export function rangesWithout([from, to]: Range, ranges: Iterable<Range>): readonly Range[] {
  const rest: Range[] = [];
  let next = from;
  for (const [start, end] of mergeRanges(ranges)) {
    if (next < Math.min(start, to)) rest.push([next, Math.min(start, to)]);
    next = Math.max(next, end);
  }
  return next < to ? [...rest, [next, to]] : rest;
}
