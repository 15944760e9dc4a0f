// Keeps the text in a pool's message field in sync with the draft that the engine shares between the person's devices.
// As in a three-way merge, the last text that both had is stored as a base. It shows which side has changed, even after
// a reload. If both have changed, the field wins.

import { type Clock, cleanLines, type Id } from '@rockpool/client-core';
import type { PageStorage } from '../../platform/adapters/borrowed-computer.ts';

/** The text is shared once the person has stopped typing for this long. */
export const SHARE_DELAY_MS = 600;
/** For this long after sharing, the person still counts as typing, so no other device's draft replaces the text. */
export const TYPING_MS = 4_000;

export interface DraftSharingDeps {
  readonly userId: Id;
  readonly storage: PageStorage;
  readonly clock: Pick<Clock, 'after'>;
  textOf(poolId: Id): string;
  replaceText(poolId: Id, text: string): void;
  /** Resolves to whether the engine has stored the draft. */
  share(poolId: Id, text: string): Promise<boolean>;
}

interface PoolState {
  /** The draft as the engine last reported it. */
  shared: string;
  /** True if `shared` has been compared with the text in the field. */
  isCompared: boolean;
  edits: number;
  sharedEdits: number;
  /** This timer runs while the person counts as typing. */
  wait?: { readonly cancel: () => void; readonly thenShares: boolean } | undefined;
}

export class DraftSharing {
  readonly #deps: DraftSharingDeps;
  readonly #pools = new Map<Id, PoolState>();

  constructor(deps: DraftSharingDeps) {
    this.#deps = deps;
  }

  /** Call this when the person has changed, sent or deleted the text. */
  onEdited(poolId: Id): void {
    const state = this.#stateOf(poolId);
    state.edits += 1;
    if (this.#deps.textOf(poolId) === '') this.#shareAndWait(poolId);
    else this.#wait(poolId, SHARE_DELAY_MS, true);
  }

  /**
   * Call this when the field was emptied because its text was out of date. Emptying does not count as an edit, so the
   * engine's draft fills the field.
   */
  onDropped(poolId: Id): void {
    this.#storeBase(poolId, '');
    this.#stateOf(poolId).isCompared = false;
  }

  /** Call this with the engine's draft at the start, and whenever the draft may have changed. */
  onShared(poolId: Id, shared: string): void {
    const state = this.#stateOf(poolId);
    if (shared !== state.shared) state.isCompared = false;
    state.shared = shared;
    this.#reconcile(poolId);
  }

  /** Ends all delays at once. Call this when the person leaves the message field. */
  flush(): void {
    for (const [poolId, state] of this.#pools) {
      const { wait } = state;
      wait?.cancel();
      state.wait = undefined;
      if (wait?.thenShares) void this.#share(poolId);
      else if (wait !== undefined) this.#reconcile(poolId);
    }
  }

  #wait(poolId: Id, ms: number, thenShares: boolean): void {
    const state = this.#stateOf(poolId);
    state.wait?.cancel();
    const cancel = this.#deps.clock.after(ms, () => {
      state.wait = undefined;
      if (thenShares) this.#shareAndWait(poolId);
      else this.#reconcile(poolId);
    });
    state.wait = { cancel, thenShares };
  }

  #shareAndWait(poolId: Id): void {
    void this.#share(poolId);
    this.#wait(poolId, TYPING_MS, false);
  }

  /**
   * Shares the field's text as the pool's draft. A text that the engine refuses still counts as a local edit, so no
   * other device's draft replaces it.
   */
  async #share(poolId: Id): Promise<void> {
    const state = this.#stateOf(poolId);
    const { edits } = state;
    const text = this.#deps.textOf(poolId);
    if (!(await this.#deps.share(poolId, text)) || edits < state.sharedEdits) return;
    state.sharedEdits = edits;
    this.#storeBase(poolId, cleanLines(text));
  }

  #reconcile(poolId: Id): void {
    const state = this.#stateOf(poolId);
    if (state.isCompared || state.wait !== undefined || state.edits > state.sharedEdits) return;
    state.isCompared = true;
    const text = cleanLines(this.#deps.textOf(poolId));
    if (text !== state.shared) {
      if (text !== (this.#deps.storage.getItem(this.#keyOf(poolId)) ?? '')) {
        state.edits += 1;
        void this.#share(poolId);
        return;
      }
      this.#deps.replaceText(poolId, state.shared);
    }
    this.#storeBase(poolId, state.shared);
  }

  #storeBase(poolId: Id, draft: string): void {
    const { storage } = this.#deps;
    const key = this.#keyOf(poolId);
    if (draft === (storage.getItem(key) ?? '')) return;
    storage.removeItem(key);
    try {
      if (draft !== '') storage.setItem(key, draft);
    } catch {
      // Without a stored base, the field's text counts as changed on this device, so it is not overwritten.
    }
  }

  #keyOf(poolId: Id): string {
    return `rockpool-agreed-draft/${this.#deps.userId}/${poolId}`;
  }

  #stateOf(poolId: Id): PoolState {
    const state = this.#pools.get(poolId) ?? {
      shared: '',
      isCompared: false,
      edits: 0,
      sharedEdits: 0,
    };
    this.#pools.set(poolId, state);
    return state;
  }
}
