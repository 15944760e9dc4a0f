// Defines the messages between the agent and its tray icon. Both sides are the same program, so the messages have no
// version.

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
  /** This text is shown beside the icon, on systems that support that. */
  readonly count: string;
  /** These status lines appear above the actions, and as the tooltip. */
  readonly lines: readonly string[];
  readonly actions: readonly { readonly id: Action; readonly label: string }[];
}

export interface Notice {
  /** A new notification replaces the notification with the same tag. */
  readonly tag: string;
  readonly title: string;
  readonly body: string;
  /** This variant of the body contains no names and no message text. */
  readonly publicBody: string;
  /** A click opens the address with this fragment, which is given without `#`. */
  readonly place: string;
}

export interface IconDeps {
  readonly log: Log;
  onChosen(action: Action): void;
  onClicked(place: string): void;
  /** Shows a notification through a program of the operating system. Such a notification cannot be closed. */
  showBySystem(notice: Notice): void;
}

export interface Icon {
  showMenu(menu: Menu): void;
  show(notice: Notice): void;
  close(tag: string): void;
  stop(): void;
}

export type FromIcon = { readonly ready: true } | { readonly chosen: Action };
