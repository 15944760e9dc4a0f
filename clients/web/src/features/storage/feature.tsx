// The feature that shows and limits the space that files use on this device.

import { HardDrive } from 'lucide-react';
import english from '../../../messages/en/storage.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import type { Feature } from '../../shell/feature.ts';
import { dialogOnUse } from '../../ui/on-use.tsx';
import { StorageFullBanner } from './last-copies.tsx';
import { PoolLimit } from './pool-limit.tsx';

const StorageDialog = dialogOnUse(async () => (await import('./storage-dialog.tsx')).StorageDialog);

const t = texts('storage', english);

export const storage: Feature = {
  dialogs: { storage: StorageDialog },
  railBanners: [StorageFullBanner],
  settings: [
    { dialog: 'storage', Icon: HardDrive, label: () => t('tool'), hint: () => t('toolHint') },
  ],
  poolSettings: [({ pool }) => <PoolLimit key={pool.id} poolId={pool.id} />],
};
