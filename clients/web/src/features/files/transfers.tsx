import type { PoolView } from '@rockpool/client-core';
import { loadedSoon } from '../../platform/loaded-on-use.ts';
import { isMoving } from '../../shell/composer/keep-open-note.tsx';
import { onUse } from '../../ui/on-use.tsx';
import { useLeaveGuard } from '../../ui/use-leave-guard.ts';
import { useWakeLock } from '../../ui/use-wake-lock.ts';

const TransfersCard = onUse(
  loadedSoon(async () => (await import('./transfers-card.tsx')).TransfersCard),
  () => null,
);

/** Sums up the active transfers of all pools in one card, and guards against closing the page meanwhile. */
export function Transfers({ pools }: { readonly pools: readonly PoolView[] }) {
  const files = pools.flatMap((pool) => pool.files);
  const active = files.filter(isMoving);
  // An unsent original needs this page to stay open, because the browser may not let a later page read it.
  const servesOriginal = files.some(({ transfer }) => transfer.isOriginal && transfer.isUnsent);
  useLeaveGuard(active.length > 0 || servesOriginal);
  useWakeLock(active.length > 0);
  return active.length > 0 && <TransfersCard active={active} />;
}
