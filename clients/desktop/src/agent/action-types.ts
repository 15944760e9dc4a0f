// Defines the types of the actions that programs may call. The published package lacks the engine's types, so its build
// writes `ActionTypes` out in full, and only JSON types may appear in it.

import type { ActionResult, ProgramActionName, Rockpool } from '@rockpool/client-core';

/** Maps each action that the engine declares for programs to its arguments and the value that it returns on success. */
export type ActionTypes = {
  [Name in ProgramActionName]: Rockpool[Name] extends (
    ...args: infer Args
  ) => Promise<ActionResult<infer Value>>
    ? { args: Args; value: Value }
    : never;
};
