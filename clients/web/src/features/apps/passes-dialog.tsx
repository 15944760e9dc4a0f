// The dialog that lists and revokes the passes (access tokens) that this device has given to other apps.

import type { AppPassView } from '@rockpool/client-core';
import { useId, useRef, useState } from 'react';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { useAction } from '../../ui/use-action.ts';
import { dateInWords } from '../../ui/words.ts';
import { t } from './texts.ts';
import './apps.css';

export function PassesDialog({ onClose }: { readonly onClose: () => void }) {
  const passes = useView().me?.appPasses ?? [];
  const status = useRef<HTMLParagraphElement>(null);
  const [hasEnded, setEnded] = useState(false);
  const onEnded = () => {
    setEnded(true);
    // The focused button has disappeared with its row, so the focus moves to the status line.
    status.current?.focus();
  };
  return (
    <Dialog title={t('passes')} onClose={onClose}>
      <p ref={status} role="status" tabIndex={-1}>
        {hasEnded && `${t('ended')} `}
        {t(passes.length === 0 ? 'none' : 'about')}
      </p>
      {passes.length > 0 && (
        <ul className="app-passes">
          {passes.map((pass) => (
            <Pass key={pass.id} pass={pass} onEnded={onEnded} />
          ))}
        </ul>
      )}
    </Dialog>
  );
}

function Pass({ pass, onEnded }: { readonly pass: AppPassView; readonly onEnded: () => void }) {
  const { rockpool } = useServices();
  const pool = useView().pools.find(({ id }) => id === pass.poolId);
  const { busy, error, run } = useAction();
  const id = useId();
  const end = async () => {
    if ((await run(() => rockpool.endAppPass(pass.id))).ok) onEnded();
  };
  const facts = {
    pool: pool ? poolName(pool) : '',
    date: dateInWords(pass.expiryMs, 'shortDayAndTime'),
  };
  return (
    <li>
      <div id={id}>
        <strong>
          <bdi>{pass.origin ?? t('program')}</bdi>
        </strong>
        <p className="soft small">{t('until', facts)}</p>
        {pass.isEnding && error === undefined && <p className="small">{t('ending')}</p>}
        {error !== undefined && <Failure error={error} />}
      </div>
      <Button variant="danger" busy={busy} aria-describedby={id} onClick={end}>
        {t('end')}
      </Button>
    </li>
  );
}
