// Makes the mailbox's parts anew for the backup of one pool.

import type { FeatureContext } from '../../engine/context.ts';
import type { Room } from '../../pool/room.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { Box } from '../mailbox/box.ts';
import { DueDrops } from '../mailbox/drops.ts';
import { RecordFetcher } from '../mailbox/fetch-records.ts';
import { Keys } from '../mailbox/keys.ts';
import { Removals } from '../mailbox/removals.ts';
import type { MailboxService } from '../mailbox/service.ts';
import { StreamIndex } from '../mailbox/stream-index.ts';
import { Switch } from '../mailbox/switch.ts';
import type { PoolCounts } from '../mailbox/upload-counts.ts';
import { RecordUploader } from '../mailbox/upload-records.ts';

export interface PartsHost {
  readonly engine: FeatureContext;
  readonly service: MailboxService;
  readonly room: Room;
  readonly counts: PoolCounts;
}

export type Parts = ReturnType<typeof createParts>;

export function createParts(host: PartsHost, maySeal: () => boolean, onSwitched: () => void) {
  const { engine, service, room } = host;
  const box = new Box(service, room, () => {}, ['key', 'records']);
  const isFollowed = () => engine.connectedPool(room.ref) !== undefined;
  const keys = new Keys({ room, box, isFollowed, maySeal });
  const index = new StreamIndex(box, keys);
  // A backup is for a device that has nothing.
  const needs = {
    of: async () => [{ user: room.userId, from: 0 }],
    isOwn: (logKey: string) => room.members.newestId(deviceOf(logKey)) === room.deviceId,
  };
  const common = { ...host, box, keys, index, needs };
  const fetcher = new RecordFetcher(room, box, index);
  return {
    ...common,
    fetcher,
    setting: new Switch(room, box, onSwitched),
    mailboxSetting: new Switch(room, new Box(service, room, () => {}), onSwitched),
    drops: new DueDrops(room, '/backup'),
    removals: new Removals(room, box, index, fetcher),
    uploader: new RecordUploader(common),
  };
}
