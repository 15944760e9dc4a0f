// Well-formed updates of a board with any values in them.

import { type FuzzTarget, sampleOf, valueIn } from '@rockpool/protocol/fuzz';
import { BOARD_UPDATE_BYTES_MAX } from '@rockpool/protocol/limits';
import { applies, PATCHES, updateOf } from './board-update.ts';

export const target: FuzzTarget = {
  samples: PATCHES.map(sampleOf),
  isCbor: true,
  bytesMax: BOARD_UPDATE_BYTES_MAX,
  shortRuns: 300,
  accepts(input) {
    const update = updateIn(input);
    return update !== undefined && applies(update);
  },
};

/** Wraps the fuzzed value in a well-formed update of a board. Undefined if Yjs cannot encode that value. */
function updateIn(input: Uint8Array): Uint8Array | undefined {
  try {
    return updateOf(valueIn(input) as object);
  } catch {
    return undefined;
  }
}
