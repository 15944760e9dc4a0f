const MINUTE_MS = 60_000;

/** Such as `2026-12-26 09:14`. */
export function localTime(timeMs: number): string {
  const offsetMs = new Date(timeMs).getTimezoneOffset() * MINUTE_MS;
  return new Date(timeMs - offsetMs).toISOString().slice(0, 16).replace('T', ' ');
}

// These are no constants of `Intl`, because making the first one takes as long as half the start of Node.
export const day = (timeMs: number): string =>
  new Date(timeMs).toLocaleDateString(undefined, { dateStyle: 'medium' });

export const dayAndTime = (timeMs: number): string =>
  new Date(timeMs).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'short' });
