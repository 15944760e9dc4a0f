// Formats numbers and times for people.

export { bytesInWords, countInWords, secondsInWords } from '@rockpool/client-core';

/** Minutes and seconds: `1:05`. */
export function countdownInWords(leftMs: number): string {
  const seconds = Math.max(0, Math.ceil(leftMs / 1000));
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}

/** The countdown for screen readers: silent at first, then a few announcements. */
export function countdownMilestone(leftMs: number): string {
  if (leftMs <= 0) return 'The time is over';
  if (leftMs <= 20_000) return 'Less than 20 seconds left';
  return leftMs <= 60_000 ? 'Less than a minute left' : '';
}

const clock = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit' });
const day = new Intl.DateTimeFormat(undefined, { weekday: 'long', day: 'numeric', month: 'long' });

const weekday = new Intl.DateTimeFormat(undefined, { weekday: 'short' });
const date = new Intl.DateTimeFormat(undefined, { day: 'numeric', month: 'short' });

function daysBetween(timeMs: number, nowMs: number): number {
  const startOf = (ms: number) => new Date(ms).setHours(0, 0, 0, 0);
  return Math.round((startOf(nowMs) - startOf(timeMs)) / (24 * 3600 * 1000));
}

export function timeInWords(timeMs: number): string {
  return clock.format(timeMs);
}

/** The time for today, the weekday for the last days, and the date before that. */
export function shortTimeInWords(timeMs: number, nowMs: number): string {
  const days = daysBetween(timeMs, nowMs);
  if (days === 0) return timeInWords(timeMs);
  return days < 7 ? weekday.format(timeMs) : date.format(timeMs);
}

export function dayInWords(timeMs: number, nowMs: number): string {
  const days = daysBetween(timeMs, nowMs);
  if (days === 0) return 'Today';
  if (days === 1) return 'Yesterday';
  return day.format(timeMs);
}

/** `last seen today, 14:05`; only the date for earlier days than yesterday. */
export function lastSeenInWords(timeMs: number, nowMs: number): string {
  const days = daysBetween(timeMs, nowMs);
  if (days > 1) return `last seen ${date.format(timeMs)}`;
  return `last seen ${days === 1 ? 'yesterday' : 'today'}, ${timeInWords(timeMs)}`;
}

export function listInWords(
  names: readonly string[],
  type: Intl.ListFormatType = 'conjunction',
): string {
  return new Intl.ListFormat('en-GB', { type }).format(names);
}
