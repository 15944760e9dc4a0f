// The user-facing texts about the person’s own devices.

import { textsOf } from '../../base/text/wording.ts';

export const say = textsOf({
  newerDraft: 'Another device had a newer draft. The one from here is in “My devices”.',
  copyRuns:
    'A copy of this device is running with the same keys, so only one of the two gets messages and files. Stop one of them for good. To use both, stop one, move its data directory away, and add it to your account anew. Do not sign one out: that signs out both.',
});
