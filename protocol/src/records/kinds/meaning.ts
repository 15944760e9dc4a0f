// Defines the properties by which code stores, delivers and validates each kind of record, so that the code needs no
// lists of kinds. A kind starts from the closest preset below, and overrides the properties that differ.

export interface KindProperties {
  /** The author waits for the record to arrive, so the record counts as unsent until the mailbox has it. */
  readonly isSent: boolean;
  /** [CLI-21] The author sees who has received the record, so a device that lacks the record's body reports that. */
  readonly hasReceipts: boolean;
  /**
   * [BOX-20] Says what happens to a record that the person who removed its author did not have.
   * - `ignored`: a log that has only such records beyond its end needs no ruling.
   * - `kept`: the record is kept without asking if it provably existed before the removal.
   * - `asked`: a person must decide to keep the record, because a ruling cannot be undone. All later records of its log
   * wait for that decision too.
   */
  readonly afterRemoval: 'ignored' | 'kept' | 'asked';
  /**
   * [REC-16] Says whether the record is counted when a person is asked to rule on a removed author's records: always,
   * only if the question would otherwise be empty, or never.
   */
  readonly counted: 'always' | 'alone' | 'never';
  /**
   * Says what a device does with the record while an earlier record of the same log is missing.
   * - `read`: the record takes effect, and is dropped if the log turns out to end before it.
   * - `stays`: the record takes effect, and stays as unconfirmed if the log ends before it, because the person may have
   * read it, or a device without it could delete or reveal more.
   * - `waits`: the record has no effect yet, because it changes which other records are valid, which only a complete
   * log can justify.
   */
  readonly beyondGap: 'read' | 'stays' | 'waits';
  /** The record's body cannot be retracted. */
  readonly isLasting?: true;
  /**
   * The record decides whether a whisper can be decrypted or is still valid, so a device keeps the record with the
   * whispers of a pool that it has left.
   */
  readonly isNeededForWhispers?: true;
  /** A newcomer gets the newest record of this kind before the logs. Kinds with a lower rank are sent first. */
  readonly standingRank?: number;
  /**
   * The tag under which the record index lists the record, unless the record is indexed as state. Changing the tag of
   * an existing kind needs a new version of the index.
   */
  readonly tag?: 'file' | 'open' | 'board' | 'poll';
}

/** This preset applies to kinds from a newer version, about which nothing is assumed. */
export const UNKNOWN = {
  isSent: false,
  hasReceipts: false,
  afterRemoval: 'asked',
  counted: 'never',
  beyondGap: 'read',
} as const;

/** This preset is for records that a program writes without any action by a person. */
export const BOOKKEEPING = { ...UNKNOWN, afterRemoval: 'ignored' } as const;

/**
 * This preset is for records that give a person's name or picture. Devices repeat such records automatically, so nobody
 * waits for their delivery.
 */
export const INTRODUCTION = { ...UNKNOWN, afterRemoval: 'kept' } as const;

/** This preset is for records that are written together with a message and add details to it. */
export const DETAIL = { ...UNKNOWN, afterRemoval: 'kept', beyondGap: 'stays' } as const;

export const MESSAGE = { ...DETAIL, isSent: true, hasReceipts: true, counted: 'always' } as const;

/** This preset is for records with which a person changes something that others have or rely on. */
export const CHANGE = { ...UNKNOWN, isSent: true, counted: 'alone' } as const;

/** This preset is for records with which a person edits or deletes a message. */
export const REVISION = { ...CHANGE, counted: 'always', beyondGap: 'stays' } as const;

/** This preset is for records with which a person responds to a message without taking anything away from anybody. */
export const RESPONSE = { ...CHANGE, afterRemoval: 'kept' } as const;

/** This preset is for records that decide which other records are valid. */
export const LOG_STRUCTURE = {
  ...UNKNOWN,
  beyondGap: 'waits',
  isLasting: true,
  isNeededForWhispers: true,
} as const;
