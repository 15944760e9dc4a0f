// The feature for file links, with which people without an account download a file.

import { Share2 } from 'lucide-react';
import english from '../../../messages/en/file-links.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { ofFile } from '../../shell/dialogs.tsx';
import type { Feature } from '../../shell/feature.ts';
import { isAlbum } from '../../shell/message/albums.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';

const LinkDialog = dialogOnUse(async () => (await import('./link-dialog.tsx')).LinkDialog);

const t = texts('file-links', english);

export const fileLinks: Feature = {
  dialogs: { 'file-link': ofFile(LinkDialog) },
  messageActions: [
    {
      name: 'fileLink',
      Icon: Share2,
      label: () => t('action.fileLink'),
      isRare: true,
      isAllowed: (entry) =>
        !isAlbum(entry) && entry.kind === 'file' && entry.transfer.state === 'complete',
      run: ({ id }, { openDialog }) => openDialog(`file-link/${id}`),
    },
  ],
};
