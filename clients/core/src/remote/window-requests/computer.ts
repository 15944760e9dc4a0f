// Defines what the agent does on this computer for a window: saving, export and import, transfer limits, transfers to
// machines nearby, installers and signing out.

import type { Installer } from '@rockpool/protocol';
import type { ImportReport } from '../../features/archive/api.ts';
import type { Chosen, OnProgress } from './choices.ts';

export interface SaveRequests {
  /** Saves a file or a folder in the user's downloads directory. Any missing content is downloaded first. */
  save(input: {
    readonly poolId: string;
    readonly entryId: string;
    readonly onProgress: OnProgress;
  }): Chosen;
}

export interface ArchiveRequests {
  /** Exports everything into a new directory in the user's downloads directory. */
  exportAll(input: { readonly onProgress: OnProgress }): Chosen;
  /** `id` stands for the directory of an export. */
  importAll(input: { readonly id: string; readonly onProgress: OnProgress }): ImportReport;
}

export interface TransferLimitsView {
  /** The limits are in bytes per second, and 0 means no limit. */
  readonly up: number;
  readonly down: number;
  /** The start and end of the daily period in which the limits apply, in minutes after local midnight. */
  readonly hours: readonly [number, number];
  readonly pauseMetered: 0 | 1;
  readonly pauseBattery: 0 | 1;
}

export interface LimitRequests {
  /** Applies the changes, and returns the resulting limits. `pause` says why transfers are currently paused. */
  limits(input: {
    readonly changes: Partial<TransferLimitsView>;
  }): TransferLimitsView & { readonly pause?: string };
}

export interface NearbyReceiver {
  /** The id stands for the receiver's address in `nearbySend`. */
  readonly id: string;
  readonly name: string;
  /** True if the receiver accepts files from other people too. */
  readonly isOpen: boolean;
}

/**
 * Asks the user to confirm a transfer to or from a machine nearby. Both people must see the same digits, and a receiver
 * also learns what is offered.
 */
export interface NearbyQuestion {
  readonly name: string;
  readonly digits: string;
  readonly offer?: { readonly first: string; readonly count: number; readonly size: number };
}

interface NearbyHandOver {
  /**
   * Resolves to the user's answer. On the receiving side it is called twice: first without `offer`, only to show the
   * digits, and then with `offer`. Only the second answer is used.
   */
  confirm(question: NearbyQuestion): unknown;
  readonly onProgress: OnProgress;
}

export interface NearbyRequests {
  /** Reads or sets `isOn`, which says whether this computer always accepts what the user's own devices send. */
  nearbyOwn(input: { readonly isOn?: boolean }): { readonly name: string; readonly isOn: boolean };
  nearbyFind(input: object): readonly NearbyReceiver[];
  /** `ids` are the ids of chosen files. */
  nearbySend(
    input: NearbyHandOver & { readonly to: string; readonly ids: readonly string[] },
  ): void;
  /** Waits for one sender, and saves the files in the user's downloads directory. Returns the last saved item. */
  nearbyReceive(input: NearbyHandOver): Chosen | undefined;
  /** Cancels the transfer that this window is sending or waiting for. */
  nearbyCancel(input: object): void;
}

export interface InstallerRequests {
  /** Returns the installers that the servers offer, or null if the servers give no readable answer. */
  installers(input: object): readonly Installer[] | null;
}

export interface AccountRequests {
  /** The agent stops, signs this device out, and deletes its data. */
  signOut(input: object): void;
  /** The agent stops, and stays off until the user opens the app or logs in. */
  quit(input: object): void;
}
