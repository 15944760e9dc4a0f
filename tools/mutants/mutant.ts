// A condition about keys or authority that is taken out of the source, with the test file that must notice it.

/** `from` must be in the file exactly once. */
type Edit = readonly [mistake: string, from: string, to: string];

export interface Mutant {
  /** The name of its file, and its mistake. */
  readonly id: string;
  /** This and `test` are relative to the repository. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
  readonly test: string;
}

export const ROOT = new URL('../../', import.meta.url);

export function mutantsOf(file: string, test: string, edits: readonly Edit[]): readonly Mutant[] {
  const name = file.split('/').slice(-2).join('/');
  return edits.map(([mistake, from, to]) => ({ id: `${name}: ${mistake}`, file, from, to, test }));
}
