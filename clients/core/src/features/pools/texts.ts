// The texts for people about pools.

import { textsOf } from '../../base/text/wording.ts';

export const TEXTS = {
  removed: '{name} removed you from “{pool}”.',
} as const;

export const say = textsOf(TEXTS);
