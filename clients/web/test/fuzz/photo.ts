import assert from 'node:assert/strict';
import type { FuzzTarget } from '@rockpool/protocol/fuzz';
import { eraseLocation } from '../../src/shell/location/erase-location.ts';
import { MOVIE, WITH_LOCATION } from '../photo-samples.ts';

/** No checksum is renewed, because the parsers check none. */
export const target: FuzzTarget = {
  samples: [...Object.values(WITH_LOCATION), MOVIE],
  words: ['<a>', '</a>', ' b="', '<!--', '/9j/', 'ftyp', 'moov', 'meta', '8BIM', 'Exif\0\0II*\0'],
  bytesMax: 64 * 1024,
  shortRuns: 400,
  async accepts(input) {
    const { erased, doubt } = await eraseLocation(new Blob([input]));
    const isPng = input[1] === 'P'.charCodeAt(0);
    if (erased !== undefined && !isPng) assert.equal(erased.size, input.length);
    return doubt === undefined;
  },
};
