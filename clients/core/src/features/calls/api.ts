// Calls as user interfaces see them. The engine knows who takes part and carries their signals. Sound and pictures take
// connections that the user interface makes itself.

import type { IcePaths } from '../../base/ports.ts';
import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

/** What a device sends now. */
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
  /** The id of the connection with this device, as signals name it. It changes when a new one is needed. */
  readonly link: string;
  /** This device makes the offers on that connection. The other one asks for them. */
  readonly isOffering: boolean;
  /**
   * Nothing has come from its engine for some seconds, so the pool's `callers` lack it. Its sound and pictures take another
   * connection, and may still arrive.
   */
  readonly isSilent: boolean;
}

export interface CallSignal {
  readonly kind: 'request' | 'offer' | 'answer' | 'candidate';
  /** Grows with each offer. */
  readonly round: number;
  /** A session description, or a candidate of the first media section, with which all others are bundled. */
  readonly text: string;
}

/** If one of these rejects, this device leaves. */
export interface CallEvents {
  /** Called after each change, and every second. `full`: others have joined at the same moment, and there is no room. */
  onState(state: {
    readonly others: readonly OtherCaller[];
    /** How long ago the second device joined, by the servers' clock, so that all show one length. Omitted while this one is alone. */
    readonly lastedMs?: number;
    readonly end?: 'left' | 'full';
    /**
     * Why the engine has left by itself. `over`: the partner of a private chat has hung up, declined or not answered.
     * `alone`: nobody else has been in the call for too long. `unconnected`: the call was answered, but no connection came about.
     */
    readonly reason?: 'over' | 'alone' | 'unconnected';
  }): unknown;
  onSignal(connectionId: string, signal: CallSignal): unknown;
}

export interface Call {
  setMedia(media: CallMedia): void;
  /** A signal is lost while the two devices are not connected. */
  signal(connectionId: string, signal: CallSignal): void;
  /** Undefined while no connection is allowed. */
  paths(): Promise<IcePaths | undefined>;
  /** `isAway`: the person has not hung up, as when their page is reloaded, so the partner of a private chat waits for them. */
  leave(options?: { readonly isAway?: boolean }): void;
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The devices in the pool's call, in the order in which they came. Omitted if there are none. */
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
    /** A pool has one call, which begins when the first device joins. If this device is in the call already, it leaves first. */
    joinCall: inPool<(poolId: Id, media: CallMedia, events: CallEvents) => Acted<Call>>(),
  },
} as const;
