// Keeps the current place (the app's route: pool, message, pane and dialog) and the browser's history in sync. The
// place changes at once, but `history.back()` is asynchronous, so later history changes wait until it has finished.

import type { Id } from '@rockpool/client-core';
import { hashOf, isSecretLink, type Place, placeOf } from './place.ts';

/** The state that is stored with a history entry. The state survives a reload. */
interface EntryState {
  /** The fragment of the previous history entry, if this page has made both entries. */
  readonly from?: string | undefined;
  /** The id of the message at the top of the screen, or `CONVERSATION_END` if the list is scrolled to the bottom. */
  readonly topEntry?: Id | undefined;
}

export interface BrowserWindow {
  readonly location: Pick<Location, 'hash' | 'pathname' | 'search'>;
  readonly history: Pick<History, 'state' | 'pushState' | 'replaceState' | 'back'>;
  addEventListener(type: 'popstate', listener: () => void): void;
}

/** Waiting for `history.back()` needs a timeout, because the call fires no event if the browser has dropped the old entry. */
const BACK_TIMEOUT_MS = 2_000;

export class PlaceHistory {
  readonly #window: BrowserWindow;
  readonly #listeners = new Set<() => void>();
  #place: Place;
  /** The history changes that wait for this page's `history.back()` to finish. Undefined while none is in progress. */
  #queuedChanges: (() => void)[] | undefined;
  #backTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(window: BrowserWindow) {
    this.#window = window;
    this.#place = placeOf(window.location.hash);
    window.addEventListener('popstate', () => {
      if (this.#queuedChanges === undefined) this.#show(placeOf(window.location.hash));
      else this.#onBack();
    });
  }

  /** Returns the current place, which is a new object after every navigation, even to the same URL. */
  readonly current = (): Place => this.#place;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  /** True if Back would leave the app, or lead to a place that the app does not know. */
  get isFirstEntry(): boolean {
    return this.#queuedChanges === undefined && this.#state.from === undefined;
  }

  /** Returns the message that was at the top of the screen when the person last viewed this history entry. */
  topEntryIn(poolId: Id): Id | undefined {
    return placeOf(this.#window.location.hash).poolId === poolId ? this.#state.topEntry : undefined;
  }

  setTopEntry(poolId: Id, topEntry: Id | undefined): void {
    const { hash } = this.#window.location;
    if (placeOf(hash).poolId !== poolId || topEntry === this.#state.topEntry) return;
    this.#replace(hash, { ...this.#state, topEntry });
  }

  /** Goes to a place and adds a history entry, so that Back returns to the current place. */
  goTo(place: Place): void {
    this.#change(place, (hash) => {
      const { location, history } = this.#window;
      // Back must not open a link with a secret again.
      if (isSecretLink(location.hash)) this.#replace('', this.#state);
      const [from, here] = [location.hash, placeOf(location.hash)];
      const isOverlay = here.poolId === place.poolId && (place.dialog ?? place.pane) !== undefined;
      const state = { from, topEntry: isOverlay ? this.#state.topEntry : undefined };
      if (hash !== from) history.pushState(state, '', location.pathname + location.search + hash);
      else if (place.entryId !== undefined) this.#replace(hash, { from: this.#state.from });
    });
  }

  /** Goes to a place in order to close something, so that Back does not open it again. */
  returnTo(place: Place): void {
    this.#change(place, (hash) => {
      if (hash === this.#window.location.hash) return;
      if (this.#state.from !== hash) return this.#replace(hash, this.#state);
      this.#queuedChanges = [];
      this.#backTimer = setTimeout(() => this.#onBack(), BACK_TIMEOUT_MS);
      this.#window.history.back();
    });
  }

  /** Replaces the URL of the current history entry. */
  replace(place: Place): void {
    this.#change(place, (hash) => this.#replace(hash, this.#state));
  }

  get #state(): EntryState {
    return this.#window.history.state ?? {};
  }

  #change(place: Place, write: (hash: string) => void): void {
    const hash = hashOf(place);
    this.#runOrQueue(() => write(hash));
    this.#show(placeOf(hash));
  }

  #runOrQueue(write: () => void): void {
    if (this.#queuedChanges === undefined) write();
    else this.#queuedChanges.push(write);
  }

  #onBack(): void {
    const delayed = this.#queuedChanges ?? [];
    this.#queuedChanges = undefined;
    clearTimeout(this.#backTimer);
    for (const write of delayed) this.#runOrQueue(write);
  }

  #replace(hash: string, state: EntryState): void {
    const { history, location } = this.#window;
    history.replaceState(state, '', location.pathname + location.search + hash);
  }

  #show(place: Place): void {
    this.#place = place;
    for (const listener of this.#listeners) listener();
  }
}
