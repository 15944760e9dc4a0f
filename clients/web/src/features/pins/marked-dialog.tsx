// The dialog that lists a pool's pinned and important messages.

import type { PoolView } from '@rockpool/client-core';
import { useState } from 'react';
import english from '../../../messages/en/pins.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { MessageLink } from '../search/message-link.tsx';
import { isImportant, type Marked, marksOf } from './marks.ts';
import './marked.css';

const t = texts('pins', english);

const MESSAGES_PER_PAGE = 50;

export function MarkedDialog(props: { readonly pool: PoolView; readonly onClose: () => void }) {
  const { pool } = props;
  const { shown, unconfirmed, waitingForMe } = marksOf(pool);
  const [count, setCount] = useState(MESSAGES_PER_PAGE);
  const all = [...new Set([...unconfirmed, ...shown])];
  return (
    <Dialog title={t('title')} onClose={props.onClose}>
      {all.length === 0 ? (
        <p className="soft">{t('none')}</p>
      ) : (
        <ul className="marked-list">
          {all.slice(0, count).map((entry) => (
            <Item key={entry.id} pool={pool} entry={entry} waits={waitingForMe.includes(entry)} />
          ))}
        </ul>
      )}
      {all.length > count && (
        <Button onClick={() => setCount(count + MESSAGES_PER_PAGE)}>{t('more')}</Button>
      )}
    </Dialog>
  );
}

function Item(props: {
  readonly pool: PoolView;
  readonly entry: Marked;
  /** True if this person, as an owner, can still confirm that the message is important. */
  readonly waits: boolean;
}) {
  const { pool, entry } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const missing = pool.role === 'owner' ? (entry.importance?.missing ?? 0) : 0;
  const marks = [isImportant(entry) && t('mark.important'), entry.isPinned && t('mark.pinned')];
  const confirm = () => run(() => rockpool.markEntry(pool.id, entry.id, 'confirm', true));
  return (
    <li>
      <MessageLink pool={pool} entry={entry} note={marks.filter(Boolean).join(' · ')} />
      {missing > 0 && (
        <div className="marked-waiting">
          <p className="small">{t('missing', { count: missing })}</p>
          {props.waits && (
            <Button busy={busy} onClick={confirm}>
              {t('confirm')}
            </Button>
          )}
        </div>
      )}
      {error !== undefined && <Failure error={error} />}
    </li>
  );
}
