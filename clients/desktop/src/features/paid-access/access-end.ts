// Parses the date on which an invite's access ends, and decides what must be done on that date.

import type { PoolView } from '@rockpool/client-core';

const DATE = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)?))?$/;

export const DATE_FORM = 'the last day, such as 2027-06-30, or a time, such as 2027-06-30T18:00';

export interface AccessEnd {
  readonly pool: string;
  readonly invite: string;
  readonly untilMs: number;
}

/**
 * Parses a day or a time. A day lasts until the following midnight in this computer's time zone. Returns undefined if
 * the text is not a date.
 */
export function parseUntil(typed: string): number | undefined {
  const [, day, time = '24:00'] = DATE.exec(typed.trim()) ?? [];
  const [dayMs, timeMs] = [Date.parse(`${day}T00:00Z`), Date.parse(`${day}T${time}`)];
  // The day is compared with the parsed date, because Date.parse turns 31 June into 1 July.
  return timeMs > 0 && new Date(dayMs).toISOString().startsWith(`${day}`) ? timeMs : undefined;
}

/**
 * Returns whether to withdraw the invite, and which members to remove. A member who has been made an owner stays,
 * because a person made that decision later.
 */
export function dueAt({ invite }: AccessEnd, { members, invites }: PoolView) {
  return {
    withdraws: invites.some(({ id }) => id === invite),
    leaving: members.filter((it) => it.inviteId === invite && it.role === 'member'),
  };
}
