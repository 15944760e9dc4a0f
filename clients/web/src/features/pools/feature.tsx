// The feature for creating and joining a pool, and for changing its members, invites and settings.

import { useDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { inSharedPool, notBorrowed } from '../../shell/dialogs.tsx';
import { atEnd, type DialogProps, type Feature, type PoolProps } from '../../shell/feature.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';
import { CreatePoolDialog, JoinDialog, NoPools, PoolFromChatDialog } from './create-pool.tsx';
import { InviteDialog } from './invites/invite-dialog.tsx';
import { useMadeInvite } from './invites/use-made-invite.ts';
import { JoinInvitedPool } from './join-invited-pool.tsx';
import { IgnoredPeople } from './members/ignored-people.tsx';
import { LeaveDialog, StepDownDialog } from './members/leave-dialog.tsx';
import { MemberDialog } from './members/member-dialog.tsx';
import { MemberList, MembershipButtons } from './members/member-list.tsx';
import {
  useDeletedMemberBanner,
  useDuplicateNameBanner,
  useSecondOwnerBanner,
  useStaleLinkBanner,
  useTimeLimitBanner,
} from './pool-banners.tsx';
import { RenamePoolDialog } from './rename-pool-dialog.tsx';

const AnewDialog = dialogOnUse(
  async () => (await import('./anew-dialog.tsx')).PoolFromMembersDialog,
);
const PeopleHereDialog = dialogOnUse(
  async () => (await import('./people-here-dialog.tsx')).PeopleHereDialog,
);
const SettingsDialog = dialogOnUse(
  async () => (await import('./rules/settings-dialog.tsx')).SettingsDialog,
);
const SecondOwnerDialog = dialogOnUse(
  async () => (await import('./members/second-owner-dialog.tsx')).SecondOwnerDialog,
);

export const pools: Feature = {
  dialogs: {
    'new-pool': notBorrowed<DialogProps>(CreatePoolDialog),
    join: notBorrowed<DialogProps>(JoinDialog),
    here: notBorrowed<DialogProps>(PeopleHereDialog),
    settings: inSharedPool(SettingsDialog),
    rename: inSharedPool((props) => props.pool.role === 'owner' && <RenamePoolDialog {...props} />),
    'step-down': inSharedPool(
      (props) => props.pool.role === 'owner' && !props.pool.chat && <StepDownDialog {...props} />,
    ),
    leave: notBorrowed(inSharedPool(LeaveDialog)),
    anew: notBorrowed(inSharedPool((props) => !props.pool.chat && <AnewDialog {...props} />)),
    'second-owner': inSharedPool(
      (props) =>
        props.pool.role === 'owner' && !props.pool.chat && <SecondOwnerDialog {...props} />,
    ),
    member: inSharedPool((props) => <MemberDialog key={props.id} {...props} />),
  },
  pageParts: [
    ({ pool }) => pool && <InviteDialogHost key={pool.id} pool={pool} />,
    JoinInvitedPool,
  ],
  poolBanners: [
    useStaleLinkBanner,
    useDeletedMemberBanner,
    useSecondOwnerBanner,
    useDuplicateNameBanner,
    useTimeLimitBanner,
  ],
  withoutPools: [atEnd(NoPools)],
  detailControls: [MemberList],
  detailSections: [atEnd(Ignoring)],
  detailButtons: [atEnd(MembershipButtons)],
};

function Ignoring({ pool }: PoolProps) {
  return Object.keys(pool.ignored).length > 0 && <IgnoredPeople pool={pool} />;
}

/** Stays mounted, unlike the components in `dialogs`, so that it keeps the last link while the dialog is closed. */
function InviteDialogHost({ pool }: PoolProps) {
  const { ownPool } = useView();
  const { isOpen, close } = useDialog('invite', pool.role === 'owner' && pool.id !== ownPool?.id);
  const [made, setMade] = useMadeInvite(pool);
  if (pool.chat) return isOpen && <PoolFromChatDialog chat={pool} onClose={close} />;
  return isOpen && <InviteDialog pool={pool} made={made} onMade={setMade} onClose={close} />;
}
