// What an open pool needs from the engine.

import type { Bytes, Ref } from '@rockpool/protocol';
import type { Platform } from '../base/ports.ts';
import type { RowWriter } from '../base/store/row-writer.ts';
import type { Text } from '../base/text/wording.ts';
import type { Swarm } from '../blocks/files/swarm.ts';
import type { Chains } from '../identity/chains/chains.ts';
import type { Mesh } from '../net/mesh/mesh.ts';
import type { PathChoice } from '../net/paths/path-choice.ts';
import type { RelayQuota } from '../net/paths/relay-quota.ts';
import type { Session } from '../net/session/session.ts';
import type { Notice } from '../view/client.ts';
import type { PoolView } from '../view/pool.ts';
import type { SentMessages } from './sent-messages.ts';

export interface PoolInstanceDeps {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly sent: SentMessages;
  readonly session: Session;
  readonly chains: Chains;
  readonly mesh: Mesh;
  readonly swarm: Swarm;
  readonly paths: PathChoice;
  readonly relayQuota: RelayQuota;
  /** The number of entries in a pool's view, and the maximum that `showOlder` adds. */
  readonly entriesShown: number;
  /** The number of entries that an open pool reads before it is on the screen. */
  readonly entriesUnshown: number;
  /** This promise is pending only while this device is changing its keys. */
  readonly replacing: Promise<unknown>;
  /** Signs as this device. */
  sign(message: Bytes): Promise<Bytes>;
  /** Refreshes a pool's and a user's chain, each at most every few seconds. */
  refreshChains(pool: Ref, user?: Ref): Promise<void>;
  /** Schedules a check of whether new records let this device set or correct where a removed device's logs end. */
  followUpRemovalsSoon(): void;
  /** Called when a message may have been deleted. Features must drop the name of the message's file from their lists. */
  onDeleted(): void;
  /** Logs a failure of background work, and tells the user. `failure` is the text for the log. */
  fail(failure: string, cause: unknown): void;
  /** All pools of the device, open or asleep. */
  readonly pools: ReadonlyMap<string, { readonly isMember: boolean; view(): PoolView }>;
  /** Resolves with the open pool that has this id (hex), and opens the pool first if it is asleep. */
  wake(pool: string): Promise<unknown>;
  /** Called when the view has changed. `poolId` (hex) names the pool that caused the change, if any. */
  changed(poolId?: string): void;
  notify(tone: Notice['tone'], text: Text): void;
}
