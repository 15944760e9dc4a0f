// Topics whose code is not in the engine but in the program that runs it, such as the shared folders of an agent.

import type { Bytes } from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import type { MeshDevice } from '../../net/mesh/mesh-deps.ts';
import type { FileConnection, Peer } from '../../net/mesh/peer.ts';
import type { LivePeer, Topic, TopicDeps } from '../../pool/live/topic.ts';

/** A topic of the program itself, whose code is not in the engine. It may also use the connections for files. */
export interface ProgramTopic extends Topic {
  /** False if the frame is not for this topic. The frame's bytes are valid only during the call. */
  onBulk(peer: LivePeer, frame: Bytes): boolean;
  /** A connection for files has opened, or can take more data again. */
  onBulkReady(peer: LivePeer): void;
  /** What was on its way on an extra connection is lost. */
  onExtraClosed(peer: LivePeer): void;
}

export interface ProgramTopicDeps extends TopicDeps {
  /** The connections for files to a device of `peers`. */
  files(peer: LivePeer): FileConnection & Pick<Peer, 'extra'>;
  /** Whether the servers report the device. */
  isOnline(id: string): boolean;
  /** A device of a member or former member, expired or not. */
  knownDevice(id: string): MeshDevice | undefined;
  describe(id: string): DeviceDescription;
  /** [CHAT-7] Whether the pool was this person's private chat, and the device is that of somebody who came later. */
  isNewToChat?(id: string): boolean;
  /** Whether a server has confirmed this device's clock. */
  isClockRight(): boolean;
}

export interface DeviceDescription {
  /** The device's newest id. It gets another one with each renewal of its keys. */
  readonly id: string;
  readonly name: string | undefined;
  readonly person: string;
  /** It was shut out, or its person is no member. A device whose keys have only expired is not removed. */
  readonly isRemoved: boolean;
}

export interface PlatformWithTopics extends Platform {
  /** By name. Each is made once for each pool that opens, and may use its host only after that call. */
  readonly topics?: Readonly<Record<string, (deps: ProgramTopicDeps) => ProgramTopic>>;
}

export const programTopics = { name: 'program-topics', actions: {} } as const;
