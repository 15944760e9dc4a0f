// The feature that gives each pool a whiteboard.

import type { PoolView } from '@rockpool/client-core';
import { PenLine } from 'lucide-react';
import english from '../../../messages/en/board-dialog.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { inPool } from '../../shell/dialogs.tsx';
import type { DialogProps, Feature, PoolProps } from '../../shell/feature.ts';
import { LiveBar, MiniPanels, nameOf } from '../../shell/live/live-frames.tsx';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { contentOnUse } from '../../ui/on-use.tsx';

const t = texts('board-dialog', english);

const Board = contentOnUse(async () => (await import('./board.tsx')).Board);

export const board: Feature = {
  dialogs: { board: inPool(BoardDialog) },
  addChoices: [() => ({ text: t('title'), Icon: PenLine, choose: () => openDialog('board') })],
  poolBars: [BoardBar],
};

function BoardBar({ pool }: { readonly pool: PoolView }) {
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
      <Button variant="quiet" onClick={() => openDialog('board')}>
        {t('open')}
      </Button>
    </LiveBar>
  );
}

function BoardDialog({ pool, onClose }: DialogProps & PoolProps) {
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <Board pool={pool} />
      <MiniPanels />
    </Dialog>
  );
}
