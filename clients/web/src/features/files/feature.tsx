// Files, folders and voice messages in a conversation. Attaching them is part of the composer.

import type { FileEntry, Id, Rockpool } from '@rockpool/client-core';
import {
  CircleX,
  CloudDownload,
  Eraser,
  HardDrive,
  HardDriveDownload,
  type LucideIcon,
} from 'lucide-react';
import { ofFile } from '../../shell/dialogs.tsx';
import {
  type ActionHost,
  atEnd,
  type Feature,
  type MessageAction,
  type MessageBodyProps,
  type PopupProps,
} from '../../shell/feature.ts';
import { ConfirmAtMessage } from '../../shell/message/action-menu.tsx';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';
import { FileCard } from './file-card.tsx';
import { FileList } from './file-list.tsx';
import { fileMenu } from './next-step.ts';
import { t } from './texts.ts';
import { Transfers } from './transfers.tsx';
import { PlayingPanel } from './voice/audio-player.tsx';
import { VoiceInComposer } from './voice/voice-button.tsx';

const FolderDialog = dialogOnUse(
  async () => (await import('./folders/folder-dialog.tsx')).FolderDialog,
);
const ViewerDialog = dialogOnUse(
  async () => (await import('./preview/viewer-dialog.tsx')).ViewerDialog,
);

export const files: Feature = {
  dialogs: {
    folder: ofFile((props) => props.entry.folder && <FolderDialog {...props} />),
    view: ofFile(ViewerDialog),
  },
  panels: [PlayingPanel],
  railNotes: [atEnd(Transfers)],
  composerButtons: [VoiceInComposer],
  messageBodies: [{ takes: ({ kind }) => kind === 'file', Body: FileBody }],
  messageActions: [
    fileAction('fetch', CloudDownload, ({ id }, { rockpool, poolId, succeeds }) =>
      succeeds(rockpool.fetchFile(poolId, id)),
    ),
    fileAction('keep', HardDriveDownload, ({ id }, { rockpool, poolId, succeeds }) =>
      succeeds(rockpool.keepFile(poolId, id, true)),
    ),
    fileAction('unkeep', HardDrive, ({ id }, { rockpool, poolId, succeeds }) =>
      succeeds(rockpool.keepFile(poolId, id, false)),
    ),
    fileAction('cancelDownload', CircleX, deleteHere),
    fileAction('deleteHere', Eraser, (entry, host) =>
      entry.transfer.completeOn <= 1 ? host.open(DeleteOnlyCopy) : deleteHere(entry, host),
    ),
  ],
  detailSections: [FileList],
};

function FileBody({ entry, mark }: MessageBodyProps) {
  const { poolId, hasMailbox } = useMessageContext();
  return (
    entry.kind === 'file' && (
      <>
        <FileCard {...{ entry, poolId, hasMailbox }} />
        {mark}
      </>
    )
  );
}

function fileAction(
  name: keyof ReturnType<typeof fileMenu>,
  Icon: LucideIcon,
  run: (entry: FileEntry, host: ActionHost) => void,
): MessageAction {
  return {
    name,
    Icon,
    label: () => t(`action.${name}`),
    isAllowed: (entry) => entry.kind === 'file' && fileMenu(entry)[name],
    run: (entry, host) => entry.kind === 'file' && run(entry, host),
  };
}

function deleteHere({ id }: FileEntry, { rockpool, poolId, succeeds }: ActionHost): void {
  void succeeds(rockpool.deleteFileHere(poolId, id));
}

function DeleteOnlyCopy(props: PopupProps) {
  const remove = async (rockpool: Rockpool, poolId: Id) => {
    const removed = await rockpool.deleteFileHere(poolId, props.entry.id);
    if (removed.ok) props.onClose();
    return removed;
  };
  return (
    <ConfirmAtMessage
      {...props}
      title={t('deleteHere.title')}
      effect={t('deleteHere.effect')}
      confirm={t('action.deleteHere')}
      action={remove}
    />
  );
}
