// The feature that shows files, folders and voice messages in a conversation. Attaching files is the composer's job.

import type { ActionResult, FileEntry, Id, Rockpool } from '@rockpool/client-core';
import {
  CircleX,
  CloudDownload,
  Copy,
  Download,
  Eraser,
  HardDrive,
  HardDriveDownload,
  type LucideIcon,
  Share2,
} from 'lucide-react';
import { useView } from '../../platform/services.ts';
import { inPool, ofFile } from '../../shell/dialogs.tsx';
import { atEnd, type Feature, type MessageAction, type PopupProps } from '../../shell/feature.ts';
import { ConfirmAtMessage } from '../../shell/message/action-menu.tsx';
import { filesOf, forEachPart } from '../../shell/message/albums.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { isPicture, isVoice } from '../../shell/pictures/preview-kind.ts';
import type { Message } from '../../shell/rights.ts';
import { useOlderFiles } from '../../shell/use-older-files.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';
import { filesBackupInWords } from '../backup/files.ts';
import { QuotedPicture } from './albums/quoted-picture.tsx';
import { canCopy, copyPicture } from './copy-picture.ts';
import { FileBody } from './file-body.tsx';
import { FileFacts } from './file-facts.tsx';
import { fileMenu, nextStep } from './next-step.ts';
import { ViewerDialog } from './preview/viewer-dialog.tsx';
import { SaveFiles, ShareFiles } from './save-files.tsx';
import { canShareFiles } from './share-files.ts';
import { SharedButton } from './shared/shared-button.tsx';
import { t } from './texts.ts';
import { Transfers } from './transfers.tsx';
import { PlayingPanel } from './voice/playing-panel.tsx';
import { VoiceButton } from './voice/voice-button.tsx';

const FolderDialog = dialogOnUse(
  async () => (await import('./folders/folder-dialog.tsx')).FolderDialog,
);

// These two screens are loaded on first use, because they need PhotoSwipe.
const SharedDialog = dialogOnUse(
  async () => (await import('./shared/shared-dialog.tsx')).SharedDialog,
);
const AlbumViewer = dialogOnUse(async () => (await import('./albums/viewer.tsx')).AlbumViewer);

type FileAct = (rockpool: Rockpool, poolId: Id, entryId: Id) => Promise<ActionResult>;

const deleteHere: FileAct = (rockpool, poolId, id) => rockpool.deleteFileHere(poolId, id);

export const files: Feature = {
  dialogs: {
    folder: ofFile((props) => props.entry.folder && <FolderDialog {...props} />),
    view: inPool(function View({ pool, id, onClose }) {
      const entry = pool.files.find((file) => file.id === id);
      useOlderFiles(pool, entry === undefined);
      if (entry === undefined) return null;
      if (isPicture(entry)) return <AlbumViewer key={id} {...{ pool, entry, onClose }} />;
      return <ViewerDialog key={id} poolId={pool.id} {...{ entry, onClose }} />;
    }),
    shared: inPool(SharedDialog),
  },
  panels: [PlayingPanel],
  railBanners: [atEnd(Transfers)],
  composerButtons: [VoiceButton],
  messageBodies: [{ takes: (entry) => filesOf(entry).length > 0, Body: FileBody }],
  quoteParts: [QuotedPicture],
  messageDetails: [(props) => filesOf(props.entry).length > 0 && <FileFacts {...props} />],
  messageActions: [
    {
      name: 'saveFile',
      Icon: Download,
      label: (entry) => t(filesOf(entry).length > 1 ? 'action.saveAll' : 'step.save'),
      // Only pictures and voice messages need this action, because a file's card has its own button for saving.
      isAllowed: (entry) =>
        filesOf(entry).length > 0 &&
        filesOf(entry).every((it) => (isPicture(it) || isVoice(it)) && nextStep(it) === 'save'),
      run: (_entry, { open }) => open(Save),
    },
    {
      name: 'copyPicture',
      Icon: Copy,
      label: () => t('action.copyPicture'),
      isAllowed: (entry) => filesOf(entry).length === 1 && filesOf(entry).every(canCopy),
      run: (entry, deps) => {
        for (const file of filesOf(entry)) void copyPicture(file, deps);
      },
    },
    {
      name: 'shareFile',
      Icon: Share2,
      label: () => t('action.share'),
      isAllowed: (entry) => canShareFiles(filesOf(entry)),
      run: (_entry, { open }) => open(Share),
    },
    fileAction('fetch', CloudDownload, (rockpool, poolId, id) => rockpool.fetchFile(poolId, id)),
    fileAction('keep', HardDriveDownload, (rockpool, poolId, id) =>
      rockpool.keepFile(poolId, id, true),
    ),
    fileAction('unkeep', HardDrive, (rockpool, poolId, id) => rockpool.keepFile(poolId, id, false)),
    fileAction('cancelDownload', CircleX, deleteHere),
    fileAction('deleteHere', Eraser, (rockpool, poolId, id) =>
      rockpool.deleteFileHere(poolId, id, { keepsLastCopy: true }),
    ),
  ],
  detailControls: [SharedButton],
};

type MenuName = keyof ReturnType<typeof fileMenu>;

/** In an album's menu, an action applies to all of the album's files that allow it. */
function filesFor(name: MenuName, entry: Message): readonly FileEntry[] {
  return filesOf(entry).filter((file) => fileMenu(file)[name]);
}

function fileAction(name: MenuName, Icon: LucideIcon, act: FileAct): MessageAction {
  return {
    name,
    Icon,
    label: () => t(`action.${name}`),
    isRare: name !== 'fetch' && name !== 'cancelDownload',
    isAllowed: (entry) => filesFor(name, entry).length > 0,
    run: (entry, { rockpool, poolId, succeeds, open }) => {
      const askIfLast = (result: ActionResult): ActionResult => {
        if (result.ok || result.error.code !== 'FILE_LAST_COPY') return result;
        open(DeleteLastCopy);
        return { ok: true, value: undefined };
      };
      const acting = forEachPart(filesFor(name, entry), (id) => act(rockpool, poolId, id));
      void succeeds(acting.then(askIfLast));
    },
  };
}

function Save({ entry, onClose }: PopupProps) {
  return <SaveFiles files={filesOf(entry)} poolId={useMessageContext().poolId} onClose={onClose} />;
}

function Share({ entry, onClose }: PopupProps) {
  const { poolId } = useMessageContext();
  return <ShareFiles files={filesOf(entry)} poolId={poolId} onClose={onClose} />;
}

function DeleteLastCopy(props: PopupProps) {
  const [{ ownPool, pools }, context] = [useView(), useMessageContext()];
  const pool = [ownPool, ...pools].find((it) => it?.id === context.poolId);
  const copies = filesFor('deleteHere', props.entry).map(({ id }) => ({ pool, entryId: id }));
  const remove = async (rockpool: Rockpool, poolId: Id) => {
    const removed = await forEachPart(filesFor('deleteHere', props.entry), (id) =>
      deleteHere(rockpool, poolId, id),
    );
    if (removed.ok) props.onClose();
    return removed;
  };
  return (
    <ConfirmAtMessage
      {...props}
      title={t('deleteHere.title')}
      effect={`${t('deleteHere.effect')} ${filesBackupInWords(copies)}`.trim()}
      confirm={t('action.deleteHere')}
      action={remove}
    />
  );
}
