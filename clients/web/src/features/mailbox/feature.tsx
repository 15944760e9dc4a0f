// Delivery without being online together: the owner's switch, and what members see of the mailbox.

import { useView } from '../../platform/services.ts';
import type { Feature, PoolProps } from '../../shell/feature.ts';
import { LeaveWarning } from './leave-warning.tsx';
import { useMailboxNote } from './mailbox-bar.tsx';
import { MailboxSection } from './mailbox-switch.tsx';
import { mailboxTraits } from './traits.ts';

export const mailbox: Feature = {
  poolTraits: [mailboxTraits],
  poolNotes: [useMailboxNote],
  railNotes: [LeaveWarning],
  detailControls: [MailboxDetails],
  ownDetailSections: [MailboxDetails],
};

function MailboxDetails({ pool }: PoolProps) {
  const { me } = useView();
  return (pool.mailbox?.isOn || me?.mailbox !== undefined) && <MailboxSection pool={pool} />;
}
