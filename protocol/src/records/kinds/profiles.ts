// Names and pictures.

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
  /** Another name of the person in this pool. An empty one removes it. */
  alias: {
    ...INTRODUCTION,
    standingRank: 3,
    body: map({ v, name: text(FULL_NAME_BYTES_MAX) }),
    isState: true,
  },
  /** The full name where `of`, a record of the same device, has a shortened one. */
  name: {
    ...INTRODUCTION,
    standingRank: 5,
    body: map({ v, of: id, name: text(FULL_NAME_BYTES_MAX, 'required') }),
    isState: true,
  },
  /** The name of the device that writes it. */
  device: {
    ...BOOKKEEPING,
    standingRank: 9,
    body: map({ v, name: text(FULL_NAME_BYTES_MAX, 'required') }),
    isState: true,
  },
  /**
   * What the device that writes it runs. Readers ignore the abilities that they do not know. With `anew`, the device has begun a new
   * log, and withdraws the copies of files and records that it has confirmed before.
   */
  program: {
    ...BOOKKEEPING,
    standingRank: 6,
    body: map({ v, version: word, abilities: array(word, ABILITIES_MAX) }, { anew: oneOf(1) }),
    isState: true,
  },
  /**
   * The picture of the person who writes it, as JPEG. An empty one removes it. With `of`, it is the person's picture in
   * this pool only, or the pool's.
   */
  picture: {
    ...INTRODUCTION,
    // The pool's picture is an owner's act.
    afterRemoval: 'asked',
    standingRank: 10,
    body: map({ v, image: bytesUpTo(PICTURE_BYTES_MAX) }, { of: oneOf('alias', 'pool') }),
    isState: true,
  },
} as const;
