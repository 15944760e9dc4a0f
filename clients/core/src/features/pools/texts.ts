// The texts for people about pools.

import { textsOf } from '../../base/text/wording.ts';

export const say = textsOf({
  removed: '{name} removed you from “{pool}”.',
});
