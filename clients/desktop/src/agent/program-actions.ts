// Exposes the actions that the engine declares for programs as one request. A new action needs no code here.

import type { ActionInput, ActionResult } from '@rockpool/client-core';
import { PROGRAM_ACTIONS, type ProgramActionName } from '@rockpool/client-core';
import type { Schema } from '@rockpool/protocol';
import { array, map, oneOf } from '@rockpool/protocol/schema';
import { AgentError } from '../platform/agent-errors.ts';
import { chooseRecipient, noPool } from './choose.ts';
import { findPresent, shortMessageId } from './find-messages.ts';
import { request, requestTable, unwrap } from './request.ts';

const ARGUMENTS_MAX = 16;
/** This schema accepts any value, because the engine checks each argument. */
const anything: Schema<unknown> = () => undefined;

export const ACTION_NAMES = Object.keys(PROGRAM_ACTIONS) as readonly ProgramActionName[];

export const ACTIONS = requestTable({
  /** `args` are those of the engine's action, except that a pool or a message is named as a person would type it. */
  action: request(
    map({ name: oneOf(...ACTION_NAMES), args: array(anything, ARGUMENTS_MAX) }),
    async ({ name, args }, context) => {
      const { on, input }: { on: string; input: readonly ActionInput[] } = PROGRAM_ACTIONS[name];
      const run = context.rockpool[name] as (...args: unknown[]) => Promise<ActionResult<unknown>>;
      if (on !== 'pool') return unwrap(await run(...args));
      const [choice, ...given] = args;
      const { pool, device } = chooseRecipient(context.view, typed(choice));
      if (device !== undefined) throw noPool(device.name);
      const { id, name: poolName } = pool;
      for (const [at, kind] of input.entries()) {
        if (kind !== 'entry') continue;
        given[at] = (await findPresent(context, { pool: id, message: typed(given[at]) })).entry.id;
      }
      const result = unwrap(await run(id, ...given));
      const { entryId: entry, ...rest } = (result ?? {}) as { readonly entryId?: unknown };
      if (typeof entry !== 'string') return result;
      return {
        ...rest,
        pool: { id, name: poolName },
        entry,
        shortId: shortMessageId(entry),
      };
    },
  ),
});

function typed(value: unknown): string {
  if (typeof value === 'string') return value;
  throw new AgentError('ARGUMENT_WRONG', 'A name or id is missing.');
}
