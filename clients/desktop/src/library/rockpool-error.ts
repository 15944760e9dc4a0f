// Defines the error with which the library's calls reject.

/** Represents an expected failure. docs/reference/errors.md lists the codes. */
export class RockpoolError extends Error {
  /** The code, such as `POOL_UNKNOWN`, stays the same in later versions, unlike the texts. */
  readonly code: string;
  /** Says what a person can do about the failure. */
  readonly remedy: string;

  constructor(failure: { code: string; message: string; remedy: string }) {
    super(failure.message);
    this.name = 'RockpoolError';
    this.code = failure.code;
    this.remedy = failure.remedy;
  }
}
