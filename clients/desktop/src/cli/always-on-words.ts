// What an agent tells a person about being always on, its disk limit, and what it waits for when it is new.

import {
  type AlwaysOnNews,
  bytesInWords,
  type ClientView,
  countInWords,
} from '@rockpool/client-core';
import type { AgentMode } from '../agent/always-on-settings.ts';

export function modeInWords({ isAlwaysOn, diskLimitBytes }: AgentMode): string {
  const limit = Number.isFinite(diskLimitBytes)
    ? `a disk limit of ${bytesInWords(diskLimitBytes)}`
    : 'no disk limit';
  return `This device ${isAlwaysOn ? 'is always on, with' : 'has'} ${limit}.`;
}

export function newsInWords(news: AlwaysOnNews): string {
  switch (news.event) {
    case 'deleted':
    case 'skipped': {
      const { pool, name, size } = news;
      const file =
        pool === undefined ? 'A file that no pool offers any more' : `${pool.name}  ${name}`;
      const what =
        news.event === 'deleted'
          ? 'was deleted here to stay within the disk limit'
          : 'is not downloaded, because it does not fit into the disk limit';
      return `${file} (${bytesInWords(size)}) ${what}.`;
    }
    case 'overLimit':
      return 'Messages and your own files alone exceed the disk limit, or less than 1 GB of the disk is free. Messages still arrive; files do not.';
    case 'offering': {
      if (news.refusal === undefined)
        return 'People on this server can have their new pools kept here.';
      const { code, message, remedy } = news.refusal;
      const reason = REFUSALS[code] ?? `${message} ${remedy}`;
      return `This device is not offered to others. ${reason}`;
    }
    case 'keeping':
      return `Somebody has asked this device to keep a pool (${news.pool.id.slice(0, 8)}). It is a member now.`;
    case 'notJoined':
      return `Somebody has asked this device to keep a pool, but it could not join. ${news.refusal.message} (${news.refusal.code})`;
    case 'abandoned':
      return `This device has left ${news.pool.name}, because nobody else is in it.`;
  }
}

const REFUSALS: Readonly<Record<string, string>> = {
  AUTH_NOT_ADMIN: 'Its account is no administrator: see `rockpool accounts promote`.',
  CHAIN_QUOTA: 'Its account is in as many pools as it may be: see `rockpool pools leave`.',
};

/** Undefined if the device waits for nothing, or does not know yet for what. */
export function firstSyncInWords({ me }: ClientView): string | undefined {
  if (me?.firstSync === undefined) return undefined;
  const { deviceIds, poolIds } = me.firstSync;
  const devices = me.devices.filter(({ deviceId }) => deviceIds.includes(deviceId));
  const parts = [
    devices.length > 0 &&
      `your notes and settings from ${devices.map(({ name, kind }) => name ?? `your ${kind}`).join(' or ')}`,
    poolIds.length > 0 &&
      `the messages of ${countInWords(poolIds.length, 'pool', 'pools')} from any member`,
  ].filter(Boolean);
  return parts.length === 0
    ? undefined
    : `This device is new. It waits for ${parts.join(', and for ')}.`;
}
