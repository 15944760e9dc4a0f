// How a feature declares what a window may ask for. A window reaches only these requests, not those of the control socket,
// which take paths.

import type { Schema } from '@rockpool/protocol';
import { type Request, type RequestContext, requestTable } from './request.ts';

type Declared<Call> = Call extends (input: infer Input) => infer Result
  ? {
      readonly input: Schema<Input>;
      run(input: Input, context: RequestContext): Result | Promise<Result>;
    }
  : never;

/** `Contract` is the feature's part of `WindowRequests`, against which the page is checked too. */
export function windowRequests<Contract>(
  table: {
    readonly [Op in keyof Contract]: Declared<Contract[Op]>;
  },
): Readonly<Record<string, Request>> {
  return requestTable(table as Record<string, Omit<Request, 'op'>>);
}

/** A function of the page. Calling it returns a promise. */
export function pageFunction<Call>(): Schema<Call> {
  return (value) => (typeof value === 'function' ? undefined : 'must be a function');
}
