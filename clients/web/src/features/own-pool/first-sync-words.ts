import type { FirstSync, Me, OwnDeviceView, PoolView } from '@rockpool/client-core';
import { countInWords, listInWords } from '../../ui/words.ts';

const NAMED_MAX = 3;
/** For devices whose names have not arrived yet. */
const UNNAMED = {
  browser: 'your other browser',
  desktop: 'your computer',
  phone: 'your phone',
  anchor: 'your always-on device',
} as const;

type Device = Pick<OwnDeviceView, 'deviceId' | 'name' | 'kind' | 'online'>;
type Pool = Pick<PoolView, 'id' | 'name' | 'hasInventedName'>;

/** Whether notes and settings have not arrived yet. */
export function awaitsOwnDevice(me: Me | undefined): boolean {
  return (me?.firstSync?.deviceIds.length ?? 0) > 0;
}

/** What a new device waits for, and what the person can do about it. */
export function firstSyncInWords(
  { deviceIds, poolIds }: FirstSync,
  devices: readonly Device[],
  pools: readonly Pool[],
): string {
  const sentences = [
    devicesSentence(devices.filter(({ deviceId }) => deviceIds.includes(deviceId))),
    poolsSentence(pools.filter(({ id }) => poolIds.includes(id))),
  ];
  return sentences.join(' ').trim() || 'It asks the servers for your pools.';
}

function devicesSentence(devices: readonly Device[]): string {
  if (devices.length === 0) return '';
  const nameOf = ({ name, kind }: Device) => name ?? UNNAMED[kind];
  const online = devices.find((device) => device.online);
  if (online !== undefined) return `Your notes and settings are coming from ${nameOf(online)}.`;
  const names = [...new Set(devices.map(nameOf))];
  const shown = names.length > NAMED_MAX ? [...names.slice(0, NAMED_MAX), 'another device'] : names;
  return `To get your notes and settings, open Rockpool on ${listInWords(shown, 'disjunction')}.`;
}

function poolsSentence(pools: readonly Pool[]): string {
  if (pools.length === 0) return '';
  const names = pools
    .filter(({ hasInventedName }) => !hasInventedName)
    .slice(0, NAMED_MAX)
    .map(({ name }) => `“${name}”`);
  const more = names.length === 0 ? '' : 'more ';
  const rest = pools.length - names.length;
  if (rest > 0) names.push(countInWords(rest, `${more}pool`, `${more}pools`));
  return `The messages of ${listInWords(names)} arrive when one of your devices or a member is online.`;
}
