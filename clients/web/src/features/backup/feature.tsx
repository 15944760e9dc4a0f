// The feature that reports errors of a pool's backup, and shows in the pool's header when the backup is downloading.

import type { PoolView } from '@rockpool/client-core';
import { Archive } from 'lucide-react';
import { useView } from '../../platform/services.ts';
import type { PoolBanner } from '../../shell/banners/ranked-banners.ts';
import type { Feature } from '../../shell/feature.ts';
import { OperatorContact } from '../../ui/operator.tsx';
import { useSettled } from '../../ui/use-settled.ts';
import { RepairBackup } from './repair-backup.tsx';
import { needsOperator, t } from './texts.ts';

export const backup: Feature = {
  poolTraits: [(pool) => (pool.backup?.isFetching ? { awaits: 'fetching' } : undefined)],
  poolBanners: [useBackupBanner],
  poolSettings: [RepairBackup],
};

function useBackupBanner(pool: PoolView): PoolBanner | undefined {
  const { server } = useView();
  // Backup errors are hidden while the servers are offline, because the page reports that elsewhere.
  const state = server.status === 'online' ? pool.backup?.error : undefined;
  if (useSettled(state, undefined) !== state || state === undefined) return undefined;
  const content = (
    <div className="mailbox-bar" data-trouble>
      <Archive aria-hidden="true" />
      <p>
        {t(`state.${state}`)}
        {needsOperator(state) && <OperatorContact />}
      </p>
    </div>
  );
  return { topic: 'backup', content };
}
