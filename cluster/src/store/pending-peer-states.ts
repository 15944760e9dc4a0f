// The newest batch number of each peer, written to the disk with the next batch. If all nodes stop and a
// peer's disk then loses its newest data, the next node that it contacts detects it. These numbers are never
// written in a batch of their own: each node would then answer every batch of the others with another batch,
// without end.

import type { Operation } from '@rockpool/storage';
import { encodeStoreState, type StoreState } from '../format/identity.ts';
import { peerKey } from '../format/store-key.ts';

export class PendingPeerStates {
  readonly #states = new Map<string, StoreState>();

  track(nodeId: string, state: StoreState): void {
    this.#states.set(nodeId, state);
  }

  /** The states that were noted since the last call. */
  take(): readonly Operation[] {
    const taken = Array.from(this.#states, ([nodeId, state]) => peerOperation(nodeId, state));
    this.#states.clear();
    return taken;
  }
}

export function peerOperation(nodeId: string, state: StoreState): Operation {
  return { key: peerKey(nodeId), payload: encodeStoreState(state) };
}
