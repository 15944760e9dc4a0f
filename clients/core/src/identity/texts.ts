// Defines the user-facing texts about the link with which the page was opened, and about chains.

import { textsOf } from '../base/text/wording.ts';

export const say = textsOf({
  'brokenLink.firstAdmin': 'This first-admin link is not complete.',
  'brokenLink.newDevice': "This new device's link is not complete. Scan the QR code once more.",
  'brokenLink.account': 'This link is not complete. Copy it once more.',
  'brokenLink.invite': 'This invite link is not complete. Ask for the link once more.',
  'brokenLink.newer':
    'A newer version of Rockpool has made this link. Update Rockpool, and open it again.',
  'alarm.forked':
    'This device received two different histories of this pool or of a member. Either this is an attack, or the servers were restored from an older state. Sending is paused. Before you go on, compare the list of members with another member, and ask whoever runs the servers.',
  'alarm.newer':
    'This pool has changes that this version of Rockpool cannot read. Update it to send here, and to see all members and messages.',
  'alarm.contradicted':
    'The device of a member received another history of this pool. Compare your list of members with theirs.',
  'alarm.serverBehind':
    'Another member knows of a newer change to this pool than the servers. This usually resolves itself.',
  'alarm.unverified':
    'The devices of a member could not be verified yet, so this device does not connect to them.',
});
