// What the model gets to see of a device. It knows nothing of the engine, not even its types.

/** A text or file, in the pool or among the person's notes. */
export interface Shown {
  readonly label: string;
  readonly id: string;
  readonly timeMs: number;
  /** Their labels, the newest last. */
  readonly edits: readonly string[];
  readonly quote: string | undefined;
  /** The people who have reacted. */
  readonly reactions: readonly string[];
  readonly isPinned: boolean;
  readonly isUnconfirmed: boolean;
  readonly isUnread: boolean;
  /** False for a file that is not complete here. */
  readonly hasContent: boolean;
  /** On how many other devices it is said to be. */
  readonly copies: number;
}

export interface Screen {
  readonly messages: readonly Shown[];
  /** The entries that say that a message was deleted. */
  readonly deletedIds: readonly string[];
  /** Each with the role. */
  readonly members: readonly string[];
  readonly keptDays: number;
  readonly history: string;
  readonly picture: string | undefined;
  readonly unread: number;
  readonly draft: string | undefined;
  /** By person: how many of this person's messages are said to wait for them. */
  readonly waiting: Readonly<Record<string, number>>;
  /** The people on whose messages this person should rule. */
  readonly questions: readonly string[];
  /** The device says that it still waits for what the others have. */
  readonly isNew: boolean;
}

/** By device. */
export type Screens = ReadonlyMap<string, Screen>;

/** By label: a place where a device keeps that text. */
export type Traces = ReadonlyMap<string, string>;

export function find(screen: Screen, label: string): Shown | undefined {
  return screen.messages.find((shown) => shown.label === label);
}
