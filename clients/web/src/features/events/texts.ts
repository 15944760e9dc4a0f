// The translated texts of events, and the formatting of their dates and time zones.

import type { EventAnswer, Times } from '@rockpool/client-core';
import { clockMs, isDay, offsetMs, timeMsOf } from '@rockpool/client-core/events';
import { timeZone } from '@rockpool/client-core/updates';
import english from '../../../messages/en/events.json' with { type: 'json' };
import { formatter } from '../../platform/language/formatter.ts';
import { texts } from '../../platform/language/texts.ts';

export const t = texts('events', english);

/** The answers are in the order of the poll's options. */
export const ANSWERS: readonly EventAnswer[] = ['yes', 'maybe', 'no'];

const DAY = { weekday: 'short', day: 'numeric', month: 'short', year: 'numeric' } as const;

const timeFormat = formatter(
  (locale, timeZone: string) =>
    new Intl.DateTimeFormat(locale, { ...DAY, hour: 'numeric', minute: '2-digit', timeZone }),
);

const dayFormat = formatter(
  (locale, timeZone: string) => new Intl.DateTimeFormat(locale, { ...DAY, timeZone }),
);

export const dayInWords = (day: string) => dayFormat('UTC').format(clockMs(day));

export const ownZone = () => timeZone();

const zoneFormat = formatter(
  (locale, timeZone: string) =>
    new Intl.DateTimeFormat(locale, { timeZone, timeZoneName: 'longGeneric' }),
);

/** Returns a zone's display name, such as "Central European Time" for Europe/Berlin. */
export function zoneInWords(zone: string): string {
  return (
    zoneFormat(zone)
      .formatToParts()
      .find(({ type }) => type === 'timeZoneName')?.value ?? zone
  );
}

/** Formats the times in the reader's time zone. An all-day event shows the same day in every zone. */
export function timesInWords({ start, end = start }: Times, zone: string): string {
  return isDay(start)
    ? dayFormat('UTC').formatRange(clockMs(start), clockMs(end))
    : timeFormat(ownZone()).formatRange(timeMsOf(start, zone), timeMsOf(end, zone));
}

/** Returns the start as local time in the event's zone, or undefined if this device's zone has the same offset. */
export function startInEventZoneInWords({ start }: Times, zone: string): string | undefined {
  const startMs = timeMsOf(start, zone);
  if (isDay(start) || offsetMs(startMs, zone) === offsetMs(startMs, ownZone())) return undefined;
  return t('there', { zone: zoneInWords(zone), time: timeFormat(zone).format(startMs) });
}
