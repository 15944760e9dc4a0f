// What the agent does on this computer for a window: saving, export and import, limits, nearby, installers, signing out.

import type { Installer } from '@rockpool/protocol';
import type { ImportReport } from '../../features/archive/api.ts';
import type { Chosen, OnProgress } from './choices.ts';

export interface SaveRequests {
  /** Saves a file or a folder in the person's downloads. What is missing of it is downloaded first. */
  save(input: {
    readonly poolId: string;
    readonly entryId: string;
    readonly onProgress: OnProgress;
  }): Chosen;
}

export interface ArchiveRequests {
  /** Makes a new directory in the person's downloads. */
  exportAll(input: { readonly onProgress: OnProgress }): Chosen;
  /** `id` stands for the directory of an export. */
  importAll(input: { readonly id: string; readonly onProgress: OnProgress }): ImportReport;
}

export interface TransferLimitsView {
  /** In bytes a second. 0 means no limit. */
  readonly up: number;
  readonly down: number;
  /** The start and the end, in minutes after local midnight. */
  readonly hours: readonly [number, number];
  readonly pauseMetered: 0 | 1;
  readonly pauseBattery: 0 | 1;
}

export interface LimitRequests {
  /** Makes the changes, and returns the limits after them. `pause` says why transfers are paused now. */
  limits(input: {
    readonly changes: Partial<TransferLimitsView>;
  }): TransferLimitsView & { readonly pause?: string };
}

export interface NearbyReceiver {
  /** Stands for its address in `nearbySend`. */
  readonly id: string;
  readonly name: string;
  /** Whether it takes files from other people too. */
  readonly isOpen: boolean;
}

/** Both people must see the same digits. A receiver also learns what is offered. */
export interface NearbyQuestion {
  readonly name: string;
  readonly digits: string;
  readonly offer?: { readonly first: string; readonly count: number; readonly size: number };
}

interface NearbyHandOver {
  /** Resolves to the person's answer. A receiver is first shown the digits alone, and that answer does not count. */
  confirm(question: NearbyQuestion): unknown;
  readonly onProgress: OnProgress;
}

export interface NearbyRequests {
  /** `isOn`: whether this computer always takes what the person's own devices send. */
  nearbyOwn(input: { readonly isOn?: boolean }): { readonly name: string; readonly isOn: boolean };
  nearbyFind(input: object): readonly NearbyReceiver[];
  /** `ids` stand for files. */
  nearbySend(
    input: NearbyHandOver & { readonly to: string; readonly ids: readonly string[] },
  ): void;
  /** Waits for one sender, and saves in the person's downloads. Returns the last item. */
  nearbyReceive(input: NearbyHandOver): Chosen | undefined;
  /** Ends what this window sends or waits for. */
  nearbyCancel(input: object): void;
}

export interface InstallerRequests {
  /** What the servers offer. Null if they give no answer that can be read. */
  installers(input: object): readonly Installer[] | null;
}

export interface AccountRequests {
  /** The agent stops, signs this device out, and deletes its data. */
  signOut(input: object): void;
  /** The agent stops, and stays off until the person opens the app or logs in. */
  quit(input: object): void;
}
