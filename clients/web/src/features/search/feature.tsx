// The feature that finds messages by their words or their date.

import { Search } from 'lucide-react';
import { openDialog } from '../../platform/place/use-place.ts';
import type { Feature } from '../../shell/feature.ts';
import { IconButton } from '../../ui/button.tsx';
import { DateDialog } from './date-dialog.tsx';
import { SearchDialog } from './search-dialog.tsx';
import { t } from './texts.ts';

export const search: Feature = {
  dialogs: {
    search: ({ pool, pools, id, onClose }) => {
      const poolId = id === 'all' ? undefined : pool?.id;
      return <SearchDialog key={poolId} {...{ pools, poolId, onClose }} />;
    },
    date: ({ pools, id, onClose }) => {
      const pool = pools.find((it) => it.id === id);
      return pool && <DateDialog pool={pool} onClose={onClose} />;
    },
  },
  poolButtons: [
    () => <IconButton label={t('inPool')} icon={<Search />} onClick={() => openDialog('search')} />,
  ],
};
