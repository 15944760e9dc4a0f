// Defines the user-facing texts about signing in and joining.

import { textsOf } from '../../base/text/wording.ts';

export const say = textsOf({
  'firstAdminRefused.message':
    'An account was already created with this link, or the link is older than an hour.',
  'firstAdminRefused.remedy': 'If the account is yours, sign in. Otherwise ask for a new link.',
  inviteExpired: 'This invite link has expired.',
  askInviter: 'Ask “{name}” for a new link.',
  unusedPasskey:
    'The passkey “{name}” that you have just made belongs to no account yet. Another try replaces it; otherwise you can delete it.',
  'accountFull.message': 'Your account has had as many sign-ins as it can hold.',
  'accountFull.remedy':
    'Ask a member of your pools for an invite link, and make a new account with it.',
  browserForgets:
    'This browser seems to delete Rockpool’s data, so you keep signing in anew. Avoid private windows, and let it keep this site’s data, or install Rockpool as an app.',
  alreadyMember: 'You are a member of this pool already.',
});
