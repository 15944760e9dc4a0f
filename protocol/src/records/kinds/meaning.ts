// What a kind of record means to the code that stores, delivers and judges records. That code keeps no lists of kinds. A kind
// takes the nearest of the meanings below, and names where it differs.

export interface Meaning {
  /** Its writer waits for it to arrive, so it counts as unsent until the mailbox has it. */
  readonly isSent: boolean;
  /** [CLI-21] Its writer sees who has received it, so a device that lacks its body says so. */
  readonly hasReceipts: boolean;
  /**
   * [BOX-20] What becomes of it if the remover of its writer lacked it.
   * - `ignored`: a log that has nothing else beyond its end needs no ruling.
   * - `kept`: it is kept without asking if it provably existed before the removal.
   * - `asked`: only a person keeps it, because a ruling cannot be undone. That also holds back all later records of its log.
   */
  readonly afterRemoval: 'ignored' | 'kept' | 'asked';
  /** [REC-16] Whether the question to that person counts it: always, only if it would otherwise be empty, or never. */
  readonly counted: 'always' | 'alone' | 'never';
  /**
   * What a device does with it while an earlier record of its log is missing.
   * - `read`: it takes effect, and is dropped if the log ends before it.
   * - `stays`: it then stays as unconfirmed, because the person may have read it, or a device without it could delete or reveal more.
   * - `waits`: it is not read, because it changes which other records count, which only a whole log can justify.
   */
  readonly beyondGap: 'read' | 'stays' | 'waits';
  /** Its body cannot be retracted. */
  readonly isLasting?: true;
  /** It decides whether a whisper opens or still counts, so it stays with the whispers of a pool that was left. */
  readonly isNeededForWhispers?: true;
  /** A newcomer gets the newest of its kind before the logs, the lowest rank first. */
  readonly standingRank?: number;
  /** How the index of records finds it, if not as state. Changing that of an existing kind needs a new version of the index. */
  readonly tag?: 'file' | 'open' | 'board' | 'poll';
}

/** Nothing is assumed about a kind of a newer version. */
export const UNKNOWN = {
  isSent: false,
  hasReceipts: false,
  afterRemoval: 'asked',
  counted: 'never',
  beyondGap: 'read',
} as const;

/** A program writes it by itself. */
export const BOOKKEEPING = { ...UNKNOWN, afterRemoval: 'ignored' } as const;

/** What a person is called. Devices repeat it by themselves, so nobody waits for it. */
export const INTRODUCTION = { ...UNKNOWN, afterRemoval: 'kept' } as const;

/** It is written together with a message, and says more about it. */
export const DETAIL = { ...UNKNOWN, afterRemoval: 'kept', beyondGap: 'stays' } as const;

export const MESSAGE = { ...DETAIL, isSent: true, hasReceipts: true, counted: 'always' } as const;

/** A person changes something that others have or rely on. */
export const CHANGE = { ...UNKNOWN, isSent: true, counted: 'alone' } as const;

/** A person changes or deletes a message. */
export const REVISION = { ...CHANGE, counted: 'always', beyondGap: 'stays' } as const;

/** A person responds to a message, and takes nothing from anybody. */
export const RESPONSE = { ...CHANGE, afterRemoval: 'kept' } as const;

/** It says which other records count. */
export const LOG_STRUCTURE = {
  ...UNKNOWN,
  beyondGap: 'waits',
  isLasting: true,
  isNeededForWhispers: true,
} as const;
