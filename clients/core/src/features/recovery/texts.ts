// The user-facing texts about the paper key.

import { textsOf } from '../../base/text/wording.ts';

export const say = textsOf({
  paperKeyMistyped: 'This is no paper key: {detail}.',
});
