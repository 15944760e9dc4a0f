// Formats dates and times in this computer's time zone.

const MINUTE_MS = 60_000;

/** Returns text such as `2026-12-26 09:14`. */
export function localTime(timeMs: number): string {
  const offsetMs = new Date(timeMs).getTimezoneOffset() * MINUTE_MS;
  return new Date(timeMs - offsetMs).toISOString().slice(0, 16).replace('T', ' ');
}

// These functions use no module-level `Intl` formatter, because creating the first formatter takes half as long as
// starting Node.
export const day = (timeMs: number): string =>
  new Date(timeMs).toLocaleDateString(undefined, { dateStyle: 'medium' });

export const dayAndTime = (timeMs: number): string =>
  new Date(timeMs).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'short' });
