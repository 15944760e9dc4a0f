// The published package lacks the engine's types, so its build writes this type out in full. It may use only JSON types.

import type { ActionResult, ProgramActionName, Rockpool } from '@rockpool/client-core';

/** The arguments of each action that the engine declares for programs, and its value if it succeeds. */
export type ActionTypes = {
  [Name in ProgramActionName]: Rockpool[Name] extends (
    ...args: infer Args
  ) => Promise<ActionResult<infer Value>>
    ? { args: Args; value: Value }
    : never;
};
