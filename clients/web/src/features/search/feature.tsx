// Finding messages by their words or their day.

import { Search } from 'lucide-react';
import english from '../../../messages/en/search-buttons.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import type { Feature } from '../../shell/feature.ts';
import { IconButton } from '../../ui/button.tsx';
import { dialogOnUse } from '../../ui/on-use.tsx';

const t = texts('search-buttons', english);

const SearchDialog = dialogOnUse(async () => (await import('./search-dialog.tsx')).SearchDialog);
const DateDialog = dialogOnUse(async () => (await import('./date-dialog.tsx')).DateDialog);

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
