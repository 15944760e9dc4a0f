// Formats numbers, times and lists in the language in use.

import { formatter } from '../platform/language/formatter.ts';
import { isolated } from '../platform/language/isolated.ts';
import { ENGLISH, language } from '../platform/language/language.ts';
import { t } from './texts.ts';

const UNITS = ['B', 'KB', 'MB', 'GB', 'TB'] as const;

const numberFormat = formatter(
  (locale, digits: number) =>
    new Intl.NumberFormat(locale, { minimumFractionDigits: digits, maximumFractionDigits: digits }),
);

export function numberInWords(value: number, digits = 0): string {
  return numberFormat(digits).format(value);
}

/** Uses decimal units, as file managers and browsers do. */
export function bytesInWords(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 999.5 && unit < UNITS.length - 1) {
    value /= 1000;
    unit++;
  }
  const digits = unit === 0 || value >= 99.95 ? 0 : 1;
  return t(`size.${UNITS[unit] ?? 'TB'}`, { value: numberInWords(value, digits) });
}

export function secondsInWords(seconds: number): string {
  const whole = Math.max(1, Math.round(seconds));
  if (whole < 60) return t('secondsLeft', { count: whole });
  const minutes = Math.round(whole / 60);
  return minutes < 60
    ? t('minutesLeft', { count: minutes })
    : t('hoursLeft', { count: Math.round(minutes / 60) });
}

/** Formats the remaining time as `1:05`, or as `1:02:05` from one hour upwards. */
export function countdownInWords(leftMs: number): string {
  const seconds = Math.max(0, Math.ceil(leftMs / 1000));
  const padded = (value: number) => String(value % 60).padStart(2, '0');
  const minutes = Math.floor(seconds / 60);
  return `${minutes < 60 ? minutes : `${Math.floor(minutes / 60)}:${padded(minutes)}`}:${padded(seconds)}`;
}

/** Returns the countdown's text for screen readers. The text is empty at first and changes only a few times near the end. */
export function countdownMilestone(leftMs: number): string {
  if (leftMs <= 0) return t('timeOver');
  if (leftMs <= 20_000) return t('under20Seconds');
  return leftMs <= 60_000 ? t('underOneMinute') : '';
}

const DATE_STYLES = {
  time: { timeStyle: 'short' },
  weekday: { weekday: 'short' },
  weekdayAndTime: { weekday: 'short', hour: 'numeric', minute: '2-digit' },
  weekdayAndDay: { weekday: 'long', day: 'numeric', month: 'long' },
  shortDay: { day: 'numeric', month: 'short' },
  day: { day: 'numeric', month: 'long' },
  shortDayAndTime: { day: 'numeric', month: 'short', hour: 'numeric', minute: '2-digit' },
  dayAndYear: { day: 'numeric', month: 'long', year: 'numeric' },
} as const;

type DateStyle = keyof typeof DATE_STYLES;

const dateFormat = formatter(
  (locale, style: DateStyle) => new Intl.DateTimeFormat(locale, DATE_STYLES[style]),
);
const dateAndYearFormat = formatter(
  (locale, style: DateStyle) =>
    new Intl.DateTimeFormat(locale, { ...DATE_STYLES[style], year: 'numeric' }),
);
/** A date over half a year away shows its year, because readers would otherwise assume the wrong one. */
const WITHOUT_YEAR_MS = 182 * 24 * 3600 * 1000;

export function dateInWords(timeMs: number, style: DateStyle, nowMs = Date.now()): string {
  const needsYear = 'day' in DATE_STYLES[style] && Math.abs(nowMs - timeMs) > WITHOUT_YEAR_MS;
  return (needsYear ? dateAndYearFormat : dateFormat)(style).format(timeMs);
}

function daysBetween(timeMs: number, nowMs: number): number {
  const startOf = (ms: number) => new Date(ms).setHours(0, 0, 0, 0);
  return Math.round((startOf(nowMs) - startOf(timeMs)) / (24 * 3600 * 1000));
}

export function timeInWords(timeMs: number): string {
  return dateInWords(timeMs, 'time');
}

/** Returns the time of day for today, the weekday for the last six days, and the date for anything older. */
export function shortTimeInWords(timeMs: number, nowMs: number): string {
  const days = daysBetween(timeMs, nowMs);
  if (days === 0) return timeInWords(timeMs);
  return dateInWords(timeMs, days < 7 ? 'weekday' : 'shortDay', nowMs);
}

export function dayInWords(timeMs: number, nowMs: number): string {
  const days = daysBetween(timeMs, nowMs);
  if (days === 0) return t('today');
  if (days === 1) return t('yesterday');
  return dateInWords(timeMs, 'weekdayAndDay', nowMs);
}

/** Returns text such as `last seen today, 14:05`. Days before yesterday show only the date. */
export function lastSeenInWords(timeMs: number, nowMs: number): string {
  const days = daysBetween(timeMs, nowMs);
  if (days > 1) return t('lastSeenOn', { date: dateInWords(timeMs, 'shortDay', nowMs) });
  return t(days === 1 ? 'lastSeenYesterday' : 'lastSeenToday', { time: timeInWords(timeMs) });
}

export function listInWords(
  names: readonly string[],
  type: Intl.ListFormatType = 'conjunction',
): string {
  const { tag, locale } = language();
  // The English texts are British, so a list has no comma before "and".
  return new Intl.ListFormat(tag === ENGLISH ? 'en-GB' : locale, { type }).format(
    names.map(isolated),
  );
}

export function withCommas(names: readonly string[]): string {
  return names.map(isolated).join(t('comma'));
}
