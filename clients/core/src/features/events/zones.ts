// Converts between a time zone's local time and UTC. A `clock` is a local time such as `2027-03-27T19:00`, or a day
// alone. The functions are pure.

export const DAY_MS = 24 * 3600 * 1000;
const DAY_LENGTH = '2027-03-27'.length;

/** Formatters are cached, because creating one takes a hundred times as long as using it. */
const formats = new Map<string, Intl.DateTimeFormat>();

function formatOf(timeZone: string): Intl.DateTimeFormat {
  const key = timeZone.toLowerCase();
  const format =
    formats.get(key) ?? new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  formats.set(key, format);
  return format;
}

export function isZone(zone: string): boolean {
  try {
    return /^[\w/+:-]+$/.test(zone) && formatOf(zone) !== undefined;
  } catch {
    // `Intl` throws for a zone that it does not know.
    return false;
  }
}

export const isDay = (clock: string) => clock.length === DAY_LENGTH;
export const dayOf = (clock: string) => clock.slice(0, DAY_LENGTH);

/** Parses a local time as if it were UTC, where every day has 24 hours. */
export function clockMs(clock: string): number {
  return Date.parse(isDay(clock) ? clock : `${clock}Z`);
}

/** Reverses `clockMs`, and returns the result in the same format as `like`. */
export function clockAt(ms: number, like = '2027-03-27T19:00'): string {
  return new Date(ms).toISOString().slice(0, like.length);
}

export function isValidLocalTime(clock: string): boolean {
  const ms = /^[12]\d{3}-\d\d-\d\d(T\d\d:\d\d)?$/.test(clock) ? clockMs(clock) : Number.NaN;
  return !Number.isNaN(ms) && clockAt(ms, clock) === clock;
}

/** Returns how far the zone's local time is ahead of UTC. */
export function offsetMs(timeMs: number, zone: string): number {
  const [, sign, hours = 0, minutes = 0] =
    /GMT([+−-])(\d+):(\d+)/.exec(formatOf(zone).format(timeMs)) ?? [];
  return (sign === '+' ? 60_000 : -60_000) * (60 * Number(hours) + Number(minutes));
}

/**
 * Converts a local time to UTC as in RFC 5545, 3.3.5: a time that occurs twice means its first occurrence, and a
 * skipped time uses the offset from before the change.
 */
export function timeMsOf(clock: string, zone: string): number {
  const shownMs = clockMs(clock);
  const before = shownMs - offsetMs(shownMs - DAY_MS, zone);
  const after = shownMs - offsetMs(shownMs + DAY_MS, zone);
  if (before === after) return before;
  return [before, after].find((ms) => ms + offsetMs(ms, zone) === shownMs) ?? before;
}

export function localTimeIn(timeMs: number, zone: string): string {
  return clockAt(timeMs + offsetMs(timeMs, zone));
}
