// What the agent and the process of its icon tell each other. Both are the same program, so there is no version.

export type Action = 'open' | 'attention' | 'call' | 'decline' | 'pause' | 'resume' | 'quit';

export interface Look {
  readonly isOnline: boolean;
  readonly isPaused: boolean;
  readonly hasNews: boolean;
}

export interface Menu {
  readonly look: Look;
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

export type ToIcon =
  | { readonly menu: Menu }
  | { readonly show: Notice }
  | { readonly close: string };

export type FromIcon =
  | { readonly ready: true }
  | { readonly chosen: Action }
  | { readonly clicked: Notice }
  | { readonly notShown: Notice };
