// Defines what a client can ask of an engine that runs elsewhere: in another tab (ADR 0013), or in the agent behind a
// window (ADR 0045).

import type { Transfer } from '../features/files/api.ts';
import type { Declared } from '../rockpool.ts';
import { DECLARED } from '../rockpool.ts';
import type { ClientView } from '../view/client.ts';

/** Raise this number when a page of the previous build could not show the view, or would call an action wrongly. */
export const TAB_PROTOCOL = 1;

/** What a client can read without calling the engine. */
export interface Shown {
  readonly view: ClientView;
  readonly transfers: readonly Transfer[];
}

/** `transfers` is excluded, because each tab implements that action itself instead of calling the engine. */
export type ActionName = Exclude<keyof Declared, 'transfers'>;

/** Says where each action runs for a client of the engine. `ActionRules.remote` explains the values. */
export const ACTIONS = Object.fromEntries(
  [...DECLARED].flatMap(([name, { remote = 'forwarded' }]) =>
    remote === 'own' ? [] : [[name, remote]],
  ),
) as Readonly<Record<ActionName, 'forwarded' | 'sent' | 'idempotent' | 'here'>>;

export const ACTION_NAMES = Object.keys(ACTIONS) as readonly ActionName[];

/** The engine as a tab uses it, whether the engine runs in that tab or elsewhere. */
export interface Backend {
  /** Returns undefined until the engine has opened its store. */
  view(): ClientView | undefined;
  transfers(): readonly Transfer[];
  call(name: ActionName | 'setActivePool', args: readonly unknown[]): unknown;
  close(): void;
}
