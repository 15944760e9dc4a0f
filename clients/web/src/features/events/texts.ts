import { timeZone } from '@rockpool/client-core/news';
import english from '../../../messages/en/events.json' with { type: 'json' };
import { formatter } from '../../platform/language/formatter.ts';
import { texts } from '../../platform/language/texts.ts';
import type { Plan } from './event-text.ts';
import { offsetMs, startMsOf } from './plan.ts';

export const t = texts('events', english);

export const answersInWords = () => [t('yes'), t('maybe'), t('no')];

const timeFormat = formatter(
  (locale, timeZone: string) =>
    new Intl.DateTimeFormat(locale, { dateStyle: 'full', timeStyle: 'short', timeZone }),
);

const dayFormat = formatter(
  (locale, timeZone: string) => new Intl.DateTimeFormat(locale, { dateStyle: 'full', timeZone }),
);

/** In the event's zone, for a text that everybody reads. */
export function dayInWords(plan: Plan): string {
  return dayFormat(plan.zone).format(startMsOf(plan));
}

export const ownZone = () => timeZone();

const zoneFormat = formatter(
  (locale, timeZone: string) =>
    new Intl.DateTimeFormat(locale, { timeZone, timeZoneName: 'longGeneric' }),
);

/** "Central European Time" for Europe/Berlin. */
export function zoneInWords(zone: string): string {
  return (
    zoneFormat(zone)
      .formatToParts()
      .find(({ type }) => type === 'timeZoneName')?.value ?? zone
  );
}

export function startInWords(plan: Plan): string {
  return timeFormat(ownZone()).format(startMsOf(plan));
}

/** Undefined if the clocks of this device show the same as those of the event's zone. */
export function startThereInWords(plan: Plan): string | undefined {
  const startMs = startMsOf(plan);
  if (offsetMs(startMs, plan.zone) === offsetMs(startMs, ownZone())) return undefined;
  return t('there', { zone: zoneInWords(plan.zone), time: timeFormat(plan.zone).format(startMs) });
}
