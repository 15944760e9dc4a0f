// The whiteboard as user interfaces see it. The engine stores its updates and passes them on, and never decodes them.

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { inPool } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

export interface BoardUpdate {
  /** The place of its record in the logs. */
  readonly id: Id;
  /** A safe integer that grows with the time of its record. Of two changes to one thing, the one with the greater order wins. */
  readonly order: number;
  readonly update: Uint8Array;
  /** This person has written it, on any device. */
  readonly isMine?: boolean;
}

/** What somebody does right now. It is never stored. */
export interface BoardActivity {
  /** [x, y], each at most BOARD_DISTANCE_MAX from 0. */
  readonly pointer?: readonly [number, number] | undefined;
  /** A change that is not finished. Left out if it has over BOARD_PREVIEW_BYTES_MAX. */
  readonly preview?: Uint8Array | undefined;
}

export interface BoardViewer extends BoardActivity {
  readonly deviceId: Id;
  readonly userId: Id;
}

/** Why a board is closed: it must be read again, since some updates do not count any more; or the store failed. */
export type BoardEnd = 'outdated' | 'failed';

/** If one of these rejects, the board is closed. */
export interface BoardEvents {
  /**
   * Gets the stored updates, roughly the newest first, and new ones as they arrive. The next call waits for this one's result.
   */
  onUpdates(updates: readonly BoardUpdate[]): unknown;
  /** Called after the stored updates were passed. `isCut`: the oldest were left out, because the board has no room for them. */
  onRead(isCut: boolean): unknown;
  /** The other devices that point or draw. Called when that changes, and every few seconds. */
  onViewers(viewers: readonly BoardViewer[]): unknown;
  /** Nothing is called afterwards. */
  onClosed(why: BoardEnd): unknown;
}

export interface OpenBoard {
  /** Replaces what the others see of this device. Resolves to false once the board is closed. */
  show(activity: BoardActivity): Promise<boolean>;
  /**
   * Deletes updates on every device and server, as far as this person has written them or is an owner. Open boards are not told,
   * so a later update must hide what these show. Rejects if the store fails.
   */
  retract(ids: readonly Id[]): Promise<void>;
  close(): Promise<void>;
}

declare module '../../view/pool.ts' {
  interface PoolView {
    /** The people who have the whiteboard open on another device. Omitted if there are none. */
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
    /** While it is open, the pool knows that this device views the board. */
    openBoard: inPool<(poolId: Id, events: BoardEvents) => Acted<OpenBoard>>(),
    /** Stores each update, of at most BOARD_UPDATE_BYTES_MAX, as a record. Open boards get them like those of others. */
    changeBoard: inPool<(poolId: Id, updates: readonly Uint8Array[]) => Acted>(),
  },
} as const;
