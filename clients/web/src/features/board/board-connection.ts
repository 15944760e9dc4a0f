// Connects the whiteboard on the screen with the engine: reads and stores updates, and exchanges pointer positions and
// previews of unfinished changes. Reopens the board when the engine asks for that or has moved to another tab.

import type {
  ActionError,
  BoardActivity,
  BoardEvents,
  BoardUpdate,
  BoardViewer,
  Id,
  OpenBoard,
  Rockpool,
} from '@rockpool/client-core';
import { logged } from '../../platform/log.ts';
import { pageError } from '../../ui/own-error.ts';
import type { BoardModel } from './model/board-model.ts';
import type { Patch } from './model/shape.ts';
import { encodePatch } from './model/updates.ts';
import { t } from './texts.ts';

/**
 * Updates are applied in time slices, between which the page can do other work. This is the length of a slice on an
 * empty board.
 */
const WORK_MS_MIN = 25;
/**
 * The cost of a Yjs transaction grows with the number of records on the board, so large boards get longer time slices
 * and larger batches.
 */
const WORK_MS_PER_RECORD = 0.0015;
const BATCH_SHARE = 1 / 4;
const ACTIVITY_THROTTLE_MS = 40;
const CHECK_MS = 2_000;
/** A finished change is still sent as a preview for this long, so that other members see the change until its record arrives. */
const LINGER_MS = 1_000;
/** A change to more shape fields than this is not sent to other members as a preview. */
export const PREVIEW_KEYS_MAX = 200;

export interface ConnectionState {
  readonly isRead: boolean;
  readonly isCut: boolean;
  readonly hasUnreadable?: boolean;
  readonly error?: ActionError | undefined;
}

interface Activity extends Pick<BoardActivity, 'pointer'> {
  readonly patch?: Patch | undefined;
}

export type BoardActions = Pick<Rockpool, 'openBoard' | 'changeBoard'>;

export class BoardConnection {
  state: ConnectionState = { isRead: false, isCut: false };
  viewers: readonly BoardViewer[] = [];
  isOwner = false;
  readonly #rockpool: BoardActions;
  readonly #poolId: Id;
  readonly #model: BoardModel;
  readonly #listeners = new Set<() => void>();
  /** A token for the current call of `open`, so that events from earlier calls can be ignored. */
  #opening: object | undefined;
  #board: OpenBoard | undefined;
  #activity: () => Activity = () => ({});
  #lingeringChange: { readonly patch: Patch; readonly untilMs: number } | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isSendScheduled = false;

  constructor(rockpool: BoardActions, poolId: Id, model: BoardModel) {
    this.#rockpool = rockpool;
    this.#poolId = poolId;
    this.#model = model;
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  async open(): Promise<void> {
    this.close();
    const opening = {};
    this.#opening = opening;
    this.#model.clear();
    this.viewers = [];
    this.#set({ isRead: false });
    const opened = await this.#rockpool.openBoard(this.#poolId, this.#eventsOf(opening));
    if (opening !== this.#opening)
      return void (opened.ok && opened.value.close().catch(logged('The board was not closed.')));
    this.#board = opened.ok ? opened.value : undefined;
    if (!opened.ok) this.#set({ error: opened.error });
    this.#sendActivityAfter(opened.ok ? 0 : CHECK_MS);
    this.#retractDeleted();
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#board?.close().catch(logged('The board was not closed.'));
    this.#board = undefined;
    this.#opening = undefined;
  }

  /** Shows a change at once, and reverts it if it cannot be stored. Resolves to whether the change was stored. */
  async store(patch: Patch): Promise<boolean> {
    this.#lingeringChange = { patch, untilMs: performance.now() + LINGER_MS };
    this.show(this.#activity);
    const parts = this.#model.change(patch);
    const updates = parts.map(({ update }) => update);
    const change = () => this.#rockpool.changeBoard(this.#poolId, updates);
    let stored = await change();
    // The engine's tab may have been closed, so the call is repeated. Storing a change twice is harmless.
    if (!stored.ok && stored.error.code === 'DEVICE_FAILED') stored = await change();
    if (!stored.ok) {
      this.#lingeringChange = undefined;
      this.#model.takeBack(parts);
    }
    if (!stored.ok || this.state.error) this.#set({ error: stored.ok ? undefined : stored.error });
    return stored.ok;
  }

  /** Shares this person's pointer and preview. Sending is throttled, and `activity` is called only for each send. */
  show(activity: () => Activity): void {
    this.#activity = activity;
    if (this.#isSendScheduled || this.#board === undefined) return;
    this.#sendActivityAfter(ACTIVITY_THROTTLE_MS);
    this.#isSendScheduled = true;
  }

  /**
   * Retracts the records of deleted shapes. If the call fails or the page closes first, the records are found again the
   * next time that the board is opened.
   */
  #retractDeleted(): void {
    if (this.#board === undefined || !this.state.isRead) return;
    const ids = this.#model.origins.takeDeleted(this.#model.get, this.isOwner);
    if (ids.length > 0) this.#board.retract(ids).catch(logged('Erased shapes were not deleted.'));
  }

  #sendActivityAfter(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#isSendScheduled = false;
    this.#timer = setTimeout(() => void this.#sendActivity(), delayMs);
  }

  async #sendActivity(): Promise<void> {
    const opening = this.#opening;
    if (this.#lingeringChange && this.#lingeringChange.untilMs <= performance.now())
      this.#lingeringChange = undefined;
    this.#sendActivityAfter(this.#lingeringChange ? LINGER_MS / 4 : CHECK_MS);
    const { pointer, patch = this.#lingeringChange?.patch } = this.#activity();
    const hasPreview = patch !== undefined && patch.size > 0 && patch.size <= PREVIEW_KEYS_MAX;
    const activity = { pointer, preview: hasPreview ? encodePatch(patch) : undefined };
    const isOpen = await this.#board?.show(activity).catch(() => false);
    if (!isOpen && opening === this.#opening) await this.open();
  }

  #eventsOf(opening: object): BoardEvents {
    const isCurrent = () => opening === this.#opening;
    let waiting: readonly BoardUpdate[] = [];
    let applied = 0;
    const applyWaiting = async () => {
      while (waiting.length > 0 && isCurrent()) {
        const untilMs = performance.now() + WORK_MS_MIN + applied * WORK_MS_PER_RECORD;
        const count = this.#model.apply(waiting, () => performance.now() > untilMs);
        waiting = waiting.slice(count);
        applied += count;
        const { hasUnreadable } = this.#model;
        if (hasUnreadable !== (this.state.hasUnreadable ?? false)) this.#set({ hasUnreadable });
        if (waiting.length > 0) await new Promise((resolve) => setTimeout(resolve));
      }
    };
    return {
      onUpdates: async (updates) => {
        waiting = [...waiting, ...updates];
        if (this.state.isRead || waiting.length >= applied * BATCH_SHARE) await applyWaiting();
        if (isCurrent()) this.#retractDeleted();
      },
      onRead: async (isCut) => {
        await applyWaiting();
        if (!isCurrent()) return;
        this.#set({ isRead: true, isCut, error: undefined });
        this.#retractDeleted();
      },
      onViewers: (viewers) => {
        if (!isCurrent() || viewers.length + this.viewers.length === 0) return;
        this.viewers = viewers;
        for (const listener of this.#listeners) listener();
      },
      onClosed: (why) => {
        if (!isCurrent()) return;
        // If the board was closed as outdated, the next `#sendActivity` reopens it. The delay until then lets more
        // changes arrive first.
        if (why !== 'failed') return;
        this.close();
        this.#set({ error: pageError(t, 'unread') });
      },
    };
  }

  #set(change: Partial<ConnectionState>): void {
    this.state = { ...this.state, ...change };
    for (const listener of this.#listeners) listener();
  }
}
