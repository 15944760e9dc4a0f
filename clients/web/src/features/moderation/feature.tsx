// The feature for moderation. It covers messages that members report, reports about devices that provably misbehaved,
// and unconfirmed messages of removed members, which an owner must keep or discard.

import type { PoolView } from '@rockpool/client-core';
import { ShieldAlert } from 'lucide-react';
import english from '../../../messages/en/reports.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import { inPool } from '../../shell/dialogs.tsx';
import type { Feature } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { dialogOnUse } from '../../ui/on-use.tsx';
import { reportMessage } from './report-message.tsx';
import { UnconfirmedBar } from './unconfirmed-bar.tsx';
import './reports-bar.css';

const ReportsDialog = dialogOnUse(async () => (await import('./reports-dialog.tsx')).ReportsDialog);
const UnconfirmedDialog = dialogOnUse(
  async () => (await import('./unconfirmed-dialog.tsx')).UnconfirmedDialog,
);

const t = texts('reports', english);

export const moderation: Feature = {
  dialogs: { reports: inPool(ReportsDialog), unconfirmed: inPool(UnconfirmedDialog) },
  messageActions: [reportMessage],
  poolBars: [ReportsBar, ({ pool }) => pool.unconfirmed && <UnconfirmedBar pool={pool} />],
};

/** Tells an owner that there are reports. The banner has one line, however many reports there are. */
function ReportsBar({ pool }: { readonly pool: PoolView }) {
  const count = new Set(pool.reports?.map(({ deviceId }) => deviceId)).size;
  if (count === 0) return null;
  return (
    <Banner topic="reported">
      <div className="reports-bar">
        <ShieldAlert aria-hidden="true" />
        <p role="status">{t('bar', { count })}</p>
        <Button variant="quiet" onClick={() => openDialog('reports')}>
          {t('show')}
        </Button>
      </div>
    </Banner>
  );
}
