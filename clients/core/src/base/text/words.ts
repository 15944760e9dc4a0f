// Formats numbers for people.

const UNITS = ['B', 'KB', 'MB', 'GB', 'TB'] as const;

/** Decimal units, as file managers and browsers show them. */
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
export function clockInWords(aheadMs: number): string {
  const offMs = Math.abs(aheadMs);
  // Use the largest unit of which there are at least two: "90 minutes" is more precise than "2 hours".
  const { name, ms } = SPANS.find((span) => offMs >= 2 * span.ms) ?? SPANS[2];
  const off = countInWords(Math.round(offMs / ms), name, `${name}s`);
  return aheadMs > 0
    ? `The clock of this device is ${off} ahead. Set it right, so that others get your messages.`
    : `The clock of this device is ${off} behind. Set it right, so that you get the messages of others.`;
}
