import type { DeviceView, PoolView } from '@rockpool/client-core';
import { listInWords } from '../../ui/words.ts';
import { t } from './texts.ts';

/** A warning before a member or device with this id ends in these pools. Undefined if all that remain keep their messages. */
export function mayErase(
  pools: readonly Pick<PoolView, 'members'>[],
  ending: string,
): string | undefined {
  const erases = ({ deviceId, lacks }: DeviceView) =>
    deviceId !== ending && lacks?.includes('removals');
  const older = pools
    .flatMap(({ members }) => members)
    .filter(({ userId, devices }) => userId !== ending && devices.some(erases));
  const others = new Map(older.flatMap(({ isMe, userId, name }) => (isMe ? [] : [[userId, name]])));
  const names = [...others.values(), ...(older.some(({ isMe }) => isMe) ? [t('removal.you')] : [])];
  return names.length === 0 ? undefined : t('removal.mayErase', { names: listInWords(names) });
}

/** The same before a membership ends. That ends logs at once, so it also warns if this device has not heard of some devices. */
export function mayEraseAtOnce(
  pool: Pick<PoolView, 'members'>,
  ending: string,
): string | undefined {
  const isUnknown = ({ version, lacks }: DeviceView) =>
    version === undefined && lacks === undefined;
  const hasUnknown = pool.members.some((it) => it.userId !== ending && it.devices.some(isUnknown));
  return mayErase([pool], ending) ?? (hasUnknown ? t('removal.unknownVersions') : undefined);
}
