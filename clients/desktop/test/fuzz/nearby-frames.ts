// The bytes of a connection nearby, in two chunks.

import type { FuzzTarget } from '@rockpool/protocol/fuzz';
import { FrameReader } from '../../src/platform/frames.ts';
import { CONVERSATIONS, framesOf } from './nearby.ts';

export const target: FuzzTarget = {
  samples: CONVERSATIONS.map(framesOf),
  words: ['[', '{"a":', '\0\0\0\x01\x01', '\\u'],
  bytesMax: 256 * 1024,
  shortRuns: 300,
  accepts(input) {
    const reader = new FrameReader();
    const cut = input.length % 101;
    reader.push(input.subarray(0, cut));
    return reader.push(input.subarray(cut)) !== undefined;
  },
};
