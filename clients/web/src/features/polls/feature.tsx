// The feature for polls, in which the members of a pool vote on the answers to a question.

import type { ClientView, Id, PoolView, Rockpool } from '@rockpool/client-core';
import { ChartBar, CircleStop } from 'lucide-react';
import { openDialog } from '../../platform/place/use-place.ts';
import { inSharedPool } from '../../shell/dialogs.tsx';
import type { Feature, PopupProps } from '../../shell/feature.ts';
import { ConfirmAtMessage } from '../../shell/message/action-menu.tsx';
import { type Message, maySend, mayWrite } from '../../shell/rights.ts';
import { messageTraits } from '../../shell/traits.ts';
import { NewPollDialog } from './ask-dialog.tsx';
import { PollCard } from './poll-card.tsx';
import { t } from './texts.ts';
import './polls.css';

export const polls: Feature = {
  dialogs: {
    poll: inSharedPool(
      (props) => mayWrite(props.pool) && maySend(props.pool) && <NewPollDialog {...props} />,
    ),
  },
  addChoices: [
    // A poll is for everybody, so it cannot be whispered.
    ({ pool, whisperTo }, view) =>
      mayAsk(pool, view) && whisperTo === undefined
        ? { text: t('start'), Icon: ChartBar, choose: () => openDialog('poll') }
        : undefined,
  ],
  messageBodies: [{ takes: (entry) => pollOf(entry) !== undefined, Body: PollCard }],
  messageActions: [
    {
      name: 'closePoll',
      Icon: CircleStop,
      label: () => t('close'),
      isAllowed(entry, rights) {
        const { hasOwnClosing } = messageTraits(entry);
        return pollOf(entry)?.mayClose === true && !hasOwnClosing && maySend(rights);
      },
      run: (_entry, { open }) => open(ClosePoll),
    },
  ],
};

function pollOf(entry: Message) {
  return entry.kind === 'text' ? entry.poll : undefined;
}

function mayAsk(pool: PoolView, { ownPool }: ClientView): boolean {
  return pool.id !== ownPool?.id && mayWrite(pool) && maySend(pool);
}

function ClosePoll(props: PopupProps) {
  const close = async (rockpool: Rockpool, poolId: Id) => {
    const closed = await rockpool.closePoll(poolId, props.entry.id);
    if (closed.ok) props.onClose();
    return closed;
  };
  return (
    <ConfirmAtMessage
      {...props}
      title={t('close.title')}
      effect={t('close.effect')}
      confirm={t('close')}
      action={close}
    />
  );
}
