// Declares the whiteboard for the user interfaces. The engine stores and forwards the board's updates, and never
// decodes them.

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

export interface BoardUpdate {
  /** The id consists of the log and the sequence number of the update's record. */
  readonly id: Id;
  /**
   * The order is a safe integer that grows with the time of the update's record. Of two changes to the same object, the
   * one with the greater order wins.
   */
  readonly order: number;
  readonly update: Uint8Array;
  /** The field is true if this person wrote the update, on any of their devices. */
  readonly isMine?: boolean;
}

/** Describes what a viewer is doing at the moment. An activity is never stored. */
export interface BoardActivity {
  /** The pointer is [x, y], with each coordinate at most BOARD_DISTANCE_MAX from 0. */
  readonly pointer?: readonly [number, number] | undefined;
  /** The preview is an unfinished change. A preview larger than BOARD_PREVIEW_BYTES_MAX is not sent. */
  readonly preview?: Uint8Array | undefined;
}

export interface BoardViewer extends BoardActivity {
  readonly deviceId: Id;
  readonly userId: Id;
}

/**
 * Says why a board was closed. 'outdated': some updates are no longer valid, so the board must be read again. 'failed':
 * the store failed.
 */
export type BoardEnd = 'outdated' | 'failed';

/** If one of these callbacks rejects, the board is closed. */
export interface BoardEvents {
  /**
   * Receives the stored updates, roughly newest first, and new updates as they arrive. Each call waits for the result
   * of the previous call.
   */
  onUpdates(updates: readonly BoardUpdate[]): unknown;
  /**
   * Called after the stored updates have been delivered. `isCut` is true if the oldest updates were omitted because the
   * board is full.
   */
  onRead(isCut: boolean): unknown;
  /** Receives the other devices that are pointing or drawing. Called on every change, and every few seconds. */
  onViewers(viewers: readonly BoardViewer[]): unknown;
  /** No callback is called after `onClosed`. */
  onClosed(why: BoardEnd): unknown;
}

export interface OpenBoard {
  /** Replaces the pointer and preview that other viewers see for this device. Resolves to false once the board is closed. */
  show(activity: BoardActivity): Promise<boolean>;
  /**
   * Deletes updates on every device and server. An owner can delete any update, and other people only their own. Boards
   * that are already open keep showing the content, unless a later update hides it. Rejects if the store fails.
   */
  retract(ids: readonly Id[]): Promise<void>;
  close(): Promise<void>;
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** Lists the people who have the whiteboard open on another device. The field is omitted if there are none. */
    readonly boardUserIds?: readonly Id[];
  }
}

const ERRORS = {
  BOARD_UPDATE: {
    message: 'This change of the whiteboard is empty or too large.',
    remedy: 'Change fewer shapes at once.',
  },
  BOARD_DAILY_LIMIT: {
    message: 'This device has added as much to the whiteboard today as it may.',
    remedy: 'Go on tomorrow, or send pictures as files.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly board: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const board = {
  name: 'board',
  errors: ERRORS,
  actions: {
    /** Opens the board. Until the board is closed, the pool's members can see that this device is viewing it. */
    openBoard: inPool<(poolId: Id, events: BoardEvents) => AsyncActionResult<OpenBoard>>(),
    /**
     * Stores each update, of at most BOARD_UPDATE_BYTES_MAX, as a record. Open boards receive these updates just like
     * those of other devices.
     */
    changeBoard: inPool<(poolId: Id, updates: readonly Uint8Array[]) => AsyncActionResult>(),
  },
} as const;
