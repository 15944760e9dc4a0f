// The dialog that lists the proven faults of devices in a pool, and what an owner can do about each fault.

import type { PoolView } from '@rockpool/client-core';
import { useId, useRef } from 'react';
import english from '../../../messages/en/reports.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { reportInWords } from './report-words.ts';

const t = texts('reports', english);

export function ReportsDialog(props: { readonly pool: PoolView; readonly onClose: () => void }) {
  const { pool, onClose } = props;
  const { reports = [] } = pool;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const lead = useRef<HTMLParagraphElement>(null);
  const id = useId();
  const dismiss = async (reportId: string) => {
    if (!(await run(() => rockpool.dismissReport(pool.id, reportId))).ok) return;
    if (reports.length === 1) onClose();
    // The focused button has disappeared with its report, so the focus moves to the introduction.
    else lead.current?.focus();
  };
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <p ref={lead} tabIndex={-1} className="soft small">
        {t(reports.length === 0 ? 'none' : 'lead')}
      </p>
      {reports.map((report, at) => {
        const { fault, meaning, advice, step } = reportInWords(report, pool);
        const faultId = `${id}-${at}`;
        return (
          <div key={report.id} className="dialog-section">
            <p id={faultId}>
              <strong>{fault}</strong>
            </p>
            <p className="soft small">{meaning}</p>
            <p className="small">{advice}</p>
            <div className="dialog-actions">
              <Button busy={busy} aria-describedby={faultId} onClick={() => dismiss(report.id)}>
                {t('dismiss')}
              </Button>
              {step !== undefined && (
                <Button aria-describedby={faultId} onClick={() => openDialog(step.dialog)}>
                  {step.label}
                </Button>
              )}
            </div>
          </div>
        );
      })}
      {error !== undefined && <Failure error={error} />}
    </Dialog>
  );
}
