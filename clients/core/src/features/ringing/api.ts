// Declares the API for calls that ring, and for the line that each call leaves in the conversation. The rules are in
// docs/internals/protocol/live.md.

import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id, PersonView } from '../../view/entries.ts';
import type { PathError } from '../../view/pool.ts';

export interface Ring {
  /**
   * The state of the call for this person. Only the caller sees `calling` and `unanswered`, and only the people called
   * see `ringing` and `missed`.
   */
  readonly state: 'calling' | 'unanswered' | 'ringing' | 'missed' | 'accepted' | 'declined';
  /**
   * The call stops ringing at this time at the latest, by the servers' clock. The field is omitted once the call rings
   * for nobody.
   */
  readonly untilMs?: number;
  readonly acceptedBy: readonly Id[];
  readonly declinedBy: readonly Id[];
  /**
   * The time that this person has talked, or else the longest time of any participant. The field is omitted until a
   * participant has left the call.
   */
  readonly seconds?: number;
}

declare module '../../view/entries.ts' {
  interface Aggregations {
    /** This field is set if the text message stands for a call. Versions without the ringing feature show only the text. */
    readonly ring?: Ring;
  }
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The field is set while this device rings. The person accepts by joining the pool's call. */
    readonly incomingCall?: { readonly entryId: Id; readonly caller: PersonView };
    /** The state of the call that this device started. The field is set only while the device stays in the call. */
    readonly ownCall?: Ring;
    /**
     * These people have called this device or accepted its call, and are online but not yet connected to it. `error`
     * gives the reason once a connection attempt has failed. The field is omitted if the list is empty.
     */
    readonly awaitedInCall?: readonly { readonly userId: Id; readonly error?: PathError }[];
  }
}

export const ringing = {
  name: 'ringing',
  actions: {
    /** Rings the other members if this device has just started a call in a small pool, and does nothing otherwise. */
    ring: inPool<(poolId: Id) => AsyncActionResult>(),
    /** Stops the ringing on all devices of this person, and tells the caller. */
    declineCall: inPool<(poolId: Id, entryId: Id) => AsyncActionResult>(),
  },
} as const;
