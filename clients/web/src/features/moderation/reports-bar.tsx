import type { PoolView } from '@rockpool/client-core';
import { ShieldAlert } from 'lucide-react';
import { openDialog } from '../../platform/place/use-place.ts';
import { Button } from '../../ui/button.tsx';
import { t } from './texts.ts';
import './reports-bar.css';

/** Tells an owner that there are reports. It has one line, however many there are. */
export function ReportsBar({ pool }: { readonly pool: PoolView }) {
  const count = new Set(pool.reports?.map(({ deviceId }) => deviceId)).size;
  if (count === 0) return null;
  return (
    <div className="reports-bar">
      <ShieldAlert aria-hidden="true" />
      <p role="status">{t('bar', { count })}</p>
      <Button look="quiet" onClick={() => openDialog('reports')}>
        {t('show')}
      </Button>
    </div>
  );
}
