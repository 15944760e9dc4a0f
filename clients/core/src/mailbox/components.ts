// Creates the components that a pool's mailbox and its backup both have.

import type { OpenPool } from '../pool/open-pool.ts';
import { RecordFetcher } from './fetch-records.ts';
import { Keys } from './keys.ts';
import type { Namespace } from './namespace.ts';
import { Removals } from './removals.ts';
import type { MailboxService } from './service.ts';
import { StreamIndex } from './stream-index.ts';
import { Switch } from './switch.ts';

export interface ComponentEvents {
  mayEncrypt(): boolean;
  onSwitched(): void;
}

export function componentsOfNamespace(
  service: MailboxService,
  openPool: OpenPool,
  namespace: Namespace,
  events: ComponentEvents,
) {
  const isFollowed = () => service.engine.connectedPool(openPool.ref) !== undefined;
  const keys = new Keys({ openPool, namespace, isFollowed, mayEncrypt: events.mayEncrypt });
  const index = new StreamIndex(namespace, keys);
  const recordFetcher = new RecordFetcher(openPool, namespace, index);
  return {
    ...{ service, openPool, namespace, keys, index, recordFetcher },
    counts: service.countsOf(`${openPool.id}/${namespace.isBackup}`),
    switch: new Switch(openPool, namespace, events.onSwitched),
    removals: new Removals(openPool, namespace, index, recordFetcher),
  };
}
