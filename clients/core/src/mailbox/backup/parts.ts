// Makes the parts that work with the backup of one pool.

import type { OpenPool } from '../../pool/open-pool.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { Box } from '../box.ts';
import { DueDrops } from '../drops.ts';
import { type PartEvents, partsOfBox } from '../parts.ts';
import type { MailboxService } from '../service.ts';
import { Switch } from '../switch.ts';
import { RecordUploader } from '../upload-records.ts';

export type Parts = ReturnType<typeof createParts>;

export function createParts(service: MailboxService, openPool: OpenPool, events: PartEvents) {
  const box = new Box(service, openPool, () => {}, ['key', 'records']);
  const { recordFetcher, switch: setting, ...shared } = partsOfBox(service, openPool, box, events);
  // A backup is for a device that has nothing.
  const needs = {
    of: async () => [{ user: openPool.userId, from: 0 }],
    isOwn: (logKey: string) => openPool.members.newestId(deviceOf(logKey)) === openPool.deviceId,
  };
  return {
    ...{ ...shared, needs, setting, fetcher: recordFetcher },
    mailboxSetting: new Switch(openPool, new Box(service, openPool, () => {}), events.onSwitched),
    drops: new DueDrops(openPool, '/backup'),
    uploader: new RecordUploader({ ...shared, needs }),
  };
}
