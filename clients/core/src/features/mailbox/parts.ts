// Makes the parts that work with the box of one pool.

import type { FeatureContext } from '../../engine/context.ts';
import type { Room } from '../../pool/room.ts';
import { Box } from './box.ts';
import { Drops } from './drops.ts';
import { FileFetcher } from './fetch-files.ts';
import { RecordFetcher } from './fetch-records.ts';
import { Keys } from './keys.ts';
import { Needs } from './needs.ts';
import { Offers } from './offers.ts';
import { OwnItems } from './own-items.ts';
import { Removals } from './removals.ts';
import type { MailboxService } from './service.ts';
import { Statuses } from './statuses.ts';
import { StreamIndex } from './stream-index.ts';
import { Switch } from './switch.ts';
import type { PoolCounts } from './upload-counts.ts';
import { FileUploader } from './upload-files.ts';
import { RecordUploader } from './upload-records.ts';

export type Parts = ReturnType<typeof createParts>;

/** Another feature that has streams in the box. */
export interface BoxUser {
  /** It expects something in the box, even if this device knows no setting of the mailbox. */
  readonly needsLook: boolean;
  /** Runs after each look, before the mail is read. */
  fetch(): Promise<void>;
  /** The mailbox has come or gone, answers again, or may now be written to. */
  onServiceChanged(): void;
}

interface PartEvents {
  maySeal(): boolean;
  onLooked(): void;
  onSwitched(): void;
}

export function createParts(
  engine: FeatureContext,
  service: MailboxService,
  room: Room,
  counts: PoolCounts,
  events: PartEvents,
) {
  const box = new Box(service, room, events.onLooked);
  const isFollowed = () => engine.connectedPool(room.ref) !== undefined;
  const keys = new Keys({ room, box, isFollowed, maySeal: events.maySeal });
  const index = new StreamIndex(box, keys);
  const statuses = new Statuses(room, box, keys);
  const [needs, offers, left] = [new Needs(room, statuses), new Offers(room), new OwnItems(room)];
  const common = { room, service, box, keys, index, statuses, needs, offers, left, counts };
  const fileBytesMax = () => (typeof service.offer === 'object' ? service.offer.fileBytesMax : 0);
  const recordFetcher = new RecordFetcher(room, box, index);
  return {
    ...common,
    engine,
    users: new Set<BoxUser>(),
    switch: new Switch(room, box, events.onSwitched),
    drops: new Drops(common),
    recordFetcher,
    removals: new Removals(room, box, index, recordFetcher),
    recordUploader: new RecordUploader(common),
    fileFetcher: new FileFetcher(room, box, index, offers),
    fileUploader: new FileUploader({ ...common, fileBytesMax }),
  };
}
