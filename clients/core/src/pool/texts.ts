// The texts for people about an open pool.

import { textsOf } from '../base/text/wording.ts';

export const say = textsOf({
  ownPool: 'My devices',
  notStored: 'This device could not store new messages.',
  notRead: 'Older messages of {pool} could not be read. Reload to try again.',
  notReadUnnamed: 'Older messages of a pool could not be read. Reload to try again.',
});
