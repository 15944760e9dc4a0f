// Defines the requests that show a pool's mailbox and that wait until a text is uploaded to the mailbox.

import type { ClientView, Id, PoolView } from '@rockpool/client-core';
import { deliveryStatus } from '@rockpool/client-core/for-commands';
import { map } from '@rockpool/protocol/schema';
import { allPools } from '../../agent/pool-facts.ts';
import { anyId, request, requestTable } from '../../agent/request.ts';
import { unlessRefused, waitForView, waitForViewUpTo } from '../../agent/wait-for-view.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import type { MailboxState } from './api.ts';

/** A command that has sent a text waits at most this long for the upload to the mailbox. */
const UPLOAD_WAIT_MS = 10_000;

export const MAILBOX = requestTable({
  mailbox: request(map({ pool: anyId }), ({ pool }, { view }): MailboxState => {
    const { id, name, mailbox } = poolIn(view, pool);
    const { isOn = false, error, waitsForKey } = mailbox ?? {};
    const offer = view.me?.mailbox;
    return {
      pool: { id, name },
      isOn,
      ...(offer && {
        server: { fileBytesMax: offer.fileBytesMax, usedPercent: offer.usedPercent },
      }),
      ...(error && { trouble: error }),
      ...(waitsForKey && { waitsForKey }),
    };
  }),
  /**
   * Resolves to true once the text is in the mailbox. Resolves to false if all recipients already have the text, or if
   * the mailbox does not accept the text in time.
   */
  textUploaded: request(map({ pool: anyId, entry: anyId }), async (text, context) => {
    const isUploaded = await waitForViewUpTo(UPLOAD_WAIT_MS, context, context.gone, (view) => {
      const pool = poolIn(view, text.pool);
      const status = statusOf(pool, text.entry);
      if (status?.isUploaded) return true;
      const isInVain = isMailboxUnavailable(pool) || view.server.versionError !== undefined;
      return status === undefined || status.isWithAll || isInVain ? false : undefined;
    });
    return isUploaded ?? false;
  }),
  /** Waits until a recipient or the mailbox has the text. */
  textConfirmed: request(map({ pool: anyId, entry: anyId }), (text, { rockpool, gone }) =>
    waitForView(
      rockpool,
      gone,
      unlessRefused((view) => {
        const status = statusOf(poolIn(view, text.pool), text.entry);
        return status === undefined || status.state === 'here' ? undefined : null;
      }),
    ),
  ),
});

function statusOf(pool: PoolView, entryId: Id) {
  const entry = pool.entries.findLast(({ id }) => id === entryId);
  return entry?.kind === 'text' ? deliveryStatus(entry, pool) : undefined;
}

/** Returns true if the mailbox is off, down or full, so that waiting for an upload is pointless. */
export function isMailboxUnavailable({ mailbox }: PoolView): boolean {
  return !mailbox?.isOn || mailbox.error === 'down' || mailbox.error === 'full';
}

export function poolIn(view: ClientView, poolId: Id): PoolView {
  const pool = allPools(view).find(({ id }) => id === poolId);
  if (pool === undefined) throw new AgentError('POOL_UNKNOWN');
  return pool;
}
