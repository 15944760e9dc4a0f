// [CON-17] An event as one line of text: the question of its poll, a forwarded copy, or a reply that tells of it. Pure.

import { isClock, isDay, isZone, timeMsOf } from './zones.ts';

/** Commands print these words. The page translates them. */
const OPENINGS = {
  planned: '📅 ',
  reminder: '⏰ Reminder: ',
  changed: '🔄 Changed: ',
  moved: '🔄 Moved: ',
  cancelled: '🚫 Cancelled: ',
  seriesChanged: '🔄 All dates changed: ',
  seriesCancelled: '🚫 All dates cancelled: ',
} as const;
const REST = /^(.+?) · (?:(\d[\d :-]+) → )?(\d[\d :-]+) \(([^\s)]+)\)(?: · (.+))?$/u;

export type LineKind = keyof typeof OPENINGS;

export interface EventLine {
  readonly kind: LineKind;
  readonly title: string;
  readonly start: string;
  /** The start that a moved date had. */
  readonly before?: string;
  readonly zone: string;
  readonly place?: string | undefined;
}

export function textOfLine({ kind, title, start, before, zone, place }: EventLine): string {
  const time = (before ? `${before} → ${start}` : start).replaceAll('T', ' ');
  // With the separator in it, a title could pass for the time.
  const parts = [title.replaceAll('·', '-'), `${time} (${zone})`, place];
  return OPENINGS[kind] + parts.filter(Boolean).join(' · ');
}

export const isReminderText = (text: string) => text.startsWith(OPENINGS.reminder);

/** Undefined for any other text. */
export function lineInText(text: string): EventLine | undefined {
  const kinds = Object.keys(OPENINGS) as LineKind[];
  const kind = kinds.find((it) => text.startsWith(OPENINGS[it]));
  if (kind === undefined) return undefined;
  const [, title = '', earlier, time = '', zone = '', place] =
    REST.exec(text.slice(OPENINGS[kind].length)) ?? [];
  const start = time.replace(' ', 'T');
  const before = earlier?.replace(' ', 'T');
  const isValid = isClock(start) && (kind === 'moved' ? isClock(before ?? '') : !before);
  if (!isValid || !isZone(zone)) return undefined;
  return {
    kind,
    title,
    start,
    zone,
    ...(before && { before }),
    ...(place !== undefined && { place }),
  };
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

/** The templates are in the reader's language, and have the slots `{title}`, `{time}` and `{before}`. */
export interface LineWords {
  readonly locale?: string | undefined;
  readonly templates: Readonly<Record<LineKind, string>>;
}

/** Undefined unless the text is the line of an event. */
export function lineInWords(text: string, { locale, templates }: LineWords): string | undefined {
  const line = lineInText(text);
  if (line === undefined) return undefined;
  const { kind, title, start, before = start, zone } = line;
  return templates[kind].replace(/\{(title|time|before)\}/g, (_slot, name) =>
    name === 'title'
      ? title
      : startInWords({ start: name === 'time' ? start : before, zone }, locale),
  );
}
