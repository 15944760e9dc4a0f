// [CON-17] Formats and parses an event as one line of text. The line is the question of the event's poll, and also the
// text of a forwarded copy or of a reminder or change notice. The functions are pure.

import { isDay, isValidLocalTime, isZone, timeMsOf } from './zones.ts';

/** The command line prints these prefixes as they are, whereas the web page translates them. */
const LINE_PREFIXES = {
  planned: '📅 ',
  reminder: '⏰ Reminder: ',
  changed: '🔄 Changed: ',
  moved: '🔄 Moved: ',
  cancelled: '🚫 Cancelled: ',
  seriesChanged: '🔄 All dates changed: ',
  seriesCancelled: '🚫 All dates cancelled: ',
} as const;
const AFTER_PREFIX_PATTERN =
  /^(.+?) · (?:(\d[\d :-]+) → )?(\d[\d :-]+) \(([^\s)]+)\)(?: · (.+))?$/u;

export type LineKind = keyof typeof LINE_PREFIXES;

export interface EventLine {
  readonly kind: LineKind;
  readonly title: string;
  readonly start: string;
  /** A moved date had this start before the move. */
  readonly before?: string;
  readonly zone: string;
  readonly place?: string | undefined;
}

export function textOfLine({ kind, title, start, before, zone, place }: EventLine): string {
  const time = (before ? `${before} → ${start}` : start).replaceAll('T', ' ');
  // The separator is replaced in the title, or else part of a title could be parsed as the time.
  const parts = [title.replaceAll('·', '-'), `${time} (${zone})`, place];
  return LINE_PREFIXES[kind] + parts.filter(Boolean).join(' · ');
}

export const isReminderText = (text: string) => text.startsWith(LINE_PREFIXES.reminder);

/** Parses an event's line, and returns undefined for any other text. */
export function parseEventLine(text: string): EventLine | undefined {
  const kinds = Object.keys(LINE_PREFIXES) as LineKind[];
  const kind = kinds.find((it) => text.startsWith(LINE_PREFIXES[it]));
  if (kind === undefined) return undefined;
  const [, title = '', earlier, time = '', zone = '', place] =
    AFTER_PREFIX_PATTERN.exec(text.slice(LINE_PREFIXES[kind].length)) ?? [];
  const start = time.replace(' ', 'T');
  const before = earlier?.replace(' ', 'T');
  const isValid =
    isValidLocalTime(start) && (kind === 'moved' ? isValidLocalTime(before ?? '') : !before);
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

/** Formats the start in the reader's zone, except that an all-day event has the same day everywhere. */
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

/** Returns the line in the reader's language, or undefined if the text is not an event's line. */
export function lineInWords(text: string, { locale, templates }: LineWords): string | undefined {
  const line = parseEventLine(text);
  if (line === undefined) return undefined;
  const { kind, title, start, before = start, zone } = line;
  return templates[kind].replace(/\{(title|time|before)\}/g, (_slot, name) =>
    name === 'title'
      ? title
      : startInWords({ start: name === 'time' ? start : before, zone }, locale),
  );
}
