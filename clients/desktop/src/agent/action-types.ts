// The package has none of the engine's types, so its build writes this one out in full. It may consist only of what JSON has.

import type { ActionResult, ProgramActionName, Rockpool } from '@rockpool/client-core';

/** The arguments of each action that the engine declares for programs, and its value if it succeeds. */
export type ActionTypes = {
  [Name in ProgramActionName]: Rockpool[Name] extends (
    ...args: infer Args
  ) => Promise<ActionResult<infer Value>>
    ? { args: Args; value: Value }
    : never;
};
