// [BOX-4] Lists the reasons for which the mailbox refuses a request. Devices use only the HTTP status; the sentence is
// for people who send requests by hand.

/**
 * The body of a refused request is read and discarded up to this size. If the connection were closed instead, a browser
 * would not see the HTTP status.
 */
export const DISCARDED_BYTES_MAX = 16 * 1024 * 1024;

const REFUSALS = {
  malformed: [400, 'The request cannot be read.'],
  otherReader: [400, 'The items of one stream must name the same reader.'],
  ticket: [401, 'The ticket is missing, has expired, or is not from this cluster.'],
  forbidden: [403, 'Only an owner of the pool may do this.'],
  unknown: [404, 'The mailbox has no such request.'],
  off: [409, 'An owner has switched the mailbox off for this pool.'],
  tooLarge: [413, 'The request, or the file, is too large.'],
  atLimit: [422, 'The backup has as many files, streams or items as one pool can have.'],
  tooMany: [429, 'Too many requests. Wait a moment.'],
  failed: [500, 'The mailbox has failed. Its log says why.'],
  noKey: [503, 'The mailbox reaches no node, so it cannot check tickets.'],
  noActive: [503, 'The active mailbox does not answer, and no standby has taken over yet.'],
  noDisk: [503, 'The mailbox cannot use its disk.'],
  noStore: [503, 'The mailbox cannot use the store of its backups, or is still reading it.'],
  full: [507, 'The mailbox is full.'],
} as const;

export class Refusal extends Error {
  readonly status: number;
  readonly retryAfterMs: number | undefined;

  constructor(reason: keyof typeof REFUSALS, retryAfterMs?: number) {
    const [status, words] = REFUSALS[reason];
    super(words);
    this.status = status;
    this.retryAfterMs = retryAfterMs;
  }
}
