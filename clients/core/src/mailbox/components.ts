// Makes the parts that a pool's mailbox and its backup both have.

import type { OpenPool } from '../pool/open-pool.ts';
import type { Box } from './box.ts';
import { RecordFetcher } from './fetch-records.ts';
import { Keys } from './keys.ts';
import { Removals } from './removals.ts';
import type { MailboxService } from './service.ts';
import { StreamIndex } from './stream-index.ts';
import { Switch } from './switch.ts';

export interface ComponentEvents {
  maySeal(): boolean;
  onSwitched(): void;
}

export function componentsOfBox(
  service: MailboxService,
  openPool: OpenPool,
  box: Box,
  events: ComponentEvents,
) {
  const isFollowed = () => service.engine.connectedPool(openPool.ref) !== undefined;
  const keys = new Keys({ openPool, box, isFollowed, maySeal: events.maySeal });
  const index = new StreamIndex(box, keys);
  const recordFetcher = new RecordFetcher(openPool, box, index);
  return {
    ...{ service, openPool, box, keys, index, recordFetcher },
    counts: service.countsOf(`${openPool.id}/${box.isBackup}`),
    switch: new Switch(openPool, box, events.onSwitched),
    removals: new Removals(openPool, box, index, recordFetcher),
  };
}
