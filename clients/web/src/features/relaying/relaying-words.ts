// Puts this device's relaying and its quota into words.

import { findMemberDevice, type PoolView, type Relaying } from '@rockpool/client-core';
import english from '../../../messages/en/relaying.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { deviceInWords } from '../../ui/device-words.ts';
import { poolName } from '../../ui/pool-name.ts';
import { bytesInWords, timeInWords } from '../../ui/words.ts';

const t = texts('relaying', english);

const MB = 1_000_000;
const GB = 1000 * MB;
const QUOTAS = [0, 100 * MB, 500 * MB, GB, 2 * GB, 5 * GB, 20 * GB, 100 * GB];

/** The current quota is offered too, because a program may have set any value. */
export function quotaOptions(current: number) {
  return [...new Set([...QUOTAS, current])]
    .sort((a, b) => a - b)
    .map((value) => ({
      value,
      text: value === 0 ? t('off') : t('perDay', { size: bytesInWords(value) }),
    }));
}

export function relayedTodayInWords({ usedBytes, bytesPerDay }: Relaying): string {
  return t('used', { used: bytesInWords(usedBytes), quota: bytesInWords(bytesPerDay) });
}

export function stateInWords({ pause, resetMs, pairs }: Relaying): string {
  if (pause !== undefined) return t(`pause.${pause}`, { time: timeInWords(resetMs) });
  return t(pairs.length === 0 ? 'nobody' : 'pairs');
}

export function pairInWords(
  { poolId, deviceIds }: Relaying['pairs'][number],
  pools: readonly PoolView[],
): string | undefined {
  const pool = pools.find(({ id }) => id === poolId);
  if (pool === undefined) return undefined;
  const [one = '', other = ''] = deviceIds.map((id) =>
    deviceInWords(findMemberDevice(pool.members, id), pool.members),
  );
  return t('pair', { pool: poolName(pool), one, other });
}
