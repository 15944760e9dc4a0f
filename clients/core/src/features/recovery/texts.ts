// The texts for people about the paper key.

import { textsOf } from '../../base/text/wording.ts';

export const TEXTS = {
  paperKeyMistyped: 'This is no paper key: {detail}.',
} as const;

export const say = textsOf(TEXTS);
