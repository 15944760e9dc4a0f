import { readKnownFolders } from '@rockpool/protocol/live';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { PartOf } from '../../engine/feature.ts';
import type { PlatformWithTopics } from '../program-topics/api.ts';
import type { sharedFolders } from './api.ts';

export function start({ platform }: FeatureContext): PartOf<typeof sharedFolders> {
  // A topic has one listener, and in an agent that is the code that keeps the folders.
  const { topics }: PlatformWithTopics = platform;
  if (topics?.['folders']) return {};
  return {
    pool: (room) => {
      let names: readonly string[] = [];
      const { host } = room.topics.add('folders', (host) => ({
        host,
        onAnnounced: () => host.changed(),
        onFrame() {},
        wanted: () => [],
        stop() {},
      }));
      const view = () => {
        const all = [...host.announced()].flatMap(([device, body]) =>
          host.isBlocked(device) ? [] : readKnownFolders(body).known.map(({ name }) => name),
        );
        names = reuseIfEqual(names, [...new Set(all)].sort());
        return names.length > 0 ? { sharedFolders: names } : {};
      };
      return { view };
    },
  };
}
