// The form fields for an event's start and end.

import {
  areValidTimes,
  dayOf,
  isDay,
  isValidLocalTime,
  movedTo,
} from '@rockpool/client-core/events';
import { TextField } from '../../ui/field.tsx';
import { t, zoneInWords } from './texts.ts';

export interface TypedTimes {
  readonly start: string;
  /** The end is empty if the person has entered none. */
  readonly end: string;
  readonly isAllDay: boolean;
}

export function typedTimes({ start, end = '' }: { start: string; end?: string }): TypedTimes {
  return { start, end, isAllDay: isDay(start) };
}

export function timesIn({ start, end }: TypedTimes) {
  return { start, ...(end && { end }) };
}

export function TimesFields(props: {
  readonly typed: TypedTimes;
  readonly zone: string;
  readonly isPast: boolean;
  readonly change: (part: Partial<TypedTimes>) => void;
}) {
  const { typed, change } = props;
  const { start, end, isAllDay } = typed;
  const type = isAllDay ? 'date' : 'datetime-local';
  const max = isAllDay ? '2999-12-31' : '2999-12-31T23:59';
  const isInOrder = areValidTimes(timesIn(typed));
  const zoneHint = isAllDay ? undefined : t('zone', { zone: zoneInWords(props.zone) });
  const setAllDay = (isOn: boolean) =>
    change({
      isAllDay: isOn,
      start: start && (isOn ? dayOf(start) : `${start}T12:00`),
      end: isOn ? dayOf(end) : '',
    });
  // The end moves along with the start, so that moving an event needs a change to only one field.
  const setStart = (to: string) =>
    change(isInOrder && isValidLocalTime(to) ? movedTo(to, timesIn(typed)) : { start: to });
  return (
    <>
      <TextField
        label={t(isAllDay ? 'day' : 'start')}
        {...{ type, max }}
        hint={props.isPast ? t('past') : zoneHint}
        value={start}
        onChange={({ target }) => setStart(target.value)}
      />
      <TextField
        label={t('end')}
        {...{ type, max }}
        hint={isValidLocalTime(start) && !isInOrder ? t('endsEarly') : undefined}
        value={end}
        onChange={({ target }) => change({ end: target.value })}
      />
      <label className="event-all-day">
        <input
          type="checkbox"
          checked={isAllDay}
          onChange={({ target }) => setAllDay(target.checked)}
        />
        {t('allDay')}
      </label>
    </>
  );
}
