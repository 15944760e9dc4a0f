// Calls as user interfaces see them. The engine knows who takes part and carries their signals. Sound and pictures take
// connections that the user interface makes itself.

import type { IcePaths } from '../../base/ice-paths.ts';
import type { ActionResult } from '../../base/result.ts';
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
  /** Names the connection with this device. It changes when a new one is needed. */
  readonly link: string;
  /** This device makes the offers on that connection. The other one asks for them. */
  readonly isOffering: boolean;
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
    readonly end?: 'left' | 'full';
  }): unknown;
  onSignal(link: string, signal: CallSignal): unknown;
}

export interface Call {
  setMedia(media: CallMedia): void;
  /** A signal is lost while the two devices are not connected. */
  signal(link: string, signal: CallSignal): void;
  /** Undefined while no connection is allowed. */
  paths(): Promise<IcePaths | undefined>;
  leave(): void;
}

export interface CallActions {
  /** A pool has one call, which begins when the first device joins. An earlier call of this device in the pool ends. */
  joinCall(poolId: Id, media: CallMedia, events: CallEvents): Promise<ActionResult<Call>>;
}
