// Makes the parts that work with the backup of one pool.

import type { OpenPool } from '../../pool/open-pool.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { Box } from '../box.ts';
import { type ComponentEvents, componentsOfBox } from '../components.ts';
import { DueDrops } from '../drops.ts';
import type { MailboxService } from '../service.ts';
import { Switch } from '../switch.ts';
import { RecordUploader } from '../upload-records.ts';

export type Components = ReturnType<typeof createComponents>;

export function createComponents(
  service: MailboxService,
  openPool: OpenPool,
  events: ComponentEvents,
) {
  const box = new Box(service, openPool, () => {}, ['key', 'records']);
  const {
    recordFetcher,
    switch: setting,
    ...shared
  } = componentsOfBox(service, openPool, box, events);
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
