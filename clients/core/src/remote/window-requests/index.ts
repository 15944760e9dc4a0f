// Defines what a window can ask its agent beyond the engine's actions. Both sides are checked against these types. A
// page never names a path: the user chooses the path in the system's dialog, and the page gets an id for it.

import type { ActionResult } from '../../base/result.ts';
import type { ChoiceRequests } from './choices.ts';
import type {
  AccountRequests,
  ArchiveRequests,
  InstallerRequests,
  LimitRequests,
  NearbyRequests,
  SaveRequests,
} from './computer.ts';
import type { FolderRequests } from './shared-folders.ts';

export type * from './choices.ts';
export type * from './computer.ts';
export type * from './shared-folders.ts';

export type WindowRequests = ChoiceRequests &
  SaveRequests &
  ArchiveRequests &
  LimitRequests &
  NearbyRequests &
  InstallerRequests &
  AccountRequests &
  FolderRequests;

/** Resolves to a failure if the agent cannot be reached. */
export type AskAgent = <Op extends keyof WindowRequests>(
  op: Op,
  input: Parameters<WindowRequests[Op]>[0],
) => Promise<ActionResult<ReturnType<WindowRequests[Op]>>>;
