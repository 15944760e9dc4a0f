// Remembers the paths that the person has chosen in the system's file dialog. A window refers to each path by an id,
// which is valid until the window's connection closes.

import { randomUUID } from 'node:crypto';
import { basename } from 'node:path';
import type { Chosen } from '@rockpool/client-core/window';
import { AgentError } from '../platform/agent-errors.ts';
import type { Caller } from './control-server.ts';

const byWindow = new WeakMap<Caller, Map<string, string>>();

export function keepChosen(caller: Caller, path: string): Chosen {
  const id = randomUUID();
  byWindow.set(caller, (byWindow.get(caller) ?? new Map()).set(id, path));
  return { id, name: basename(path), path };
}

/** Throws WINDOW_CHOICE_UNKNOWN if this window has chosen no path with this id. */
export function chosenPath(caller: Caller, id: string): string {
  const path = byWindow.get(caller)?.get(id);
  if (path === undefined) throw new AgentError('WINDOW_CHOICE_UNKNOWN');
  return path;
}
