// Creates the components that work with the mail of one pool.

import type { OpenPool } from '../../pool/open-pool.ts';
import { type ComponentEvents, componentsOfNamespace } from '../components.ts';
import { Drops } from '../drops.ts';
import { FileFetcher } from '../fetch-files.ts';
import type { BackupRoute } from '../file-routes.ts';
import { Namespace } from '../namespace.ts';
import { Needs } from '../needs.ts';
import { Offers } from '../offers.ts';
import { OwnItems } from '../own-items.ts';
import type { MailboxService } from '../service.ts';
import { Statuses } from '../statuses.ts';
import { FileUploader } from '../upload-files.ts';
import { RecordUploader } from '../upload-records.ts';

export type Components = ReturnType<typeof createComponents>;

/** A feature implements this interface if it has its own streams in the pool's namespace. */
export interface NamespaceUser {
  /** If this is true, the namespace is listed even though this device may not know yet whether the mailbox is on. */
  readonly needsListing: boolean;
  /** This is true while the feature has not fetched what it expects. */
  readonly isAwaiting: boolean;
  /** This runs after each listing, before the mail is read. */
  fetch(): Promise<void>;
}

export function createComponents(
  service: MailboxService,
  openPool: OpenPool,
  events: ComponentEvents & { onListed(): void },
  backup: () => BackupRoute,
) {
  const shared = componentsOfNamespace(
    service,
    openPool,
    new Namespace(service, openPool, events.onListed),
    events,
  );
  const { namespace, keys, index } = shared;
  const statuses = new Statuses(openPool, namespace, keys);
  const [needs, offers, ownItems] = [
    new Needs(openPool, statuses),
    new Offers(openPool),
    new OwnItems(openPool),
  ];
  const common = { ...shared, statuses, needs, offers, ownItems, backup };
  const fileBytesMax = () => (typeof service.offer === 'object' ? service.offer.fileBytesMax : 0);
  return {
    ...common,
    users: new Set<NamespaceUser>(),
    drops: new Drops(common),
    recordUploader: new RecordUploader(common),
    fileFetcher: new FileFetcher(openPool, namespace, index, offers),
    fileUploader: new FileUploader({ ...common, fileBytesMax }),
  };
}
