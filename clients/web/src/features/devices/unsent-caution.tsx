import type { PoolView } from '@rockpool/client-core';
import { Caution } from '../../ui/caution.tsx';
import { t } from './texts.ts';

/** For steps after which this device delivers nothing more. */
export function UnsentCaution({ pools }: { readonly pools: readonly PoolView[] }) {
  const unsent = pools.reduce((sum, pool) => sum + unsentIn(pool), 0);
  return unsent > 0 && <Caution>{t('unsent', { count: unsent })}</Caution>;
}

function unsentIn({ entries }: PoolView): number {
  return entries.filter(
    ({ kind, mine, heldByOthers }) =>
      mine && heldByOthers === 0 && (kind === 'text' || kind === 'file'),
  ).length;
}
