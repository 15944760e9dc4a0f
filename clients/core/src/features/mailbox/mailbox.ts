import type { EngineContext } from '../../engine/context.ts';
import type { PartOf } from '../../engine/feature.ts';
import type { mailbox } from './api.ts';
import { MailboxService } from './service.ts';
import { Visit } from './visit.ts';

export function start(engine: EngineContext): PartOf<typeof mailbox> {
  const service = new MailboxService(engine);
  /** By pool (hex). New keys replace a room, and its visit with it. */
  const visits = new Map<string, Visit>();
  return {
    me: () => (typeof service.offer === 'object' ? { mailbox: service.offer } : {}),
    pool: (room) => {
      const visit = new Visit(engine, service, room);
      visits.set(room.id, visit);
      return visit;
    },
    onOnline: () => {
      for (const visit of visits.values()) visit.onOnline();
      service.onOnline();
    },
    onPoolsRead: () => service.onPoolsRead(),
    onMembersRead: () => {
      service.hasReadChains = true;
      for (const visit of visits.values()) visit.onServiceChanged();
    },
    onFileChanged: () => {
      for (const visit of visits.values()) visit.onFileChanged();
    },
    stop: () => service.stop(),
  };
}
