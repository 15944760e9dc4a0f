// The feature for events and series of events. An event is a poll with a title, times and a place, whose answers are
// yes, maybe and no.

import { lineInWords, parseEventLine, startInWords } from '@rockpool/client-core/events';
import {
  CalendarCog,
  CalendarDays,
  CalendarPlus,
  CalendarSync,
  CalendarX,
  ClipboardList,
} from 'lucide-react';
import { language } from '../../platform/language/language.ts';
import { loadedSoon } from '../../platform/loaded-on-use.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { inSharedPool } from '../../shell/dialogs.tsx';
import type { Feature, PoolProps } from '../../shell/feature.ts';
import { type Message, maySend, mayWrite, type PoolRights } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { dialogOnUse, onUse } from '../../ui/on-use.tsx';
import { inMenu, lineWords } from './menu-texts.ts';
import './next-date.css';

const card = () => import('./event-card.tsx');
const dialogs = () => import('./event-dialogs.tsx');
const Card = onUse(
  loadedSoon(async () => (await card()).EventCard),
  ({ text }) => text,
);
const Line = onUse(
  loadedSoon(async () => (await card()).EventLine),
  ({ text }) => text,
);
const PlanDialog = dialogOnUse(async () => (await dialogs()).PlanDialog);
const EditDialog = dialogOnUse(async () => (await dialogs()).EditDialog);
const RepeatDialog = dialogOnUse(async () => (await dialogs()).RepeatDialog);
const PostAgainDialog = dialogOnUse(async () => (await dialogs()).PostAgainDialog);
const CancelDialog = dialogOnUse(async () => (await dialogs()).CancelDialog);
const ComingDialog = dialogOnUse(async () => (await import('./coming-dialog.tsx')).ComingDialog);
const AttendanceDialog = dialogOnUse(
  async () => (await import('./attendance-dialog.tsx')).AttendanceDialog,
);

const mayPlan = (pool: PoolRights) => mayWrite(pool) && maySend(pool);
const isLine = (entry: Message) =>
  entry.kind === 'text' && parseEventLine(entry.text) !== undefined;

/** Posting a copy of an event that is not over cancels the original, so only the event's organisers may do that. */
function mayPostAgain({ event }: Message): boolean {
  if (event === undefined) return false;
  const isSeries = event.plan.repeat !== undefined;
  if (event.isCancelled || event.overMs <= Date.now()) return isSeries;
  return event.mayChange && (isSeries || event.hiddenFrom > 0);
}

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
  poolBars: [NextDate],
  detailButtons: [
    () => (
      <Button variant="quiet" onClick={() => openDialog('events')}>
        {inMenu('coming')}
      </Button>
    ),
  ],
  textWords: [(text) => parseEventLine(text) && lineInWords(text, lineWords())],
  messageTraits: [({ event }) => event && { hasOwnClosing: true }],
  messageBodies: [
    { takes: ({ event }) => event !== undefined, Body: Card },
    { takes: isLine, Body: Line },
  ],
  messageActions: [
    {
      name: 'editEvent',
      Icon: CalendarCog,
      label: () => inMenu('edit'),
      isAllowed: ({ event }, rights) => event?.mayChange === true && mayPlan(rights),
      run: (_entry, { open }) => open(EditDialog),
    },
    {
      name: 'repeatEvent',
      Icon: CalendarSync,
      label: () => inMenu('repeat'),
      isAllowed: ({ event }, rights) =>
        event !== undefined && !event.plan.repeat && mayPlan(rights),
      run: (_entry, { open }) => open(RepeatDialog),
    },
    {
      name: 'postEventAgain',
      Icon: CalendarPlus,
      label: () => inMenu('postAgain'),
      isAllowed: (entry, rights) => mayPostAgain(entry) && mayPlan(rights),
      run: (_entry, { open }) => open(PostAgainDialog),
    },
    {
      name: 'attendance',
      Icon: ClipboardList,
      label: () => inMenu('attendance'),
      isAllowed: ({ event }, { role }) => event !== undefined && role === 'owner',
      run: (_entry, { open }) => open(AttendanceDialog),
    },
    {
      name: 'cancelEvent',
      Icon: CalendarX,
      label: () => inMenu('cancel'),
      isAllowed: ({ event }, rights) => event?.mayChange === true && maySend(rights),
      run: (_entry, { open }) => open(CancelDialog),
    },
  ],
};

/** Shows the next date that is not cancelled, and opens the list of all dates when pressed. */
function NextDate({ pool }: PoolProps) {
  const [event] = (pool.events ?? [])
    .filter(({ author }) => pool.ignored[author.userId]?.how !== 'blocked')
    .flatMap(({ event }) => (event && !event.next.isCancelled ? event : []))
    .sort((a, b) => a.next.startMs - b.next.startMs);
  if (event === undefined) return null;
  const { plan, next } = event;
  return (
    <section className="next-date small" aria-label={inMenu('next')}>
      <button type="button" aria-haspopup="dialog" onClick={() => openDialog('events')}>
        <CalendarDays aria-hidden="true" />
        <strong>{startInWords({ start: next.start, zone: plan.zone }, language().locale)}</strong>{' '}
        <bdi>{plan.title}</bdi>{' '}
        <span className="soft">{inMenu('ownAnswer', { answer: next.answer ?? 'none' })}</span>
      </button>
    </section>
  );
}
