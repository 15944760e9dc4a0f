// Declares the record kinds for names, pictures and program versions.

import { array, bytesUpTo, map, oneOf, text } from '../../encoding/schema.ts';
import {
  ABILITIES_MAX,
  FULL_NAME_BYTES_MAX,
  PICTURE_BYTES_MAX,
  PROGRAM_WORD_BYTES_MAX,
} from '../../limits.ts';
import { id, v } from './kind.ts';
import { BOOKKEEPING, INTRODUCTION } from './meaning.ts';

const word = text(PROGRAM_WORD_BYTES_MAX, 'required');

export const PROFILES_KINDS = {
  /** Sets the person's name for this pool only. An empty name removes the alias. */
  alias: {
    ...INTRODUCTION,
    standingRank: 3,
    body: map({ v, name: text(FULL_NAME_BYTES_MAX) }),
    isState: true,
  },
  /** Gives the full name for the record `of`, in which the same device wrote a shortened name. */
  name: {
    ...INTRODUCTION,
    standingRank: 5,
    body: map({ v, of: id, name: text(FULL_NAME_BYTES_MAX, 'required') }),
    isState: true,
  },
  /** Gives the name of the device that writes the record. */
  device: {
    ...BOOKKEEPING,
    standingRank: 9,
    body: map({ v, name: text(FULL_NAME_BYTES_MAX, 'required') }),
    isState: true,
  },
  /**
   * Gives the version and abilities of the writing device's program. Readers ignore unknown abilities. With `anew`, the
   * device has begun a new log, and withdraws its earlier confirmations that it has copies of files and records.
   */
  program: {
    ...BOOKKEEPING,
    standingRank: 6,
    body: map({ v, version: word, abilities: array(word, ABILITIES_MAX) }, { anew: oneOf(1) }),
    isState: true,
  },
  /**
   * Sets the author's picture, as JPEG; an empty image removes the picture. With `of: 'alias'` the picture applies to
   * this pool only, and with `of: 'pool'` it is the pool's picture.
   */
  picture: {
    ...INTRODUCTION,
    // The record may set the pool's picture, which is an act of an owner, so it is not kept without asking.
    afterRemoval: 'asked',
    standingRank: 10,
    body: map({ v, image: bytesUpTo(PICTURE_BYTES_MAX) }, { of: oneOf('alias', 'pool') }),
    isState: true,
  },
} as const;
