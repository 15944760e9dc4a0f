// Defines how a request on the control socket is declared. One declaration provides the input validation, the dispatch
// and the result type that a caller sees.

import type { ActionResult, ClientView, Log, Platform, Rockpool } from '@rockpool/client-core';
import type { Schema, SchemaType } from '@rockpool/protocol';
import { map } from '@rockpool/protocol/schema';
import { ReportedError } from '../platform/failure.ts';
import type { Caller } from './control-server.ts';
import type { MessageEvents } from './message-events.ts';
import type { PoolWarning } from './pool-warnings.ts';

/** What the agent and the features' services provide to requests. Each service adds its own members to this interface. */
export interface Services {
  readonly log: Log;
}

export interface RequestContext extends Services, Pick<Platform, 'clock' | 'blobs'> {
  readonly http?: Platform['http'];
  /** The origin URL of the servers. */
  readonly origin: string;
  readonly rockpool: Rockpool;
  readonly dataDirectory: string;
  /** The view at the moment when the request began. */
  readonly view: ClientView;
  readonly caller: Caller;
  /** This signal aborts when the caller disconnects. */
  readonly gone: AbortSignal;
  /** The time at which the agent started. */
  readonly startedMs: number;
  readonly events: readonly MessageEvents[];
  warnings(): readonly PoolWarning[];
}

export interface Request<Input = unknown, Result = unknown> {
  /** The request's name on the control socket. */
  readonly op: string;
  readonly input: Schema<Input>;
  /** Runs in the agent. A byte array result is sent as a slice, and any other result as JSON. */
  run(input: Input, context: RequestContext): Result | Promise<Result>;
}

type Unnamed = Omit<Request, 'op'>;

export function request<Input, Result>(
  input: Schema<Input>,
  run: (input: Input, context: RequestContext) => Result | Promise<Result>,
): Omit<Request<Input, Result>, 'op'> {
  return { input, run };
}

type Actions = {
  [Name in keyof Rockpool as Rockpool[Name] extends (
    ...args: never[]
  ) => Promise<ActionResult<unknown>>
    ? Name
    : never]: Rockpool[Name];
};
type ValueOf<Name extends keyof Actions> = Extract<
  Awaited<ReturnType<Actions[Name]>>,
  { ok: true }
>['value'];
type FieldsFor<Args> = {
  readonly [At in keyof Args]: readonly [name: string, schema: Schema<Args[At]>];
};
type Field = readonly [name: string, schema: Schema<unknown>];

/**
 * Declares a request that only runs an engine action. `fields` names the action's arguments, and the compiler checks
 * them against the action's declaration. Unlike `forPrograms`, this lets the request have its own name, and adds no
 * call to the library.
 */
export function passOn<
  Name extends keyof Actions,
  const Fields extends FieldsFor<Parameters<Actions[Name]>> & readonly Field[],
>(action: Name, ...fields: Fields) {
  type Input = { readonly [It in Fields[number] as It[0]]: SchemaType<It[1]> };
  return request(map(Object.fromEntries(fields)) as Schema<Input>, async (input, { rockpool }) => {
    const run = rockpool[action] as (...args: unknown[]) => Promise<ActionResult<ValueOf<Name>>>;
    return unwrap(await run(...fields.map(([name]) => input[name as keyof Input])));
  });
}

/** Sets each request's `op` to its key in the table. */
export function requestTable<Table extends Record<string, Unnamed>>(table: Table) {
  const named = Object.entries(table).map(([op, it]) => [op, { ...it, op }]);
  return Object.fromEntries(named) as { readonly [Op in keyof Table]: Table[Op] & { op: Op } };
}

export const ID_CHARACTERS_MAX = 160;
export const PATH_CHARACTERS_MAX = 4096;
export const NAME_CHARACTERS_MAX = 1024;
export const URL_CHARACTERS_MAX = 8192;

/**
 * Accepts any string up to the length limit, as a person may have typed it. The protocol's `text` schema would reject
 * some strings that the engine corrects or explains.
 */
export function typedText(charactersMax: number): Schema<string> {
  return (value) =>
    typeof value === 'string' && value.length <= charactersMax
      ? undefined
      : `must be text of at most ${charactersMax} characters`;
}

export function orNull<T>(schema: Schema<T>): Schema<T | null> {
  return (value) => (value === null ? undefined : schema(value));
}

export const flag: Schema<boolean> = (value) =>
  typeof value === 'boolean' ? undefined : 'must be true or false';
export const anyId = typedText(ID_CHARACTERS_MAX);
export const noInput = map({});

/** Throws if the action failed. */
export function unwrap<T>(result: ActionResult<T>): T {
  if (!result.ok) throw new ReportedError(result.error);
  return result.value;
}

/** A page may exceed this size by one item, and still fits into a frame. */
const PAGE_BYTES = 128 * 1024;

/** Splits a result that may not fit into a frame into pages. Keeps one list per caller, which the caller fetches page by page. */
export class Pages<Item> {
  /** Maps each caller to the remaining items of its list, in reverse order. */
  readonly #lists = new WeakMap<Caller, Item[]>();

  open(caller: Caller, items: readonly Item[]): void {
    this.#lists.set(caller, items.toReversed());
  }

  /** Returns the caller's next page, or an empty page at the end of the list. */
  next(caller: Caller): readonly Item[] {
    const [rest, page]: [Item[], Item[]] = [this.#lists.get(caller) ?? [], []];
    for (let bytes = 0; bytes < PAGE_BYTES && rest.length > 0; ) {
      page.push(...rest.splice(-1));
      bytes += Buffer.byteLength(JSON.stringify(page.at(-1)));
    }
    return page;
  }
}
