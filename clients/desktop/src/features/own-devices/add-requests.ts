// Defines the requests for the two steps of `rockpool devices add`. Between the steps, the person compares the digits.

import type { ActionResult, LinkingView, Rockpool } from '@rockpool/client-core';
import { map } from '@rockpool/protocol/schema';
import type { Caller } from '../../agent/control-server.ts';
import { anyId, flag, request, requestTable, unwrap } from '../../agent/request.ts';
import { waitForView } from '../../agent/wait-for-view.ts';
import { AgentError } from '../../platform/agent-errors.ts';

const attempts = new WeakMap<
  Caller,
  { readonly added: Promise<ActionResult>; readonly digits: string }
>();

const digitsOf = (linking?: LinkingView) =>
  linking?.step === 'comparing' ? linking.digits : undefined;

/**
 * Returns true if the engine still shows these digits. A window or another command may have begun to add another device
 * meanwhile.
 */
const isShowingDigits = (rockpool: Rockpool, digits: string) =>
  digitsOf(rockpool.view().linking) === digits;

export const ADDING = requestTable({
  /**
   * Finds the new device by its code, and returns the digits. The device is added only after `confirmDevice` on the
   * same connection.
   */
  findDevice: request(map({ code: anyId }), async ({ code }, { rockpool, view, caller, gone }) => {
    const added = rockpool.addDevice(code);
    const ended = new AbortController();
    void added.finally(() => ended.abort());
    gone.addEventListener('abort', () => rockpool.cancelLinking(), { signal: ended.signal });
    const found = await waitForView(rockpool, ended.signal, ({ linking }) =>
      linking?.step === 'comparing' && linking.digits !== digitsOf(view.linking)
        ? linking
        : undefined,
    ).catch(async (error) => {
      unwrap(await added);
      throw error;
    });
    attempts.set(caller, { added, digits: found.digits });
    return { digits: found.digits, other: found.other };
  }),
  confirmDevice: request(map({ same: flag }), async ({ same }, { rockpool, caller }) => {
    const attempt = attempts.get(caller);
    if (attempt === undefined) throw new AgentError('AGENT_VERSION');
    if (isShowingDigits(rockpool, attempt.digits)) rockpool.answerDigits(same);
    unwrap(await attempt.added);
  }),
});
