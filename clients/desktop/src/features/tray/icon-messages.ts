// What the agent and its icon tell each other. Both are the same program, so there is no version.

import type { Log } from '@rockpool/client-core';
import type { SyncState } from './sync-state.ts';

export const ACTIONS = ['open', 'attention', 'call', 'decline', 'pause', 'resume', 'quit'] as const;
export type Action = (typeof ACTIONS)[number];

export interface Appearance {
  readonly isOnline: boolean;
  readonly isPaused: boolean;
  readonly hasUpdates: boolean;
  readonly sync: SyncState | undefined;
}

export interface Menu {
  readonly appearance: Appearance;
  /** Stands beside the icon, where the system can show that. */
  readonly count: string;
  /** They say how things are, above the actions and as the tooltip. */
  readonly lines: readonly string[];
  readonly actions: readonly { readonly id: Action; readonly label: string }[];
}

export interface Notice {
  /** It replaces the notification with the same tag. */
  readonly tag: string;
  readonly title: string;
  readonly body: string;
  /** The body without names or text. */
  readonly publicBody: string;
  /** The fragment of the address that a click opens, without `#`. */
  readonly place: string;
}

export interface IconDeps {
  readonly log: Log;
  onChosen(action: Action): void;
  onClicked(place: string): void;
  /** Notifies through a program of the system. Such a notification cannot be closed. */
  showBySystem(notice: Notice): void;
}

export interface Icon {
  showMenu(menu: Menu): void;
  show(notice: Notice): void;
  close(tag: string): void;
  stop(): void;
}

export type FromIcon = { readonly ready: true } | { readonly chosen: Action };
