// The feature that gives the servers' administrators their page.

import { Server } from 'lucide-react';
import english from '../../../messages/en/admin-dialog.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useView } from '../../platform/services.ts';
import type { DialogProps, Feature } from '../../shell/feature.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { contentOnUse } from '../../ui/on-use.tsx';

const t = texts('admin-dialog', english);

const AdminPage = contentOnUse(async () => (await import('./admin-page.tsx')).AdminPage);

export const admin: Feature = {
  dialogs: { admin: AdminDialog },
  settings: [
    {
      dialog: 'admin',
      Icon: Server,
      label: () => t('tool'),
      hint: () => t('toolHint'),
      isOffered: ({ server }) => server.isAdmin === true,
    },
  ],
};

function AdminDialog({ onClose }: DialogProps) {
  return (
    useView().server.isAdmin && (
      <Dialog title={t('title')} onClose={onClose}>
        <AdminPage />
      </Dialog>
    )
  );
}
