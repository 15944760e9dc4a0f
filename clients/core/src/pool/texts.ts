// Defines the texts for users about an open pool.

import { textsOf } from '../base/text/wording.ts';

export const say = textsOf({
  ownPool: 'My devices',
  notStored: 'This device could not store new messages.',
  notRead: 'Older messages of {pool} could not be read. Reload to try again.',
  notReadUnnamed: 'Older messages of a pool could not be read. Reload to try again.',
  poolWorn:
    'This pool has nearly used up its room for changes of members and devices. Make a new pool, and invite the members there. What was written here stays readable.',
});
