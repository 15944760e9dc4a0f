import type { Feature } from '../../shell/feature.ts';
import { LeaveWarning } from './leave-warning.tsx';
import { useMailboxNote } from './mailbox-bar.tsx';
import { ServerSection } from './server-choice.tsx';
import { mailboxTraits } from './traits.ts';

export const mailbox: Feature = {
  poolTraits: [mailboxTraits],
  poolNotes: [useMailboxNote],
  railNotes: [LeaveWarning],
  detailControls: [ServerSection],
  ownDetailSections: [ServerSection],
};
