// How a request of the control socket is declared. The agent's check of its input, its dispatch and the type of the result that
// a caller gets all follow from that one declaration.

import type { ActionResult, ClientView, Log, Platform, Rockpool } from '@rockpool/client-core';
import type { Schema, SchemaType } from '@rockpool/protocol';
import { map } from '@rockpool/protocol/shape';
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
  /** The address of the servers. */
  readonly origin: string;
  readonly rockpool: Rockpool;
  readonly dataDirectory: string;
  /** The view at the moment when the request began. */
  readonly view: ClientView;
  readonly caller: Caller;
  /** Aborts when the caller has disconnected. */
  readonly gone: AbortSignal;
  /** When the agent started. */
  readonly startedMs: number;
  readonly events: readonly MessageEvents[];
  warnings(): readonly PoolWarning[];
}

export interface Request<Input = unknown, Result = unknown> {
  /** Its name on the socket. */
  readonly op: string;
  readonly input: Schema<Input>;
  /** Runs in the agent. A result that consists of bytes travels as a slice, and any other as JSON. */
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
 * A request that only runs an action. `fields` name its arguments, and the compiler compares them with the action's declaration.
 * Unlike `forPrograms`, this takes the name of the request, and adds no call to the library.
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

/** Names each request by its key. */
export function requestTable<Table extends Record<string, Unnamed>>(table: Table) {
  const named = Object.entries(table).map(([op, it]) => [op, { ...it, op }]);
  return Object.fromEntries(named) as { readonly [Op in keyof Table]: Table[Op] & { op: Op } };
}

export const ID_CHARACTERS_MAX = 160;
export const PATH_CHARACTERS_MAX = 4096;
export const NAME_CHARACTERS_MAX = 1024;
export const URL_CHARACTERS_MAX = 8192;

/** Any string, as a person may have typed it. The protocol's `text` would refuse some that the engine corrects or explains. */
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

/** For results that may not fit into a frame: keeps one list for each caller, which fetches it page by page. */
export class Pages<Item> {
  /** What remains of each list, with the next item last. */
  readonly #lists = new WeakMap<Caller, Item[]>();

  open(caller: Caller, items: readonly Item[]): void {
    this.#lists.set(caller, items.toReversed());
  }

  /** Empty at the end of the list. */
  next(caller: Caller): readonly Item[] {
    const [rest, page]: [Item[], Item[]] = [this.#lists.get(caller) ?? [], []];
    for (let bytes = 0; bytes < PAGE_BYTES && rest.length > 0; ) {
      page.push(...rest.splice(-1));
      bytes += Buffer.byteLength(JSON.stringify(page.at(-1)));
    }
    return page;
  }
}
