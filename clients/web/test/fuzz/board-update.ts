// The bytes of a board's record, which any member can sign.

import assert from 'node:assert/strict';
import type { FuzzTarget } from '@rockpool/protocol/fuzz';
import { BOARD_UPDATE_BYTES_MAX } from '@rockpool/protocol/limits';
import { BoardModel } from '../../src/features/board/model/board-model.ts';
import { boundsOf, touches } from '../../src/features/board/model/geometry.ts';
import { encodePatch } from '../../src/features/board/model/updates.ts';
import { pathOf } from '../../src/features/board/paint/outline.ts';

const ID = '0123456789ab';
const shape = (body: object) => ({
  [`b${ID}`]: body,
  [`x${ID}`]: [10, 20, 30.25, 40],
  [`s${ID}`]: [0, 1, 0],
  [`l${ID}`]: 1,
});

export const PATCHES: readonly object[] = [
  shape({ kind: 'pen', steps: [0, 0, 4, 8, -4, 12], pressures: [1, 30, 63] }),
  shape({ kind: 'arrow' }),
  shape({ kind: 'ellipse' }),
  shape({ kind: 'text', text: 'High\ntide' }),
  {
    ...shape({ kind: 'image', image: ID, pieces: 1 }),
    [`0${ID}`]: Uint8Array.of(1, 2),
    [`e${ID}`]: 0,
  },
];

export const updateOf = (patch: object) => encodePatch(new Map(Object.entries(patch)));

const VALID = updateOf(shape({ kind: 'line' }));

/** A valid update follows, which must count whatever came before it. */
export function applies(update: Uint8Array): boolean {
  const model = new BoardModel();
  model.apply([{ id: 'first', update, order: 1 }]);
  for (const it of model.sorted) {
    assert.ok(boundsOf(it).every(Number.isFinite));
    assert.doesNotMatch(pathOf(it), /NaN|Infinity/);
    touches(it, [15, 25], 4);
  }
  model.apply([{ id: 'second', update: VALID, order: 1000 }]);
  assert.deepEqual(model.get(`b${ID}`), { kind: 'line' });
  return !model.hasUnreadable;
}

export const target: FuzzTarget = {
  samples: PATCHES.map(updateOf),
  // The codes with which Yjs begins an array and an object.
  words: ['u\x01', 'v\x01\x01a', '__proto__'],
  bytesMax: BOARD_UPDATE_BYTES_MAX,
  shortRuns: 500,
  accepts: applies,
};
