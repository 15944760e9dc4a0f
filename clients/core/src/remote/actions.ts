// What a guest can ask of the host that runs the engine: another tab (ADR 0013), or the agent behind a window (ADR 0045).

import type { Transfer } from '../features/files/api.ts';
import type { Declared } from '../rockpool.ts';
import { DECLARED } from '../rockpool.ts';
import type { ClientView } from '../view/client.ts';

/** Raise this when a page of the build before could not show the view, or would call an action wrongly. */
export const TAB_PROTOCOL = 1;

/** What a guest can read without calling the host. */
export interface Shown {
  readonly view: ClientView;
  readonly transfers: readonly Transfer[];
}

/** Each tab has its own form of `transfers`. */
export type ActionName = Exclude<keyof Declared, 'transfers'>;

/** Where each action runs for a guest; `ActionRules.guest` explains the values. */
export const ACTIONS = Object.fromEntries(
  [...DECLARED].flatMap(([name, { remote = 'forwarded' }]) =>
    remote === 'own' ? [] : [[name, remote]],
  ),
) as Readonly<Record<ActionName, 'forwarded' | 'sent' | 'idempotent' | 'here'>>;

export const ACTION_NAMES = Object.keys(ACTIONS) as readonly ActionName[];

/** The engine as a tab uses it: its own, or that of the host. */
export interface Backend {
  /** Undefined until the engine has opened its store. */
  view(): ClientView | undefined;
  transfers(): readonly Transfer[];
  call(name: ActionName | 'setActivePool', args: readonly unknown[]): unknown;
  close(): void;
}
