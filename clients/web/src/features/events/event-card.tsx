import { CalendarDays, CalendarPlus, MapPin } from 'lucide-react';
import { loadedSoon } from '../../platform/loaded-on-use.ts';
import type { MessageBodyProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { download } from '../files/save-to-disk.ts';
import { Voting } from '../polls/poll-card.tsx';
import { eventOf, type PlannedEvent } from './event-text.ts';
import { answersInWords, startInWords, startThereInWords, t } from './texts.ts';
import './events.css';

const calendar = loadedSoon(() => import('./calendar-file.ts'));

export function EventCard({ entry, tabIndex, mark }: MessageBodyProps) {
  const { busy, error, run } = useAction();
  const event = eventOf(entry);
  if (event === undefined) return null;
  const answers = answersInWords();
  const options = event.poll.options.map((it, at) => ({ ...it, text: answers[at] ?? it.text }));
  const poll = { ...event.poll, question: event.title, options };
  const save = async () => {
    const text = (await calendar.load()).calendarFile(event, `${entry.id}@rockpool`);
    // An iPhone offers its calendar for a download of this type, and not in the share sheet.
    download(new Blob([text]), `event-${event.start.slice(0, 10)}.ics`, 'text/calendar');
    return { ok: true, value: undefined } as const;
  };
  return (
    <>
      <div className="event">
        <Voting {...{ entryId: entry.id, poll, tabIndex }} about={<EventFacts event={event} />} />
        {!poll.isClosed && (
          <Button
            icon={<CalendarPlus aria-hidden="true" />}
            {...{ tabIndex, busy }}
            onClick={() => run(save)}
          >
            {t('addToCalendar')}
          </Button>
        )}
        {error !== undefined && <Failure error={error} />}
      </div>
      {mark}
    </>
  );
}

export function EventFacts({ event }: { readonly event: PlannedEvent }) {
  const there = startThereInWords(event);
  return (
    <span className="event-facts" data-cancelled={event.poll.isClosed}>
      {event.poll.isClosed && <strong>{t('cancelled')}</strong>}
      <CalendarDays aria-hidden="true" />
      <time>{startInWords(event)}</time>
      {there !== undefined && <span className="soft small">{there}</span>}
      {event.place !== '' && (
        <>
          <MapPin aria-hidden="true" />
          <span>
            <bdi>{event.place}</bdi>
          </span>
        </>
      )}
    </span>
  );
}
