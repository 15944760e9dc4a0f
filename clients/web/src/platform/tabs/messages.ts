// What tabs say to each other. The host is the tab that runs the engine, and the others are its guests (ADR 0013).

/** The host holds this Web Lock. Pages of all releases use this name, so that only one opens the store. */
export const ENGINE_LOCK = 'rockpool-engine';
export const TAB_CHANNEL = 'rockpool-tabs';

/** The host sends this when its state changes, and after each `ask`. Every version keeps these fields. */
export interface Announcement {
  readonly type: 'host';
  readonly protocol: number;
  /** Random, and new each time that a tab takes the lock. */
  readonly term: string;
  readonly build: string;
  /** When the page was loaded. Of two builds, the one that was loaded later is what the servers have now. */
  readonly loadedMs: number;
  /** `alone`: it takes no guests, because the browser is locked or its data is being changed. */
  readonly state: 'starting' | 'open' | 'alone';
}

export type TabMessage =
  | Announcement
  | { readonly type: 'ask' }
  /** The guest has opened the link of this name, and holds a Web Lock of the same name while it uses it. */
  | { readonly type: 'join'; readonly term: string; readonly link: string };
