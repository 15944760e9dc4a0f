// Puts the state of a new device's first sync into words.

import type { FirstSync, OwnDeviceView, PoolView } from '@rockpool/client-core';
import { listInWords } from '../../ui/words.ts';
import { t } from './texts.ts';

const NAMED_MAX = 3;

type Device = Pick<OwnDeviceView, 'deviceId' | 'name' | 'kind' | 'online'>;
type Pool = Pick<PoolView, 'id' | 'name' | 'hasInventedName' | 'chat'>;

/** Returns what the new device is waiting for, and what the person can do about it. */
export function firstSyncInWords(
  { deviceIds, poolIds }: FirstSync,
  devices: readonly Device[],
  pools: readonly Pool[],
): string {
  const sentences = [
    devicesSentence(devices.filter(({ deviceId }) => deviceIds.includes(deviceId))),
    poolsSentence({ poolIds }, pools),
  ];
  return sentences.join(' ').trim() || t('asksServers');
}

function devicesSentence(devices: readonly Device[]): string {
  if (devices.length === 0) return '';
  const nameOf = ({ name, kind }: Device) => name ?? t(`unnamed.${kind}`);
  const online = devices.find((device) => device.online);
  if (online !== undefined) return t('comingFrom', { device: nameOf(online) });
  const names = [...new Set(devices.map(nameOf))];
  const shown =
    names.length > NAMED_MAX ? [...names.slice(0, NAMED_MAX), t('anotherDevice')] : names;
  return t('openOn', { devices: listInWords(shown, 'disjunction') });
}

export function poolsSentence(
  { poolIds }: Pick<FirstSync, 'poolIds'>,
  all: readonly Pool[],
): string {
  const pools = all.filter(({ id }) => poolIds.includes(id));
  if (pools.length === 0) return '';
  const names = pools
    .filter(({ hasInventedName, chat }) => !hasInventedName && !chat?.partner.isNameUnknown)
    .slice(0, NAMED_MAX)
    .map(({ name }) => t('quoted', { name }));

  const rest = pools.length - names.length;
  if (rest > 0) names.push(t(names.length === 0 ? 'pools' : 'morePools', { count: rest }));
  return t('messagesArrive', { pools: listInWords(names) });
}
