// Derives the public API of the engine from the list of features.

import type { ErrorTables } from './base/errors.ts';
import { ENGINE_ERRORS } from './base/errors.ts';
import type { Platform } from './base/ports.ts';
import type { EngineBasics } from './engine/actions.ts';
import { startEngine } from './engine/actions.ts';
import { Engine } from './engine/engine.ts';
import type { Action, ActionInput, Feature, FeatureApi, SignatureOf } from './engine/feature.ts';
import { FEATURES } from './features.ts';

type Api = (typeof FEATURES)[number]['api'];
/** Merges the members of a union into one type that has the fields of all members. */
type Merged<Union> = (Union extends unknown ? (part: Union) => void : never) extends (
  all: infer All,
) => void
  ? All
  : never;

/** The declarations of all actions, by name. */
export type Declared = Merged<Api['actions']>;
type Actions = { -readonly [Name in keyof Declared]: SignatureOf<Declared[Name]> };

/** The engine's API. Actions never throw; a failed action's result has an error with texts for the user. */
export interface Rockpool extends EngineBasics, Actions {}

const APIS: readonly FeatureApi[] = FEATURES.map(({ api }) => api);

export const DECLARED: ReadonlyMap<string, Action<unknown>> = new Map(
  APIS.flatMap(({ actions }) => Object.entries(actions)),
);

/** The errors that only a client can detect. docs/reference/errors.md is generated from these and the nodes' errors. */
export const CLIENT_ERRORS: Merged<ErrorTables[keyof ErrorTables]> = Object.assign(
  {},
  ENGINE_ERRORS,
  ...APIS.map(({ errors }) => errors),
);

export type ProgramActionName = {
  [Name in keyof Declared]: Declared[Name] extends { readonly input: object } ? Name : never;
}[keyof Declared];

/** The actions that an agent offers to programs unchanged. */
export const PROGRAM_ACTIONS = Object.fromEntries(
  [...DECLARED].flatMap(([name, { on, input }]) => (input ? [[name, { on, input }]] : [])),
) as {
  readonly [Name in ProgramActionName]: {
    readonly on: Declared[Name]['on'];
    readonly input: readonly ActionInput[];
  };
};

/** Starts the engine on this platform. The engine opens its store and connects by itself. */
export function createRockpool(platform: Platform): Rockpool {
  return rockpoolOf(new Engine(platform));
}

export function rockpoolOf(engine: Engine, further: readonly Feature[] = []): Rockpool {
  return startEngine(engine, [...FEATURES, ...further]) as Rockpool;
}
