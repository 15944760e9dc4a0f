// Creates the components that work with the backup of one pool.

import type { OpenPool } from '../../pool/open-pool.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { type ComponentEvents, componentsOfNamespace } from '../components.ts';
import { DueDrops } from '../drops.ts';
import { Namespace } from '../namespace.ts';
import type { MailboxService } from '../service.ts';
import { Switch } from '../switch.ts';
import { RecordUploader } from '../upload-records.ts';

export type Components = ReturnType<typeof createComponents>;

export function createComponents(
  service: MailboxService,
  openPool: OpenPool,
  events: ComponentEvents,
) {
  const namespace = new Namespace(service, openPool, () => {}, ['key', 'records']);
  const {
    recordFetcher,
    switch: setting,
    ...shared
  } = componentsOfNamespace(service, openPool, namespace, events);
  // The backup needs every log from seq 0, because it must serve a device that has nothing.
  const needs = {
    of: async () => [{ user: openPool.userId, from: 0 }],
    isOwn: (logKey: string) => openPool.members.newestId(deviceOf(logKey)) === openPool.deviceId,
  };
  return {
    ...{ ...shared, needs, setting, fetcher: recordFetcher },
    mailboxSetting: new Switch(
      openPool,
      new Namespace(service, openPool, () => {}),
      events.onSwitched,
    ),
    drops: new DueDrops(openPool, '/backup'),
    uploader: new RecordUploader({ ...shared, needs }),
  };
}
