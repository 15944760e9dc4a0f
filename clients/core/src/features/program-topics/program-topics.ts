// Adds the host program's topics, such as an agent's shared folders, to each open pool. Forwards the events of the bulk
// connections, which carry file content, to those topics.

import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import type { Peer } from '../../net/mesh/peer.ts';
import type { TopicDeps } from '../../pool/live/topic.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { PlatformWithTopics, ProgramTopicDeps, programTopics } from './api.ts';

export function start({
  platform,
}: FeatureContext): DevicePluginOf<typeof programTopics, OpenPool> {
  const { topics = {} }: PlatformWithTopics = platform;
  return {
    pool: (openPool) => {
      const all = Object.entries(topics).map(([name, create]) =>
        openPool.topics.add(name, (deps) => create(depsOf(openPool, deps))),
      );
      const onBulkReady = (peer: Peer) => () => {
        for (const topic of all) topic.onBulkReady(peer);
      };
      return {
        onPeer: (peer) => ({
          onBulk: (frame) => all.some((topic) => topic.onBulk(peer, frame)),
          onBulkOpen: onBulkReady(peer),
          onBulkDrained: onBulkReady(peer),
          onExtraClosed: () => {
            for (const topic of all) topic.onExtraClosed(peer);
          },
        }),
      };
    },
  };
}

export function depsOf(openPool: OpenPool, deps: TopicDeps): ProgramTopicDeps {
  const { members, authors, deviceNames } = openPool;
  const { mesh, session } = openPool.deps;
  return {
    ...deps,
    // The cast is safe, because the pool passes complete `Peer` objects to its topics.
    files: (peer) => peer as Peer,
    isOnline: (device) => mesh.isOnline(openPool.id, device),
    knownDevice: (device) => members.device(device),
    describe: (device) => {
      const id = members.newestId(device);
      return {
        id,
        name: deviceNames.of(id) ?? deviceNames.of(device),
        person: openPool.people.person(authors.userOf(device) ?? '').name,
        isRemoved: members.isRemoved(device),
      };
    },
    isNewToChat: (device) => openPool.keeping.chatClosedTo(authors.userOf(device)) !== undefined,
    isClockRight: () => session.isClockRight,
  };
}
