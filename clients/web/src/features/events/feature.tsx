// Events: polls with a title, a time and a place, whose answers are yes, maybe and no.

import { CalendarPlus, CalendarSync, CalendarX } from 'lucide-react';
import { loadedSoon } from '../../platform/loaded-on-use.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { inSharedPool } from '../../shell/dialogs.tsx';
import type { Feature } from '../../shell/feature.ts';
import { maySend, mayWrite, type PoolRights } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { dialogOnUse, onUse } from '../../ui/on-use.tsx';
import { EVENT_MARK, eventOf } from './event-text.ts';
import { inMenu } from './menu-texts.ts';

const card = () => import('./event-card.tsx');
const dialogs = () => import('./event-dialogs.tsx');
const Card = onUse(
  loadedSoon(async () => (await card()).EventCard),
  ({ text }) => text,
);
const PlanDialog = dialogOnUse(async () => (await dialogs()).PlanDialog);
const RepeatDialog = dialogOnUse(async () => (await dialogs()).RepeatDialog);
const CancelDialog = dialogOnUse(async () => (await dialogs()).CancelDialog);
const ComingDialog = dialogOnUse(async () => (await import('./coming-dialog.tsx')).ComingDialog);

const mayPlan = (pool: PoolRights) => mayWrite(pool) && maySend(pool);

export const events: Feature = {
  dialogs: {
    event: inSharedPool((props) => mayPlan(props.pool) && <PlanDialog {...props} />),
    events: inSharedPool(ComingDialog),
  },
  addChoices: [
    ({ pool, whisperTo }, { ownPool }) =>
      mayPlan(pool) && pool.id !== ownPool?.id && whisperTo === undefined
        ? { text: inMenu('plan'), Icon: CalendarPlus, choose: () => openDialog('event') }
        : undefined,
  ],
  detailButtons: [
    () => (
      <Button look="quiet" onClick={() => openDialog('events')}>
        {inMenu('coming')}
      </Button>
    ),
  ],
  messageTraits: [
    (entry) => {
      const event = eventOf(entry);
      return event && { words: `${EVENT_MARK} ${event.title}`, hasOwnClosing: true };
    },
  ],
  messageBodies: [{ takes: (entry) => eventOf(entry) !== undefined, Body: Card }],
  messageActions: [
    {
      name: 'repeatEvent',
      Icon: CalendarSync,
      label: () => inMenu('repeat'),
      isAllowed: (entry, rights) => eventOf(entry) !== undefined && mayPlan(rights),
      run: (_entry, { open }) => open(RepeatDialog),
    },
    {
      name: 'cancelEvent',
      Icon: CalendarX,
      label: () => inMenu('cancel'),
      isAllowed: (entry, rights) => eventOf(entry)?.poll.mayClose === true && maySend(rights),
      run: (_entry, { open }) => open(CancelDialog),
    },
  ],
};
