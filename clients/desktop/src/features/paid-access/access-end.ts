// Reads the date of an end, and decides what is due at it.

import type { PoolView } from '@rockpool/client-core';

const DATE = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)?))?$/;

export const DATE_FORM = 'the last day, such as 2027-06-30, or a time, such as 2027-06-30T18:00';

export interface AccessEnd {
  readonly pool: string;
  readonly invite: string;
  readonly untilMs: number;
}

/** A day lasts until its midnight in this computer's zone. Undefined if the text is no date. */
export function parseUntil(typed: string): number | undefined {
  const [, day, time = '24:00'] = DATE.exec(typed.trim()) ?? [];
  const [dayMs, timeMs] = [Date.parse(`${day}T00:00Z`), Date.parse(`${day}T${time}`)];
  // Date.parse takes the 31st of June for the 1st of July.
  return timeMs > 0 && new Date(dayMs).toISOString().startsWith(`${day}`) ? timeMs : undefined;
}

/** Whoever has been made an owner stays, because that was a later decision of a person. */
export function dueAt({ invite }: AccessEnd, { members, invites }: PoolView) {
  return {
    withdraws: invites.some(({ id }) => id === invite),
    leaving: members.filter((it) => it.inviteId === invite && it.role === 'member'),
  };
}
