// [CON-17] An event as one line of text: the question of its poll, a forwarded copy, or a reply that tells of it. Pure.

import { isClock, isDay, isZone, timeMsOf } from './zones.ts';

/** Commands print these words. The page translates them. */
const OPENINGS = {
  planned: '📅 ',
  reminder: '⏰ Reminder: ',
  changed: '🔄 Changed: ',
  cancelled: '🚫 Cancelled: ',
} as const;
const REST = /^(.+?) · (\d{4}-\d\d-\d\d(?: \d\d:\d\d)?) \(([^\s)]+)\)(?: · (.+))?$/u;

export type LineKind = keyof typeof OPENINGS;

export interface EventLine {
  readonly kind: LineKind;
  readonly title: string;
  readonly start: string;
  readonly zone: string;
  readonly place?: string | undefined;
}

export function textOfLine({ kind, title, start, zone, place }: EventLine): string {
  // With the separator in it, a title could pass for the time.
  const parts = [title.replaceAll('·', '-'), `${start.replace('T', ' ')} (${zone})`, place];
  return OPENINGS[kind] + parts.filter(Boolean).join(' · ');
}

export const isReminderText = (text: string) => text.startsWith(OPENINGS.reminder);

/** Undefined for any other text. */
export function lineInText(text: string): EventLine | undefined {
  const kinds = Object.keys(OPENINGS) as LineKind[];
  const kind = kinds.find((it) => text.startsWith(OPENINGS[it]));
  if (kind === undefined) return undefined;
  const [, title = '', time = '', zone = '', place] =
    REST.exec(text.slice(OPENINGS[kind].length)) ?? [];
  const start = time.replace(' ', 'T');
  if (!isClock(start) || !isZone(zone)) return undefined;
  return { kind, title, start, zone, ...(place !== undefined && { place }) };
}

/** In the reader's zone, except that a whole day is the same day everywhere. */
export function startInWords(
  { start, zone }: Pick<EventLine, 'start' | 'zone'>,
  locale: string | undefined,
): string {
  const day = { weekday: 'short', day: 'numeric', month: 'short' } as const;
  return isDay(start)
    ? new Date(start).toLocaleString(locale, { ...day, timeZone: 'UTC' })
    : new Date(timeMsOf(start, zone)).toLocaleString(locale, {
        ...day,
        hour: 'numeric',
        minute: '2-digit',
      });
}

/** The templates are in the reader's language, and have the slots `{title}` and `{time}`. */
export interface LineWords {
  readonly locale?: string | undefined;
  readonly templates: Readonly<Record<LineKind, string>>;
}

/** Undefined unless the text is the line of an event. */
export function lineInWords(text: string, { locale, templates }: LineWords): string | undefined {
  const line = lineInText(text);
  return (
    line &&
    templates[line.kind].replace(/\{(title|time)\}/g, (_slot, name) =>
      name === 'title' ? line.title : startInWords(line, locale),
    )
  );
}
