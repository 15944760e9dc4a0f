// Defines the person's limits for this device's transfers, and decides whether transfers are paused at a given moment.

import type { SchemaType } from '@rockpool/protocol';
import { map, oneOf, tuple, uint } from '@rockpool/protocol/schema';

export const MINUTES_PER_DAY = 24 * 60;
/**
 * This is the lowest rate limit, in bytes per second. At a lower rate, other devices would assume that the source has
 * stopped sending.
 */
export const RATE_MIN = 50_000;

const minute = uint(MINUTES_PER_DAY);
const flag = oneOf(0, 1);

/** A rate of 0 means no limit. `hours` has the start (inclusive) and the end (exclusive), in minutes after local midnight. */
export const limitsSchema = map({
  up: uint(),
  down: uint(),
  hours: tuple(minute, minute),
  pauseMetered: flag,
  pauseBattery: flag,
});
export type LimitSettings = SchemaType<typeof limitsSchema>;

export const NO_LIMITS: LimitSettings = {
  up: 0,
  down: 0,
  hours: [0, MINUTES_PER_DAY],
  pauseMetered: 0,
  pauseBattery: 0,
};

export type Pause = 'hours' | 'metered' | 'battery' | 'tray';

export interface LimitsSummary extends LimitSettings {
  readonly pause?: Pause;
}

export function pauseOf(
  { hours: [from, until], pauseMetered, pauseBattery }: LimitSettings,
  now: { readonly minute: number; readonly isMetered: boolean; readonly isBatteryLow: boolean },
): Pause | undefined {
  const [isAfter, isBefore] = [now.minute >= from, now.minute < until];
  if (!(from < until ? isAfter && isBefore : isAfter || isBefore)) return 'hours';
  if (pauseMetered && now.isMetered) return 'metered';
  return pauseBattery && now.isBatteryLow ? 'battery' : undefined;
}

/** Parses a range of hours such as `22:00-07:00`, `22-7` or `22.30 – 7`. Returns undefined if the range is invalid. */
export function parseHours(typed: string): LimitSettings['hours'] | undefined {
  const [from, until, ...more] = typed.split(/[-–]/).map((part) => {
    const [, hour, minutes = '0'] = /^(\d{1,2})(?:[:.]([0-5]\d))?$/.exec(part.trim()) ?? [];
    return Number(hour) * 60 + Number(minutes);
  });
  if (from === undefined || until === undefined || more.length > 0) return undefined;
  const isValid = from < MINUTES_PER_DAY && until <= MINUTES_PER_DAY && from !== until;
  return isValid ? [from, until] : undefined;
}
