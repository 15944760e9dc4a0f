// The name and picture of the person, in all pools or in one.

import { inSharedPool } from '../../shell/dialogs.tsx';
import type { Feature } from '../../shell/feature.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';

const ProfileDialog = dialogOnUse(async () => (await import('./profile-dialog.tsx')).ProfileDialog);
const AliasDialog = dialogOnUse(async () => (await import('./alias-dialog.tsx')).AliasDialog);

export const profiles: Feature = {
  dialogs: {
    profile: ProfileDialog,
    alias: inSharedPool(({ pool, onClose }) => {
      const member = pool.members.find(({ isMe }) => isMe);
      return member && <AliasDialog {...{ pool, member, onClose }} />;
    }),
  },
};
