// [FOLD-15] Decides which files are deleted from a bin that is over its limit.

/**
 * Ranks a file in the bin. `last` is the only remaining version of a deleted file, `previous` is the version before the
 * current version, and `surplus` is any other version.
 */
export type RetentionRank = 'last' | 'previous' | 'surplus';

export interface Weighed {
  readonly worth: RetentionRank;
  readonly bytes: number;
  readonly version: number;
}

const RANKS: Readonly<Record<RetentionRank, number>> = { last: 0, previous: 1, surplus: 2 };

/**
 * Returns the files that exceed the limit. Among files of equal `RetentionRank` the small files stay, so that a large file that
 * is saved often displaces only its own versions.
 */
export function overflowOf<T extends Weighed>(files: readonly T[], limitBytes: number): T[] {
  let freeBytes = limitBytes;
  return files
    .toSorted((a, b) => {
      return (
        RANKS[a.worth] - RANKS[b.worth] || sizeClass(a) - sizeClass(b) || b.version - a.version
      );
    })
    .filter(({ bytes }) => {
      const fits = bytes <= freeBytes;
      if (fits) freeBytes -= bytes;
      return !fits;
    });
}

/** Groups similar sizes, so that among versions that differ only a little in size, the newer versions stay. */
function sizeClass({ bytes }: Weighed): number {
  return Math.ceil(Math.log2(bytes) / 2);
}
