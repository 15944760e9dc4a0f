// The user-facing texts about pools.

import { textsOf } from '../../base/text/wording.ts';

export const say = textsOf({
  madeOwner: '{name} made you an owner of “{pool}”.',
  removed: '{name} removed you from “{pool}”.',
});
