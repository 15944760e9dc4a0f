// Connects what happens live in a pool with its members, rules and connections.

import { toHex } from '@rockpool/protocol';
import { Board } from '../features/board/board.ts';
import { Broadcasts } from '../features/broadcasts/broadcasts.ts';
import { PoolCall } from '../features/calls/call.ts';
import type { Peer } from '../net/mesh/peer.ts';
import type { PoolView } from '../view/client.ts';
import type { DeviceDescription, PlatformWithTopics, ProgramTopic } from './live/topic.ts';
import { Topics } from './live/topics.ts';
import type { RoomParts } from './room-parts.ts';

export class RoomLive {
  readonly topics: Topics;
  readonly board: Board;
  readonly broadcasts: Broadcasts;
  readonly call: PoolCall;
  readonly ofProgram: readonly ProgramTopic[];

  constructor(parts: RoomParts, changed: () => void) {
    const { host, pool, self, members, authors, rules, ignored } = parts;
    const { clock, random, crypto } = host.platform;
    const userOf = (device: string) => authors.userOf(device) ?? '';
    const isOwner = (device: string) =>
      members.isOwn || members.all().get(userOf(device))?.entry.role === 'owner';
    this.topics = new Topics({
      ...{ clock, random, crypto, isOwner, changed },
      pool: pool[1],
      self: toHex(self.device),
      sign: (message) => host.sign(message),
      serverMs: () => host.session.nowMs(),
      device: (id) => members.activeDevice(id, host.session.nowMs()),
      isReachable: (device) => host.mesh.isReachable(toHex(pool[1]), device),
      mayWrite: (device) => rules.current.writers === 'everybody' || isOwner(device),
      isBlocked: (device) => ignored.isBlocked(userOf(device)),
      relayQuota: host.relayQuota,
      onWantedChanged: meshUpdater(parts),
    });
    this.board = this.topics.add('board', (topic) => new Board(topic, parts.boardRecords));
    this.broadcasts = this.topics.add('broadcast', (topic) => new Broadcasts(topic));
    const paths = {
      paths: () => host.paths.current(),
      hidesAddress: () => host.paths.hidesAddress,
    };
    this.call = this.topics.add('call', (topic) => new PoolCall({ ...topic, ...paths }));
    const { topics = {} }: PlatformWithTopics = host.platform;
    this.ofProgram = Object.entries(topics).map(([name, create]) =>
      this.topics.add(name, (topic) =>
        // RoomPeers adds whole peers.
        create({
          ...topic,
          files: (peer) => peer as Peer,
          isOnline: (id) => host.mesh.isOnline(toHex(pool[1]), id),
          knownDevice: (id) => members.device(id),
          describe: (id) => describe(parts, id),
          isClockRight: () => host.session.isClockRight,
        }),
      ),
    );
  }

  /** Whether this device takes part in a call or a broadcast. */
  get isRunning(): boolean {
    return this.call.isJoined || this.broadcasts.isRunning;
  }

  view(): Partial<PoolView> {
    const broadcasts = this.broadcasts.view();
    const callers = this.call.view();
    const boardUserIds = this.board.userIds;
    return {
      ...(boardUserIds.length > 0 && { boardUserIds }),
      ...(broadcasts.length > 0 && { broadcasts }),
      ...(callers.length > 0 && { callers }),
    };
  }
}

/** The update runs later, because the mesh may be in the middle of one. */
function meshUpdater({ host, pool }: RoomParts): () => void {
  let isDue = false;
  return () => {
    if (isDue) return;
    isDue = true;
    host.platform.clock.after(0, () => {
      isDue = false;
      host.mesh.updateConnections(pool);
    });
  };
}

function describe({ members, authors, entries }: RoomParts, device: string): DeviceDescription {
  const id = members.newestId(device);
  return {
    id,
    name: entries.deviceNames.of(id) ?? entries.deviceNames.of(device),
    person: entries.people.person(authors.userOf(device) ?? '').name,
    isRemoved: members.isRemoved(device),
  };
}
