// The texts for people about the paper key.

import { textsOf } from '../../base/text/wording.ts';

export const say = textsOf({
  paperKeyMistyped: 'This is no paper key: {detail}.',
});
