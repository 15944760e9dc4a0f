// Defines the requests of `rockpool copy` and `rockpool paste`.

import type { ClientView } from '@rockpool/client-core';
import { deliveryStatus } from '@rockpool/client-core/for-commands';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol/limits';
import { map } from '@rockpool/protocol/schema';
import { anyId, noInput, request, requestTable, typedText, unwrap } from '../../agent/request.ts';
import { waitForViewUpTo } from '../../agent/wait-for-view.ts';
import { AgentError } from '../../platform/agent-errors.ts';

/** An agent that has just started needs this long to connect and to fetch what the other devices have. */
const CATCH_UP_MS = 8_000;
/** The clipboard is polled at this interval, because its `doubt` can end without a change of the view. */
const READ_AGAIN_MS = 500;

export const CLIPBOARD = requestTable({
  copy: request(
    map({ text: typedText(MESSAGE_TEXT_BYTES_MAX) }),
    async ({ text }, { rockpool, view }) => {
      const pool = ownPoolOf(view).id;
      return { pool, entry: unwrap(await rockpool.copyText(pool, text)).entryId };
    },
  ),
  /**
   * Returns true if another device or the servers have the copied text. If another device is online, the request waits
   * briefly for the delivery.
   */
  copyDelivered: request(map({ entry: anyId }), async ({ entry: id }, context) => {
    const isOut = await waitForViewUpTo(CATCH_UP_MS, context, context.gone, (view) => {
      const pool = ownPoolOf(view);
      const entry = pool.entries.findLast((it) => it.id === id);
      // A retracted entry needs no delivery, because a newer copy has replaced the entry.
      if (entry?.kind === 'retracted') return true;
      if (entry?.kind !== 'text') return undefined;
      if (deliveryStatus(entry, pool)?.state !== 'here') return true;
      return view.me?.devices.some(({ isThis, online }) => online && !isThis) ? undefined : false;
    });
    return isOut ?? false;
  }),
  paste: request(noInput, async (_, { rockpool, view, clock, gone }) => {
    const endMs = clock.nowMs() + CATCH_UP_MS;
    for (;;) {
      const clipboard = unwrap(await rockpool.readClipboard(ownPoolOf(view).id));
      if (clipboard.doubt !== 'behind' || clock.nowMs() >= endMs || gone.aborted) return clipboard;
      await new Promise<void>((resolve) => clock.after(READ_AGAIN_MS, resolve));
    }
  }),
});

function ownPoolOf({ ownPool }: ClientView) {
  if (ownPool === undefined) throw new AgentError('AGENT_NOT_LINKED');
  return ownPool;
}
