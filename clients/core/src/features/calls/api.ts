// Declares calls for the user interfaces. The engine tracks the participants and carries their signals. Sound and video
// use separate connections, which the user interface makes itself.

import type { IcePaths } from '../../base/ports.ts';
import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

/** Says which media a device is currently sending. */
export interface CallMedia {
  readonly hasMicrophone: boolean;
  readonly hasCamera: boolean;
  readonly hasScreen: boolean;
}

export interface Caller extends CallMedia {
  readonly userId: Id;
  readonly deviceId: Id;
}

export interface OtherCaller extends Caller {
  /** This is the `connectionId` in signals to and from this caller. It changes when a new connection is needed. */
  readonly link: string;
  /** If true, this device makes all SDP offers on the connection, and the other caller can only ask for one. */
  readonly isOffering: boolean;
  /**
   * The caller's engine has sent nothing for a few seconds, so the pool's `callers` omit the caller. The caller's sound
   * and video use another connection, and may still arrive.
   */
  readonly isSilent: boolean;
}

export interface CallSignal {
  readonly kind: 'request' | 'offer' | 'answer' | 'candidate';
  /** The round increases with each offer. */
  readonly round: number;
  /** The text is an SDP description or an ICE candidate. All media are bundled, so a candidate is for section 0. */
  readonly text: string;
}

/** If one of these callbacks rejects, this device leaves the call. */
export interface CallEvents {
  /**
   * Called after each change, and every second. `end` is `full` if other devices joined at the same moment and filled
   * the call.
   */
  onState(state: {
    readonly others: readonly OtherCaller[];
    /**
     * The call has lasted this long since the second device joined. The servers' clock is used, so that all callers
     * show the same duration. The field is omitted while this device is alone.
     */
    readonly lastedMs?: number;
    readonly end?: 'left' | 'full';
    /**
     * Says why the engine left the call by itself. `over`: the partner of a private chat has hung up, declined or not
     * answered. `alone`: this device has been alone in the call for too long. `unconnected`: the call was answered, but
     * no connection was established.
     */
    readonly reason?: 'over' | 'alone' | 'unconnected';
  }): unknown;
  onSignal(connectionId: string, signal: CallSignal): unknown;
}

export interface Call {
  setMedia(media: CallMedia): void;
  /** A signal is lost while the two devices are not connected. */
  signal(connectionId: string, signal: CallSignal): void;
  /** Resolves to the ICE configuration for the call's connections, or to undefined while no connection is allowed. */
  paths(): Promise<IcePaths | undefined>;
  /**
   * Pass `isAway` if the person has not hung up, as when their page reloads. The partner of a private chat then waits
   * for them.
   */
  leave(options?: { readonly isAway?: boolean }): void;
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** Lists the devices in the pool's call, in the order in which they joined. The field is omitted if there are none. */
    readonly callers?: readonly Caller[];
  }
}

const ERRORS = {
  CALL_FULL: {
    message: 'The call is full: six devices are in it.',
    remedy: 'Wait until somebody leaves. A broadcast reaches any number of people.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly calls: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const calls = {
  name: 'calls',
  errors: ERRORS,
  actions: {
    /**
     * A pool has one call, which begins when the first device joins. If this device is already in the call, it leaves
     * and joins again.
     */
    joinCall:
      inPool<(poolId: Id, media: CallMedia, events: CallEvents) => AsyncActionResult<Call>>(),
  },
} as const;
