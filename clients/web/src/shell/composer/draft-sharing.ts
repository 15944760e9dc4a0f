// Keeps the text in a pool's message field in step with the draft that the person's devices share. The draft on which
// both agreed last is stored. It tells which side has changed since, also after a reload. If both have, this side counts.

import { type Clock, cleanLines, type Id } from '@rockpool/client-core';
import type { PageStorage } from '../../platform/adapters/borrowed-computer.ts';

/** A text is shared after a pause of this length. */
export const SHARE_DELAY_MS = 600;
/** For this long after that, the person counts as typing, and nothing replaces the text. */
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
  /** The engine's draft. */
  shared: string;
  /** `shared` has been compared with the text. */
  isCompared: boolean;
  edits: number;
  sharedEdits: number;
  /** Set while the person types. */
  wait?: { readonly cancel: () => void; readonly thenShares: boolean } | undefined;
}

export class DraftSharing {
  readonly #deps: DraftSharingDeps;
  readonly #pools = new Map<Id, PoolState>();

  constructor(deps: DraftSharingDeps) {
    this.#deps = deps;
  }

  /** The person has changed, sent or deleted the text. */
  onEdited(poolId: Id): void {
    const state = this.#stateOf(poolId);
    state.edits += 1;
    if (this.#deps.textOf(poolId) === '') this.#shareAndWait(poolId);
    else this.#wait(poolId, SHARE_DELAY_MS, true);
  }

  /** The text was out of date and has been emptied. That is no edit, so the engine's draft takes its place. */
  onDropped(poolId: Id): void {
    this.#agree(poolId, '');
    this.#stateOf(poolId).isCompared = false;
  }

  /** To be called with the engine's draft at the start, and whenever it may have changed. */
  onShared(poolId: Id, shared: string): void {
    const state = this.#stateOf(poolId);
    if (shared !== state.shared) state.isCompared = false;
    state.shared = shared;
    this.#compare(poolId);
  }

  /** The person has left the message field. */
  flush(): void {
    for (const [poolId, state] of this.#pools) {
      const { wait } = state;
      wait?.cancel();
      state.wait = undefined;
      if (wait?.thenShares) void this.#share(poolId);
      else if (wait !== undefined) this.#compare(poolId);
    }
  }

  #wait(poolId: Id, ms: number, thenShares: boolean): void {
    const state = this.#stateOf(poolId);
    state.wait?.cancel();
    const cancel = this.#deps.clock.after(ms, () => {
      state.wait = undefined;
      if (thenShares) this.#shareAndWait(poolId);
      else this.#compare(poolId);
    });
    state.wait = { cancel, thenShares };
  }

  #shareAndWait(poolId: Id): void {
    void this.#share(poolId);
    this.#wait(poolId, TYPING_MS, false);
  }

  /** A text that the engine refuses stays unshared, and so stays in the field. */
  async #share(poolId: Id): Promise<void> {
    const state = this.#stateOf(poolId);
    const { edits } = state;
    const text = this.#deps.textOf(poolId);
    if (!(await this.#deps.share(poolId, text)) || edits < state.sharedEdits) return;
    state.sharedEdits = edits;
    this.#agree(poolId, cleanLines(text));
  }

  #compare(poolId: Id): void {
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
    this.#agree(poolId, state.shared);
  }

  #agree(poolId: Id, draft: string): void {
    const { storage } = this.#deps;
    const key = this.#keyOf(poolId);
    if (draft === (storage.getItem(key) ?? '')) return;
    storage.removeItem(key);
    try {
      if (draft !== '') storage.setItem(key, draft);
    } catch {
      // If the agreed draft cannot be stored, the text counts as changed on this device, so it is kept.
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
