// The feature for the person's name and picture, in all pools or in one pool.

import { inSharedPool } from '../../shell/dialogs.tsx';
import type { Feature } from '../../shell/feature.ts';
import { AliasDialog } from './alias-dialog.tsx';
import { ProfileDialog } from './profile-dialog.tsx';

export const profiles: Feature = {
  dialogs: {
    profile: ProfileDialog,
    alias: inSharedPool(({ pool, onClose }) => {
      const member = pool.members.find(({ isMe }) => isMe);
      return member && <AliasDialog {...{ pool, member, onClose }} />;
    }),
  },
};
