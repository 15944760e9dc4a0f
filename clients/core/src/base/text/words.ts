// Formats numbers for people.

import { say } from '../texts.ts';
import { joined, type Text } from './wording.ts';

const UNITS = ['B', 'KB', 'MB', 'GB', 'TB'] as const;

/** Uses decimal units, as file managers and browsers do. */
export function bytesInWords(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 999.5 && unit < UNITS.length - 1) {
    value /= 1000;
    unit++;
  }
  const digits = unit === 0 || value >= 99.95 ? 0 : 1;
  return `${value.toFixed(digits)} ${UNITS[unit]}`;
}

export function secondsInWords(seconds: number): string {
  const whole = Math.max(1, Math.round(seconds));
  if (whole < 60) return `${whole} s left`;
  const minutes = Math.round(whole / 60);
  return minutes < 60 ? `${minutes} min left` : `${Math.round(minutes / 60)} h left`;
}

export function countInWords(count: number, one: string, many: string): string {
  return `${count} ${count === 1 ? one : many}`;
}

const MINUTE_MS = 60_000;
const SPANS = [
  { name: 'day', ms: 24 * 60 * MINUTE_MS },
  { name: 'hour', ms: 60 * MINUTE_MS },
  { name: 'minute', ms: MINUTE_MS },
] as const;

/**
 * Says by how much a clock is wrong and what the consequence is. `aheadMs` is negative for a clock that is
 * behind.
 */
export function clockText(aheadMs: number): Text {
  const offMs = Math.abs(aheadMs);
  // The largest unit that fits at least twice is used, because "90 minutes" is more precise than "2 hours".
  const { name, ms } = SPANS.find((span) => offMs >= 2 * span.ms) ?? SPANS[2];
  const count = Math.round(offMs / ms);
  const way = aheadMs > 0 ? 'clockAhead' : 'clockBehind';
  const off = count === 1 ? say(`${way}.minute`) : say(`${way}.${name}s`, { count });
  return joined(off, say(`${way}.remedy`));
}

export function clockInWords(aheadMs: number): string {
  return clockText(aheadMs).english;
}
