// Parses the time or message id that a person gives as the start of a list of messages.

export const SINCE_FORMS =
  '30m, 2h, 3d, 1w, today, yesterday, 2026-12-01, 2026-12-01T18:30, all, or the id of a message';

const UNIT_SECONDS: Readonly<Record<string, number>> = {
  s: 1,
  m: 60,
  h: 3600,
  d: 86_400,
  w: 604_800,
};
/** A duration has at most six digits, so that a number of days cannot be mistaken for a short id. */
const DURATION = /^(\d{1,6}) ?(s|m|min|h|d|w|(?:second|minute|hour|day|week)s?)(?: ago)?$/;
const DATE = /^(\d{4}-\d\d-\d\d)(?:[t ](\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?(?:z|[+-]\d\d:?\d\d)?))?$/;
const MILLISECONDS = /^\d{13}$/;
const MESSAGE_ID = /^(?:[0-9a-f]{8}|[0-9a-f]{64}-[0-9a-f]{32}-\d{1,10})$/;

/** Times without a zone are local. Returns undefined if the text has none of the accepted forms. */
export function readSince(
  typed: string,
  nowMs: number,
): { readonly sinceMs?: number; readonly after?: string } | undefined {
  const text = typed.trim().toLowerCase();
  if (MESSAGE_ID.test(text)) return { after: text };
  const ms = timeOf(text, nowMs);
  return Number.isNaN(ms) ? undefined : { sinceMs: Math.max(0, ms) };
}

/** Parses a duration such as `30m`, `2h` or `3 days`. */
export function durationMs(typed: string): number | undefined {
  const [, count, unit] = DURATION.exec(typed.toLowerCase()) ?? [];
  return unit === undefined ? unit : Number(count) * (UNIT_SECONDS[unit.charAt(0)] ?? 0) * 1000;
}

function timeOf(text: string, nowMs: number): number {
  if (text === 'all') return 0;
  if (MILLISECONDS.test(text)) return Number(text);
  if (text === 'today' || text === 'yesterday') {
    const now = new Date(nowMs);
    const day = now.getDate() - (text === 'today' ? 0 : 1);
    return new Date(now.getFullYear(), now.getMonth(), day).getTime();
  }
  const agoMs = durationMs(text);
  if (agoMs !== undefined) return nowMs - agoMs;
  const [, day = '', time = '00:00'] = DATE.exec(text) ?? [];
  // The day is checked, because Date turns 30 February into a day in March.
  const exists = new Date(day).toJSON()?.startsWith(day);
  return exists ? Date.parse(`${day}T${time.toUpperCase()}`) : Number.NaN;
}
