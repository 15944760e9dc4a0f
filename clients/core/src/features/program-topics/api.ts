// Lets the program that hosts the engine add its own topics, which are protocols between a pool's connected devices.
// An agent's shared folders are one example.

import type { Bytes } from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import type { MeshDevice } from '../../net/mesh/mesh-deps.ts';
import type { FileConnection, Peer } from '../../net/mesh/peer.ts';
import type { LivePeer, Topic, TopicDeps } from '../../pool/live/topic.ts';

/** Unlike the engine's own topics, a program's topic may also use the bulk connections, which carry file content. */
export interface ProgramTopic extends Topic {
  /** Returns false if the frame is not for this topic. The frame's bytes are valid only during the call. */
  onBulk(peer: LivePeer, frame: Bytes): boolean;
  /** Called when a bulk connection has opened, or can accept more data again. */
  onBulkReady(peer: LivePeer): void;
  /** Called when one of the additional connections for file transfers has closed. Data in flight on it is lost. */
  onExtraClosed(peer: LivePeer): void;
}

export interface ProgramTopicDeps extends TopicDeps {
  /** Returns the connections that carry file content to a connected device. */
  files(peer: LivePeer): FileConnection & Pick<Peer, 'extra'>;
  /** Returns whether the servers report the device as online. */
  isOnline(id: string): boolean;
  /** Finds a device of a member or former member, even if the device has expired. */
  knownDevice(id: string): MeshDevice | undefined;
  describe(id: string): DeviceDescription;
  /** [CHAT-7] Returns whether the pool was this person's private chat and the device belongs to somebody who joined later. */
  isNewToChat?(id: string): boolean;
  /** Returns whether a server has confirmed this device's clock. */
  isClockRight(): boolean;
}

export interface DeviceDescription {
  /** This is the device's newest id. A device gets a new id with each renewal of its keys. */
  readonly id: string;
  readonly name: string | undefined;
  readonly person: string;
  /**
   * The field is true if the device was revoked or its person is not a member. A device whose keys have only expired is
   * not removed.
   */
  readonly isRemoved: boolean;
}

export interface PlatformWithTopics extends Platform {
  /**
   * The factories are keyed by topic name. Each factory is called once for each pool that opens, and its topic may use
   * `deps` only after that call has returned.
   */
  readonly topics?: Readonly<Record<string, (deps: ProgramTopicDeps) => ProgramTopic>>;
}

export const programTopics = { name: 'program-topics', actions: {} } as const;
