// Names and pictures.

import { array, bytesUpTo, map, oneOf, text } from '../../encoding/shape.ts';
import {
  ABILITIES_MAX,
  FULL_NAME_BYTES_MAX,
  PICTURE_BYTES_MAX,
  PROGRAM_WORD_BYTES_MAX,
} from '../../limits.ts';
import { id, v } from './kind.ts';

const word = text(PROGRAM_WORD_BYTES_MAX, 'required');

export const PROFILES_KINDS = {
  /** Another name of the person in this pool. An empty one removes it. */
  alias: { body: map({ v, name: text(FULL_NAME_BYTES_MAX) }), isState: true },
  /** The full name where `of`, a record of the same device, has a shortened one. */
  name: { body: map({ v, of: id, name: text(FULL_NAME_BYTES_MAX, 'required') }), isState: true },
  /** The name of the device that writes it. */
  device: { body: map({ v, name: text(FULL_NAME_BYTES_MAX, 'required') }), isState: true },
  /** What the device that writes it runs. Readers ignore the abilities that they do not know. */
  program: {
    body: map({ v, version: word, abilities: array(word, ABILITIES_MAX) }),
    isState: true,
  },
  /**
   * The picture of the person who writes it, as JPEG. An empty one removes it. With `of`, it is the person's picture in
   * this pool only, or the pool's.
   */
  picture: {
    body: map({ v, image: bytesUpTo(PICTURE_BYTES_MAX) }, { of: oneOf('alias', 'pool') }),
    isState: true,
  },
} as const;
