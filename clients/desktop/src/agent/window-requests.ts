// Defines how a feature declares the requests that a window may send. A window cannot use the control socket's
// requests, which accept file paths.

import type { Schema } from '@rockpool/protocol';
import { type Request, type RequestContext, requestTable } from './request.ts';

type Declared<Call> = Call extends (input: infer Input) => infer Result
  ? {
      readonly input: Schema<Input>;
      run(input: Input, context: RequestContext): Result | Promise<Result>;
    }
  : never;

/** `Contract` is the feature's subset of `WindowRequests`. The page is type-checked against the same contract. */
export function windowRequests<Contract>(
  table: {
    readonly [Op in keyof Contract]: Declared<Contract[Op]>;
  },
): Readonly<Record<string, Request>> {
  return requestTable(table as Record<string, Omit<Request, 'op'>>);
}

/** Returns the schema for a callback that the page passes in. Calling the callback returns a promise. */
export function pageFunction<Call>(): Schema<Call> {
  return (value) => (typeof value === 'function' ? undefined : 'must be a function');
}
