// The messages that tabs exchange. One tab runs the engine, and the other tabs are its clients (ADR 0013).

/** The engine's tab holds this Web Lock. Pages of all releases use the same name, so that only one page opens the store. */
export const ENGINE_LOCK = 'rockpool-engine';
export const TAB_CHANNEL = 'rockpool-tabs';

/**
 * The engine's tab broadcasts this when its state changes, and in reply to `ask`. Tabs of different releases read it,
 * so these fields must never change.
 */
export interface Announcement {
  readonly type: 'host';
  readonly protocol: number;
  /** A random id that is new each time a tab acquires `ENGINE_LOCK`. */
  readonly term: string;
  readonly build: string;
  /**
   * The time at which the page was loaded. Of two builds, the one that was loaded later is the one that the servers
   * currently deliver.
   */
  readonly loadedMs: number;
  /** `alone` means that no other tab may use the engine: the passkey lock is on, or stored data is being changed. */
  readonly state: 'starting' | 'open' | 'alone';
}

export type TabMessage =
  | Announcement
  | { readonly type: 'ask' }
  /**
   * The client tab has opened a broadcast channel with the name `link`, and holds a Web Lock of the same name while it
   * uses the channel.
   */
  | { readonly type: 'join'; readonly term: string; readonly link: string };
