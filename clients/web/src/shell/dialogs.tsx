// Shows the dialog that the address names. It is outside the panes, so that it stays open when the screen is rotated and
// shows another number of them.

import type { Id, Me, PoolView } from '@rockpool/client-core';
import { DevicesDialog, type Step } from '../features/account/devices-dialog.tsx';
import { AdminDialog } from '../features/admin/admin-dialog.tsx';
import { BoardDialog } from '../features/board/board-dialog.tsx';
import { BroadcastDialog } from '../features/broadcasts/broadcast-dialog.tsx';
import { ConnectionDialog } from '../features/doctor/connection-dialog.tsx';
import { LinkDialog } from '../features/file-links/link-dialog.tsx';
import { FolderDialog } from '../features/files/folders/folder-dialog.tsx';
import { ViewerDialog } from '../features/files/preview/viewer-dialog.tsx';
import { HandOverDialog } from '../features/hand-over/hand-over-dialog.tsx';
import { HelpDialog } from '../features/help/help-dialog.tsx';
import { IntroductionDialog } from '../features/help/introduction.tsx';
import { InstallDialog } from '../features/install/install-dialog.tsx';
import { ShareDialog } from '../features/install/share-dialog.tsx';
import { ReportsDialog } from '../features/moderation/reports-dialog.tsx';
import { UnconfirmedDialog } from '../features/moderation/unconfirmed-dialog.tsx';
import { NotificationsDialog } from '../features/notifications/notifications-dialog.tsx';
import { MarkedDialog } from '../features/pins/marked-dialog.tsx';
import { CreatePoolDialog } from '../features/pools/create-pool-dialog.tsx';
import { LeaveDialog } from '../features/pools/members/leave-dialog.tsx';
import { MemberDialog } from '../features/pools/members/member-dialog.tsx';
import { RenamePoolDialog } from '../features/pools/rename-pool-dialog.tsx';
import { SettingsDialog } from '../features/pools/rules/settings-dialog.tsx';
import { AliasDialog } from '../features/profiles/alias-dialog.tsx';
import { ProfileDialog } from '../features/profiles/profile-dialog.tsx';
import { DateDialog } from '../features/search/date-dialog.tsx';
import { SearchDialog } from '../features/search/search-dialog.tsx';
import { StorageDialog } from '../features/storage/storage-dialog.tsx';
import { WindowDialog } from '../features/window/window-note.tsx';
import { isAgentWindow } from '../platform/adapters/agent-window.ts';
import { isAtPhoneAddress } from '../platform/address-kind.ts';
import { closeDialog, openPool, usePlace } from '../platform/place/use-place.ts';
import { SHARE_DIALOG } from '../platform/service-worker/build.ts';
import { useView } from '../platform/services.ts';
import type { Draft } from './composer/draft.ts';
import type { Outbox } from './composer/outbox.ts';

const OF_ANY_POOL = {
  board: BoardDialog,
  marked: MarkedDialog,
  reports: ReportsDialog,
  unconfirmed: UnconfirmedDialog,
};

/** A window is installed already, and says what that means. */
const AboutInstalling = isAgentWindow ? WindowDialog : InstallDialog;

export function Dialogs(props: {
  readonly pool: PoolView | undefined;
  readonly pools: readonly PoolView[];
  readonly draftOf: (poolId: Id) => Draft;
  readonly outbox: Outbox;
}) {
  const { me, server, ownPool } = useView();
  const { dialog = '', poolId = props.pool?.id } = usePlace();
  const [name, id] = dialog.split('/');
  const onClose = () => closeDialog(dialog);
  // Anybody can type an address, so each dialog has the conditions of the button that opens it.
  const isFullDevice = me?.temporaryUntilMs === undefined;
  const pool = props.pool !== ownPool && props.pool?.id === poolId ? props.pool : undefined;
  switch (name) {
    case 'new-pool':
      return isFullDevice && <CreatePoolDialog onClose={onClose} onOpen={openPool} />;
    case 'nearby':
      return ownPool && <HandOverDialog ownPoolId={ownPool.id} onClose={onClose} />;
    case 'profile':
      return <ProfileDialog onClose={onClose} />;
    case 'devices':
      return <DevicesDialog key={dialog} first={removalOf(id, me)} onClose={onClose} />;
    case 'add-device':
      return isFullDevice && <DevicesDialog key={dialog} first="adding" onClose={onClose} />;
    case 'archive':
      return isFullDevice && <DevicesDialog key={dialog} first="archive" onClose={onClose} />;
    case 'connection':
      return <ConnectionDialog onClose={onClose} />;
    case 'admin':
      return server.isAdmin && <AdminDialog onClose={onClose} />;
    case 'storage':
      return <StorageDialog pools={props.pools} onClose={onClose} />;
    case 'folder':
    case 'view':
    case 'file-link':
      return (
        props.pool && (
          <FileDialog key={dialog} name={name} pool={props.pool} entryId={id} onClose={onClose} />
        )
      );
    case 'help':
      return <HelpDialog onClose={onClose} />;
    case 'introduction':
      return <IntroductionDialog onClose={onClose} />;
    case 'notifications':
      return isFullDevice && <NotificationsDialog onClose={onClose} />;
    case 'install':
      return isFullDevice && <AboutInstalling onClose={onClose} />;
    case SHARE_DIALOG:
      return <ShareDialog pools={props.pools} draftOf={props.draftOf} onClose={onClose} />;
    case 'search': {
      const searched = id === 'all' ? undefined : props.pool?.id;
      return (
        <SearchDialog key={searched} pools={props.pools} poolId={searched} onClose={onClose} />
      );
    }
    case 'date': {
      const named = props.pools.find((it) => it.id === id);
      return named && <DateDialog pool={named} onClose={onClose} />;
    }
    case 'board':
    case 'marked':
    case 'reports':
    case 'unconfirmed':
      return props.pool && <PoolDialog name={name} pool={props.pool} onClose={onClose} />;
    case 'broadcast':
      return props.pool && <BroadcastDialog {...props} pool={props.pool} onClose={onClose} />;
    default:
      return pool && <MembershipDialog {...{ name, id, pool, isFullDevice, onClose }} />;
  }
}

/** The dialogs that "My devices" does not have. */
function MembershipDialog(props: {
  readonly name: string | undefined;
  readonly id: string | undefined;
  readonly pool: PoolView;
  readonly isFullDevice: boolean;
  readonly onClose: () => void;
}) {
  const { id, pool, isFullDevice, onClose } = props;
  switch (props.name) {
    case 'settings':
      return <SettingsDialog key={pool.id} pool={pool} onClose={onClose} />;
    case 'alias': {
      const member = pool.members.find(({ isMe }) => isMe);
      return member && <AliasDialog key={pool.id} {...{ pool, member, onClose }} />;
    }
    case 'rename':
      return <RenamePoolDialog key={pool.id} pool={pool} onClose={onClose} />;
    case 'leave':
      return isFullDevice && <LeaveDialog key={pool.id} pool={pool} onClose={onClose} />;
    case 'member': {
      const member = pool.members.find(({ userId, isMe }) => userId === id && !isMe);
      return member && <MemberDialog pool={pool} member={member} onClose={onClose} />;
    }
    default:
      return null;
  }
}

/** The step that removes the device which the address names, or else the list. */
function removalOf(deviceId: Id | undefined, me: Me | undefined): Step {
  const device = me?.devices.find((it) => it.deviceId === deviceId);
  if (device?.isThis) return 'signingOut';
  return device === undefined || isAtPhoneAddress() ? 'list' : { removing: device };
}

function PoolDialog(props: {
  readonly name: keyof typeof OF_ANY_POOL;
  readonly pool: PoolView;
  readonly onClose: () => void;
}) {
  const Shown = OF_ANY_POOL[props.name];
  return <Shown key={props.pool.id} pool={props.pool} onClose={props.onClose} />;
}

function FileDialog(props: {
  readonly name: 'folder' | 'file-link' | 'view';
  readonly pool: PoolView;
  readonly entryId: Id | undefined;
  readonly onClose: () => void;
}) {
  const entry = props.pool.files.find(({ id }) => id === props.entryId);
  if (entry === undefined) return null;
  const shown = { poolId: props.pool.id, entry, onClose: props.onClose };
  if (props.name === 'file-link') return <LinkDialog {...shown} />;
  if (props.name === 'view') return <ViewerDialog {...shown} />;
  return entry.folder && <FolderDialog {...shown} />;
}
