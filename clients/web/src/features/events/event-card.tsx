// The card of an event in the conversation, and the short messages that remind of an event or report a change to it.

import type { EventPlan, PlannedEvent, Times } from '@rockpool/client-core';
import { lineInWords, parseEventLine } from '@rockpool/client-core/events';
import { BellRing, CalendarDays, CalendarPlus, MapPin, Repeat } from 'lucide-react';
import { useState } from 'react';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import type { MessageBodyProps, MessageProps } from '../../shell/feature.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { namesInWords } from '../../shell/message/people-in-words.ts';
import { splitAtLinks } from '../../shell/message/text-links.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { download } from '../files/save-to-disk.ts';
import { Voting } from '../polls/poll-card.tsx';
import { inMenu, lineWords } from './menu-texts.ts';
import { ANSWERS, dayInWords, startInEventZoneInWords, t, timesInWords } from './texts.ts';
import './events.css';

const UNANSWERED_NAMES_MAX = 40;
/** A link longer than this would fill a phone's screen, so only its host name is shown. */
const LINK_LENGTH_MAX = 60;

export function EventCard({ entry, tabIndex, mark }: MessageBodyProps) {
  const { rockpool } = useServices();
  const { poolId } = useMessageContext();
  const { busy, error, run } = useAction();
  const { event } = entry;
  if (event === undefined) return null;
  const { plan, next } = event;
  const answer = ([place = -1]: readonly number[]) =>
    rockpool.answerEvent(poolId, entry.id, ANSWERS[place] ?? 'none', next.date);
  const save = async () => {
    const file = await rockpool.eventCalendar(poolId, entry.id);
    // The file is downloaded and not shared, because an iPhone offers its calendar app for a download of this type, but
    // not in the share sheet.
    if (file.ok) download(new Blob([file.value]), `event-${event.firstDay}.ics`, 'text/calendar');
    return file;
  };
  const about = (
    <>
      <EventFacts {...{ plan, tabIndex }} date={next} />
      <EventNotes {...{ plan, tabIndex }} />
    </>
  );
  return (
    <>
      <div className="event">
        <Voting key={next.date} {...{ tabIndex, about }} poll={pollOf(event)} vote={answer} />
        {!next.isCancelled && (
          <Unanswered key={`of ${next.date}`} {...{ entry, event, tabIndex }} />
        )}
        <div className="event-buttons">
          {plan.repeat && !event.isCancelled && (
            <Button tabIndex={tabIndex} onClick={() => openDialog('events')}>
              {t('allDates')}
            </Button>
          )}
          <Button
            icon={<CalendarPlus aria-hidden="true" />}
            {...{ tabIndex, busy }}
            onClick={() => run(save)}
          >
            {t(event.isCancelled ? 'updateCalendar' : 'addToCalendar')}
          </Button>
        </div>
        {error !== undefined && <Failure error={error} />}
      </div>
      {mark}
    </>
  );
}

function pollOf({ plan, next }: PlannedEvent) {
  const options = ANSWERS.map((answer) => ({
    text: t(answer),
    voters: next.people[answer],
    isMine: next.answer === answer,
  }));
  const voterCount = options.reduce((sum, { voters }) => sum + voters.length, 0);
  const state = { isMultiple: false, isClosed: next.isCancelled, mayClose: false };
  return { question: plan.title, options, voterCount, ...state };
}

function Unanswered({ entry, event, tabIndex }: MessageProps & { readonly event: PlannedEvent }) {
  const { rockpool } = useServices();
  const { poolId, members, me, allowed, run: runAction } = useMessageContext();
  const { busy, error, run } = useAction();
  const [isReminded, setReminded] = useState(false);
  const { unanswered } = event.next;
  const organizes =
    event.overMs > Date.now() && allowed(entry).some((it) => it.name === 'editEvent');
  const remind = async () =>
    setReminded((await run(() => rockpool.remindOfEvent(poolId, entry.id))).ok);
  return (
    <>
      {unanswered.length > 0 && (
        <p className="soft small">
          {t('unanswered', { names: namesInWords(unanswered, members, UNANSWERED_NAMES_MAX) })}
        </p>
      )}
      {organizes && unanswered.some((userId) => userId !== me.userId) && (
        <Button icon={<BellRing aria-hidden="true" />} {...{ tabIndex, busy }} onClick={remind}>
          {t(isReminded ? 'reminded' : 'remind')}
        </Button>
      )}
      {organizes && event.hiddenFrom > 0 && (
        <>
          <p className="soft small">{t('hidden', { count: event.hiddenFrom })}</p>
          <Button tabIndex={tabIndex} onClick={() => runAction('postEventAgain', entry)}>
            {inMenu('postAgain')}
          </Button>
        </>
      )}
      {error !== undefined && <Failure error={error} />}
    </>
  );
}

/** Shows a reminder, the notice of a change, or a forwarded event. */
export function EventLine({ entry, tabIndex, mark }: MessageBodyProps) {
  const text = entry.kind === 'text' ? entry.text : '';
  const place = parseEventLine(text)?.place;
  return (
    <>
      <div className="event-line">
        <p>{lineInWords(text, lineWords())}</p>
        {place && (
          <p className="small" dir="auto">
            <Linked text={place} tabIndex={tabIndex} />
          </p>
        )}
      </div>
      {mark}
    </>
  );
}

export function EventFacts(props: {
  readonly plan: Pick<EventPlan, 'zone' | 'place' | 'repeat' | 'until'>;
  readonly date: Times & { readonly isCancelled: boolean };
  readonly tabIndex?: number;
}) {
  const { plan, date, tabIndex = 0 } = props;
  const there = startInEventZoneInWords(date, plan.zone);
  return (
    <span className="event-facts" data-cancelled={date.isCancelled}>
      {date.isCancelled && <strong>{t('cancelled')}</strong>}
      <CalendarDays aria-hidden="true" />
      <time>{timesInWords(date, plan.zone)}</time>
      {there !== undefined && <span className="soft small">{there}</span>}
      {plan.repeat && plan.until && (
        <>
          <Repeat aria-hidden="true" />
          <span>{t('series', { repeat: plan.repeat, day: dayInWords(plan.until) })}</span>
        </>
      )}
      {plan.place && (
        <>
          <MapPin aria-hidden="true" />
          <span>
            <bdi>
              <Linked text={plan.place} tabIndex={tabIndex} />
            </bdi>
          </span>
        </>
      )}
    </span>
  );
}

export function EventNotes(props: { readonly plan: EventPlan; readonly tabIndex?: number }) {
  const { plan, tabIndex = 0 } = props;
  return (
    plan.notes && (
      <span className="event-notes" dir="auto">
        <Linked text={plan.notes} tabIndex={tabIndex} />
      </span>
    )
  );
}

function shownLink(text: string, href: string): string {
  const host = text.length > LINK_LENGTH_MAX && URL.canParse(href) && new URL(href).host;
  return host ? `${host}/…` : text;
}

function Linked({ text: whole, tabIndex }: { readonly text: string; readonly tabIndex: number }) {
  return splitAtLinks(whole).map(({ start, text, href }) =>
    href === undefined ? (
      text
    ) : (
      <a key={start} {...{ href, tabIndex }} target="_blank" rel="noopener noreferrer">
        {shownLink(text, href)}
      </a>
    ),
  );
}
