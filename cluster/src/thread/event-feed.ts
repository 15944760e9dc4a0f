// Sends the node's events to the application's thread. If that thread is too busy, events are dropped, and
// their groups are reported as replaced once there is capacity again, so that the application reads their
// rows again.

import type { Bytes, Cluster, ClusterEvent } from '../ports.ts';
import type { EventRecord, FromCluster } from './messages.ts';

const EVENT_BYTES_WAITING_MAX = 33_554_432;
/** Above this limit messages from other nodes are dropped. */
const MESSAGE_BYTES_WAITING_MAX = 8_388_608;

export interface FeedPort {
  readonly waitingBytes: number;
  copy(bytes: Bytes): Bytes;
  post(message: FromCluster): void;
  postRecord(event: EventRecord): void;
}

export class EventFeed {
  readonly #port: FeedPort;
  readonly #groupsWithDroppedEvents = new Set<number>();

  constructor(cluster: Cluster, port: FeedPort) {
    this.#port = port;
    const { nodes } = cluster;
    cluster.onEvent((event) => this.#event(event));
    cluster.onReplaced((group) => port.post(['replaced', group]));
    cluster.onLeadership((group, leader) => port.post(['leadership', group, leader]));
    cluster.onClusterVersion((clusterVersion) => port.post(['level', clusterVersion]));
    nodes.onMessage((nodeId, message) => {
      if (port.waitingBytes > MESSAGE_BYTES_WAITING_MAX) return;
      port.post(['message', nodeId, port.copy(message)]);
    });
    nodes.onPeerChange((peer) => port.post(['peer', peer, nodes.peers()]));
    nodes.onMembersChange(() => port.post(['members', nodes.peers()]));
  }

  /** The application's thread has handled some of the queue. */
  capacityFreed(): void {
    if (
      this.#groupsWithDroppedEvents.size === 0 ||
      this.#port.waitingBytes > EVENT_BYTES_WAITING_MAX / 2
    )
      return;
    for (const group of this.#groupsWithDroppedEvents) this.#port.post(['replaced', group]);
    this.#groupsWithDroppedEvents.clear();
  }

  #event({ group, slot, index, event }: ClusterEvent): void {
    const isFull = this.#port.waitingBytes > EVENT_BYTES_WAITING_MAX;
    if (isFull || this.#groupsWithDroppedEvents.has(group))
      this.#groupsWithDroppedEvents.add(group);
    else this.#port.postRecord(['event', group, slot, index, event]);
  }
}
