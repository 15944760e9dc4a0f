// Reports edits and reactions for messages that are too old to be in a pool's view. A program that watches the pool by
// comparing successive views would otherwise miss them.

import { toHex } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { LATE_ENTRIES_MAX } from '../../pool/limits.ts';
import type { PoolWithMessages } from '../../pool/open-pool.ts';
import type { StoredRecord } from '../../records/logs/device-log.ts';
import { shownTime } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { asEmoji } from '../reactions/emoji.ts';
import type { LateChange, lateChanges } from './api.ts';

export function start({
  platform,
  session,
}: FeatureContext): DevicePluginOf<typeof lateChanges, PoolWithMessages> {
  return {
    pool: (openPool) => {
      // Relations from before the pool opened are skipped, or else a device that fetches a long history would look up
      // the message of every relation.
      const sinceMs = session.nowMs();
      let unpublished: readonly LateChange[] = [];
      const report = async (record: StoredRecord) => {
        const change = await changeIn(openPool, record);
        if (change === undefined || unpublished.length >= LATE_ENTRIES_MAX) return;
        unpublished = [...unpublished, change];
        openPool.changed();
      };
      const add = (record: StoredRecord, isNew: boolean) => {
        if (isNew && openPool.entries.window.hasOlder && shownTime(record).ms >= sinceMs)
          logOf(platform, 'late-changes').spawn(report(record), 'An older text was not read.');
      };
      openPool.events.on('published', () => {
        unpublished = [];
      });
      return {
        readers: [{ add }],
        view: () => (unpublished.length > 0 ? { lateChanges: unpublished } : {}),
      };
    },
  };
}

async function changeIn(
  { entries, authors }: PoolWithMessages,
  record: StoredRecord,
): Promise<LateChange | undefined> {
  const body = secondBodyOf(record);
  if (body?.kind !== 'edit' && body?.kind !== 'reaction') return undefined;
  const entry = await entries.stored.withId(toHex(body.of));
  const userId = authors.authorOf(record);
  if (entry?.kind !== 'text' || entry.whisperTo || userId === undefined) return undefined;
  if (entries.window.newest().some(({ id }) => id === entry.id)) return undefined;
  const change = { entryId: entry.id, timeMs: entry.timeMs };
  if (body.kind === 'edit')
    return body.text === entry.text && userId === entry.author.userId ? change : undefined;
  const emoji = asEmoji(body.emoji);
  return emoji === undefined
    ? undefined
    : { ...change, reaction: { userId, emoji, isOn: body.on === 1 } };
}
