import type { EngineContext } from '../../engine/context.ts';
import type { PartOf } from '../../engine/feature.ts';
import type { mailbox } from './api.ts';
import { MailboxInPool } from './in-pool.ts';
import { MailboxService } from './service.ts';

export function start(engine: EngineContext): PartOf<typeof mailbox> {
  const service = new MailboxService(engine);
  return {
    me: () => (typeof service.offer === 'object' ? { mailbox: service.offer } : {}),
    pool: (room) => new MailboxInPool(engine, service, room),
    onOnline: () => service.onOnline(),
    onPoolsRead: () => service.onPoolsRead(),
    onMembersRead: () => service.onMembersRead(),
    onFileChanged: (fileId) => service.onFileChanged(fileId),
    stop: () => service.stop(),
  };
}
