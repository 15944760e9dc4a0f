const MINUTE_MS = 60_000;

/** Such as `2026-12-26 09:14`. */
export function localTime(timeMs: number): string {
  const offsetMs = new Date(timeMs).getTimezoneOffset() * MINUTE_MS;
  return new Date(timeMs - offsetMs).toISOString().slice(0, 16).replace('T', ' ');
}
