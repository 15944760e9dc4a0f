// The backup of a pool: the owner's switch, which every member sees, and what is wrong with it.

import type { PoolView } from '@rockpool/client-core';
import { Archive } from 'lucide-react';
import { useView } from '../../platform/services.ts';
import type { PoolNote } from '../../shell/conversation/ranked-notes.ts';
import type { Feature } from '../../shell/feature.ts';
import { OperatorContact } from '../../ui/operator.tsx';
import { useSettled } from '../../ui/use-settled.ts';
import { BackupSection } from './backup-switch.tsx';
import { needsOperator, t } from './texts.ts';

export const backup: Feature = {
  poolTraits: [(pool) => (pool.backup?.isFetching ? { awaits: 'fetching' } : undefined)],
  poolNotes: [useBackupNote],
  detailControls: [({ pool }) => <BackupSection key={pool.id} pool={pool} />],
};

function useBackupNote(pool: PoolView): PoolNote | undefined {
  const { server } = useView();
  const { trouble, isFetching } = pool.backup ?? {};
  // The page says elsewhere that no server answers.
  const state = server.status === 'online' ? (trouble ?? (isFetching && 'fetching')) : undefined;
  if (useSettled(state, undefined) !== state || state === undefined) return undefined;
  const content = (
    <div className="mailbox-bar" data-trouble={trouble !== undefined}>
      <Archive aria-hidden="true" />
      <p>
        {t(`state.${state}`)}
        {needsOperator(state) && <OperatorContact />}
      </p>
    </div>
  );
  return { topic: 'backup', content };
}
