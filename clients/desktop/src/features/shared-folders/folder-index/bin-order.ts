// [FOLD-15] Decides which files leave a bin that is too full.

/** `last`: all that is left of a deleted file. `previous`: the version before the present one. `surplus`: any other. */
export type Worth = 'last' | 'previous' | 'surplus';

export interface Weighed {
  readonly worth: Worth;
  readonly bytes: number;
  readonly version: number;
}

const RANKS: Readonly<Record<Worth, number>> = { last: 0, previous: 1, surplus: 2 };

/** Among files of equal worth the small ones stay, so that one large file that is saved often pushes out only itself. */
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

/** Of versions that differ only a little in size, the newer ones stay. */
function sizeClass({ bytes }: Weighed): number {
  return Math.ceil(Math.log2(bytes) / 2);
}
