// Implements version vectors, which say whether one version of a path was made with knowledge of another version.

import { FOLDER_VECTOR_ENTRIES_MAX, type VersionVector } from '@rockpool/protocol/live';

export function counterOf(vector: VersionVector, writer: number): number {
  return vector.find(([it]) => it === writer)?.[1] ?? 0;
}

/** Returns whether `a` includes every change that `b` includes. */
export function covers(a: VersionVector, b: VersionVector): boolean {
  return b.every(([writer, counter]) => counterOf(a, writer) >= counter);
}

export function merged(vectors: readonly VersionVector[]): VersionVector {
  const counters = new Map<number, number>();
  for (const [writer, counter] of vectors.flat()) {
    counters.set(writer, Math.max(counter, counters.get(writer) ?? 0));
  }
  return [...counters].sort(([a], [b]) => a - b);
}

/**
 * Sets the writer's counter, and drops entries beyond the format's limit. A truncated vector supersedes fewer versions,
 * which at worst causes a conflict copy.
 */
export function withCounter(vector: VersionVector, writer: number, counter: number): VersionVector {
  const others = vector.filter(([it]) => it !== writer).slice(0, FOLDER_VECTOR_ENTRIES_MAX - 1);
  return merged([others, [[writer, Math.min(counter, Number.MAX_SAFE_INTEGER)]]]);
}

/** The sum is greater for a version than for any version that it replaces. */
export function sumOf(vector: VersionVector): number {
  return vector.reduce((sum, [, counter]) => sum + counter, 0);
}

/** Returns a vector that supersedes `base`, and that conflicts with `rival` but wins by its greater sum of counters. */
export function outranking(base: VersionVector, rival: VersionVector, writer: number) {
  const lead = Math.max(1, sumOf(rival) - sumOf(base) + 1);
  return withCounter(base, writer, counterOf(base, writer) + lead);
}
