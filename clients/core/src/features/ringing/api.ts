// Calls that ring, and the line that each leaves in the conversation. docs/internals/protocol/live.md has the rules.

import type { Acted } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id, PersonView } from '../../view/entries.ts';
import type { PathError } from '../../view/pool.ts';

export interface Ring {
  /** What the call is for this person. Only a caller has `calling` and `unanswered`, and only the others `ringing` and `missed`. */
  readonly state: 'calling' | 'unanswered' | 'ringing' | 'missed' | 'accepted' | 'declined';
  /** Until when it rings at the latest, by the servers' clock. Omitted once it rings for nobody. */
  readonly untilMs?: number;
  readonly acceptedBy: readonly Id[];
  readonly declinedBy: readonly Id[];
  /** How long this person has talked, or else whoever has talked longest. Omitted until one of them has left. */
  readonly seconds?: number;
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** The text stands for a call. Versions without ringing show only that text. */
    readonly ring?: Ring;
  }
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The call for which this device rings now. Joining the pool's call accepts it. */
    readonly incomingCall?: { readonly entryId: Id; readonly caller: PersonView };
    /** What has become of this device's own call, as long as it stays in it. */
    readonly ownCall?: Ring;
    /**
     * Who has called this device or accepted its call, and is online but not connected with it yet. `trouble` says why, once
     * an attempt has failed. Omitted if there is nobody.
     */
    readonly awaitedInCall?: readonly { readonly userId: Id; readonly error?: PathError }[];
  }
}

export const ringing = {
  name: 'ringing',
  actions: {
    /** Rings the other members, if this device has just begun a call in a small pool. Otherwise it does nothing. */
    ring: inPool<(poolId: Id) => Acted>(),
    /** Stops the ringing on all devices of this person, and tells the caller. */
    declineCall: inPool<(poolId: Id, entryId: Id) => Acted>(),
  },
} as const;
