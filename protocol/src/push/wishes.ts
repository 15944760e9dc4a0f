// Decides whether a person wants to be notified of a message. Senders, nodes and open pages all use these functions.

import { map, type SchemaType, uint } from '../encoding/schema.ts';
import type { notifyLevelSchema } from '../records/kinds/notifications.ts';

export type NotifyLevel = SchemaType<typeof notifyLevelSchema>;

const minute = uint(24 * 60 - 1);
/** Both times are minutes since midnight. `to` is the first minute that is not quiet, and may lie on the next day. */
export const quietHoursSchema = map({ from: minute, to: minute });
export type QuietHours = SchemaType<typeof quietHoursSchema>;

/** Returns the notification level of a person who has not chosen any. */
export function defaultNotifyLevel(): 'all' | 'mentions' {
  return 'all';
}

export function isWanted(level: NotifyLevel, isMentioned: boolean): boolean {
  return level === 'all' || (level === 'mentions' && isMentioned);
}

/** `zone` is an IANA time zone. An unknown zone counts as UTC. */
export function isQuiet({ from, to }: QuietHours, zone: string, nowMs: number): boolean {
  const now = minuteOfDay(zone, nowMs) ?? minuteOfDay('UTC', nowMs) ?? 0;
  return from <= to ? from <= now && now < to : from <= now || now < to;
}

function minuteOfDay(timeZone: string, nowMs: number): number | undefined {
  try {
    const style = { timeZone, hourCycle: 'h23', timeStyle: 'short' } as const;
    const [hours, minutes] = new Intl.DateTimeFormat('en', style).format(nowMs).split(':');
    return Number(hours) * 60 + Number(minutes);
  } catch {
    return undefined;
  }
}
