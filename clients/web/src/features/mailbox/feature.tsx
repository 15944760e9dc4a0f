// The feature that shows a pool's mailbox: its settings, its errors, and the warning about unsent messages.

import type { Feature } from '../../shell/feature.ts';
import { LeaveWarning } from './leave-warning.tsx';
import { useMailboxBanner } from './mailbox-bar.tsx';
import { ServerSection } from './server-choice.tsx';
import { mailboxTraits } from './traits.ts';

export const mailbox: Feature = {
  poolTraits: [mailboxTraits],
  poolBanners: [useMailboxBanner],
  railBanners: [LeaveWarning],
  detailControls: [ServerSection],
  ownDetailSections: [ServerSection],
};
