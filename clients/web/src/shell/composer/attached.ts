// Adds, removes and groups the attachments of a draft.

import { ALBUM_FILES_MAX } from '@rockpool/protocol/conversation';
import { fileKey } from '../../platform/adapters/file-source.ts';
import { described, isPicture } from '../pictures/preview-kind.ts';
import { ChosenFolder, looseFolder } from './chosen-folder.ts';
import type { Attachment } from './offer-attachment.ts';
import type { Transferred } from './transferred-files.ts';

/**
 * If more files than this are added at once, they are grouped into one folder, unless the person chooses to send each
 * file as its own message.
 */
const LOOSE_FILES_MAX = 30;

export function withAdded(attached: Transferred, added: Transferred): Transferred {
  const isAlbum = added.files.map(described).every(isPicture);
  const isMany = added.files.length > (isAlbum ? ALBUM_FILES_MAX : LOOSE_FILES_MAX);
  const { files, folders } = isMany ? grouped(added) : added;
  return {
    files: withoutRepeats([...attached.files, ...files]),
    folders: [...attached.folders, ...folders],
  };
}

export function without({ files, folders }: Transferred, attachment: Attachment): Transferred {
  if (attachment instanceof ChosenFolder) attachment.cancel();
  const stays = (other: Attachment) => other !== attachment;
  return { files: files.filter(stays), folders: folders.filter(stays) };
}

export function grouped({ files, folders }: Transferred): Transferred {
  return { files: [], folders: [...folders, looseFolder(files)] };
}

export function ungrouped(attached: Transferred, folder: ChosenFolder): Transferred {
  const { files, folders } = without(attached, folder);
  return { files: withoutRepeats([...files, ...(folder.loose ?? [])]), folders };
}

function withoutRepeats(files: readonly File[]): readonly File[] {
  return [...new Map(files.map((file) => [fileKey(file), file])).values()];
}
