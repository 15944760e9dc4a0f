// Makes the parts that work with the backup of one pool.

import type { Room } from '../../pool/room.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { Box } from '../box.ts';
import { DueDrops } from '../drops.ts';
import { type PartEvents, partsOfBox } from '../parts.ts';
import type { MailboxService } from '../service.ts';
import { Switch } from '../switch.ts';
import { RecordUploader } from '../upload-records.ts';

export type Parts = ReturnType<typeof createParts>;

export function createParts(service: MailboxService, room: Room, events: PartEvents) {
  const box = new Box(service, room, () => {}, ['key', 'records']);
  const { recordFetcher, switch: setting, ...shared } = partsOfBox(service, room, box, events);
  // A backup is for a device that has nothing.
  const needs = {
    of: async () => [{ user: room.userId, from: 0 }],
    isOwn: (logKey: string) => room.members.newestId(deviceOf(logKey)) === room.deviceId,
  };
  return {
    ...{ ...shared, needs, setting, fetcher: recordFetcher },
    mailboxSetting: new Switch(room, new Box(service, room, () => {}), events.onSwitched),
    drops: new DueDrops(room, '/backup'),
    uploader: new RecordUploader({ ...shared, needs }),
  };
}
