// Parses the --grace option of `restore` and `recover`, and builds the texts about the grace period: the time in which
// the cluster refuses new changes and collects lost ones from devices.

import { UsageError } from '@rockpool/cli';
import { GRACE_MAX_MS } from '@rockpool/protocol';
import type { GraceStatus } from '../directory/grace-queries.ts';
import type { LostStatus } from '../health/lost-changes.ts';
import { chainsOf, durationOf } from '../phrases.ts';

const HOUR_MS = 3_600_000;
const GRACE_HOURS = '24';
const HOURS_MAX = GRACE_MAX_MS / HOUR_MS;

export const GRACE_OPTION = {
  value: 'HOURS',
  help: `how long devices may bring back changes that the cluster lacks; in this time new changes are refused. 0 to ${HOURS_MAX} [${GRACE_HOURS}]; 0 only if nothing is missing`,
} as const;

export function readGrace(text = GRACE_HOURS, flag = '--grace'): number {
  const hours = /^\d{1,3}(\.\d{1,3})?$/.test(text) ? Number(text) : Number.NaN;
  if (!(hours <= HOURS_MAX)) throw new UsageError(`${flag} takes hours, from 0 to ${HOURS_MAX}`);
  return Math.round(hours * HOUR_MS);
}

/** Returns the text that is printed after a restore or recovery. */
export function graceMessage(graceMs: number): string {
  return [
    `For ${graceMs / HOUR_MS} h after its first start, the cluster refuses new changes and collects lost changes from devices.`,
    'Devices that are signed in keep working. Until the period ends, nobody can join, or sign in on a device that is new or has lost its data.',
    'rockpool status shows the time left; rockpool grace --end ends the period early.',
  ].join('\n');
}

export function lostLine({ chains, sinceMs }: LostStatus): string {
  return `the cluster has lost changes of ${chainsOf(chains)}, the oldest from ${new Date(sinceMs).toISOString()}`;
}

/** Describes the state of the grace period for `rockpool status` and `rockpool grace`. */
export function graceLines(
  { endsAtMs, chains, undecided }: GraceStatus,
  nowMs: number,
): readonly string[] {
  const lines: string[] = [];
  if (endsAtMs !== undefined) {
    const remaining = durationOf(endsAtMs - nowMs);
    const until = new Date(endsAtMs).toISOString();
    const now = 'devices bring back lost changes, and new changes are refused (CHAIN_GRACE)';
    lines.push(
      `grace period for ${remaining} more, to ${until}: ${now}; collected so far: changes of ${chainsOf(chains)}`,
    );
  } else if (chains > undecided)
    lines.push(`grace period over: histories are being chosen for ${chainsOf(chains - undecided)}`);
  if (undecided > 0) {
    lines.push(
      `you have to choose a history for ${chainsOf(undecided)} (CHAIN_UNDECIDED): rockpool branches`,
    );
  }
  return lines;
}
