// Shows the invitation to a new pool that a member has created for the people of an existing pool. It appears as a
// message, and as a row in the list of pools.

import { isUnread } from '@rockpool/client-core';
import { INVITE_LIFE_DEFAULT_MS } from '@rockpool/protocol/limits';
import english from '../../../messages/en/chats.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openEntry, openNewPool } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import type { MessageBodyProps, PoolsProps } from '../../shell/feature.ts';
import { nameOf, usePool } from '../../shell/live/live-frames.tsx';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { Button } from '../../ui/button.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { RequestRow } from './request-row.tsx';

const t = texts('chats', english);

export function PoolRequest({ entry, tabIndex }: MessageBodyProps) {
  const { rockpool } = useServices();
  const { poolId } = useMessageContext();
  const { busy, error, run } = useAction();
  const name = nameOf(usePool(poolId).pool, entry.author.userId) || shownName(entry.author);
  const accept = async () => {
    const joined = await run(() => rockpool.acceptPoolRequest(poolId, entry.id));
    if (joined.ok) openNewPool(joined.value.poolId);
  };
  return (
    <div className="chat-invite">
      <p>{t('anew', { name, pool: entry.addsTo?.name || t('anew.unnamed') })}</p>
      <Button variant="primary" tabIndex={tabIndex} busy={busy} onClick={accept}>
        {t('anew.join')}
      </Button>
      {error !== undefined && <Failure error={error} />}
    </div>
  );
}

/**
 * An invitation cannot be declined, so its row disappears once it has been read and is a week old. The person can still
 * join from its message.
 */
export function PoolRequests({ pools }: PoolsProps) {
  const sinceMs = Date.now() - INVITE_LIFE_DEFAULT_MS;
  return pools.flatMap((pool) =>
    pool.poolRequests
      ?.filter(({ id, timeMs }) => timeMs > sinceMs || isUnread(pool, id))
      .map((it) => (
        <RequestRow
          key={it.id}
          pool={pool}
          request={it}
          words={t('anew.request')}
          onOpen={() => openEntry(pool.id, it.id)}
        />
      )),
  );
}
