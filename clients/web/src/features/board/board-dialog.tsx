// The ways to a pool's whiteboard. The board itself is loaded only for those who open it.

import type { PoolView } from '@rockpool/client-core';
import { PenLine } from 'lucide-react';
import { useEffect, useState } from 'react';
import { openDialog } from '../../platform/place/use-place.ts';
import { LiveBar, LiveBriefs } from '../../shell/live/live-frames.tsx';
import type { LiveChoice } from '../../shell/live/live-menu.tsx';
import { nameOf } from '../../shell/live/names.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { ownError } from '../../ui/own-error.ts';
import { t } from './dialog-texts.ts';

const NOT_LOADED = ownError(t, 'notLoaded');

export function boardChoice(): LiveChoice {
  return { text: t('title'), icon: <PenLine />, choose: () => openDialog('board') };
}

export function BoardBar({ pool }: { readonly pool: PoolView }) {
  const others = pool.members.filter(
    ({ userId, isMe }) => !isMe && pool.boardUserIds?.includes(userId),
  );
  if (others[0] === undefined) return null;
  const text = t('viewing', {
    name: nameOf(pool, others[0].userId),
    more: others.length - 1,
  });
  return (
    <LiveBar icon={<PenLine />} text={text}>
      <Button look="quiet" onClick={() => openDialog('board')}>
        {t('open')}
      </Button>
    </LiveBar>
  );
}

export function BoardDialog(props: { readonly pool: PoolView; readonly onClose: () => void }) {
  const [Board, setBoard] = useState<typeof import('./board.tsx').Board>();
  const [hasFailed, setFailed] = useState(false);
  useEffect(() => {
    import('./board.tsx').then(
      (loaded) => setBoard(() => loaded.Board),
      () => setFailed(true),
    );
  }, []);
  const waiting = hasFailed ? <Failure error={NOT_LOADED} /> : <p>{t('loading')}</p>;
  return (
    <Dialog title={t('title')} onClose={props.onClose}>
      {Board === undefined ? waiting : <Board pool={props.pool} />}
      <LiveBriefs />
    </Dialog>
  );
}
