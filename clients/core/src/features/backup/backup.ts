import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { PartOf } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';
import { mailboxServiceOf } from '../mailbox/service.ts';
import { type PoolCounts, UploadCounts } from '../mailbox/upload-counts.ts';
import type { backup } from './api.ts';
import { BackupInPool } from './in-pool.ts';

export function start(engine: FeatureContext, { scope }: SignIn): PartOf<typeof backup> {
  const service = mailboxServiceOf(engine, scope);
  const open = new Set<BackupInPool>();
  /** They outlast the rooms. */
  const allCounts = new Map<Id, PoolCounts>();
  const newCounts = () => new UploadCounts(engine.platform.clock);
  const tell = (event: (part: BackupInPool) => void) => {
    for (const part of open) event(part);
  };
  return {
    pool: (room, summary) => {
      const counts = allCounts.get(room.id) ?? { records: newCounts(), files: newCounts() };
      const part = new BackupInPool({ engine, service, room, counts }, summary?.memos.backup);
      allCounts.set(room.id, counts);
      open.add(part);
      room.scope.own({ stop: () => void open.delete(part) });
      return part;
    },
    onOnline: () => tell((part) => part.onOnline()),
    onFileChanged: (fileId) => tell((part) => part.onFileChanged(fileId)),
    stop: service.listen(() => tell((part) => part.onServiceChanged())),
  };
}
