// Makes the parts that a pool's mailbox and its backup both have.

import type { Room } from '../pool/room.ts';
import type { Box } from './box.ts';
import { RecordFetcher } from './fetch-records.ts';
import { Keys } from './keys.ts';
import { Removals } from './removals.ts';
import type { MailboxService } from './service.ts';
import { StreamIndex } from './stream-index.ts';
import { Switch } from './switch.ts';

export interface PartEvents {
  maySeal(): boolean;
  onSwitched(): void;
}

export function partsOfBox(service: MailboxService, room: Room, box: Box, events: PartEvents) {
  const isFollowed = () => service.engine.connectedPool(room.ref) !== undefined;
  const keys = new Keys({ room, box, isFollowed, maySeal: events.maySeal });
  const index = new StreamIndex(box, keys);
  const recordFetcher = new RecordFetcher(room, box, index);
  return {
    ...{ service, room, box, keys, index, recordFetcher },
    counts: service.countsOf(`${room.id}/${box.isBackup}`),
    switch: new Switch(room, box, events.onSwitched),
    removals: new Removals(room, box, index, recordFetcher),
  };
}
