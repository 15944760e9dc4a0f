// The request to join a pool that a member has started with the same people: its message, and its row in the list.

import { X } from 'lucide-react';
import { useState } from 'react';
import english from '../../../messages/en/chats.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { pageFlag } from '../../platform/page-flag.ts';
import { openEntry, openNewPool } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import type { MessageBodyProps, PoolProps, PoolsProps } from '../../shell/feature.ts';
import { focusPane } from '../../shell/focus.ts';
import { nameOf, usePool } from '../../shell/live/live-frames.tsx';
import { useMessageContext } from '../../shell/message/message-context.ts';
import type { Message } from '../../shell/rights.ts';
import { PersonAvatar } from '../../ui/avatar.tsx';
import { Button, IconButton } from '../../ui/button.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';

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
      <Button look="primary" tabIndex={tabIndex} busy={busy} onClick={accept}>
        {t('anew.join')}
      </Button>
      {error !== undefined && <Failure error={error} />}
    </div>
  );
}

/** Among the messages of a pool a request would scroll away. */
export function PoolRequests({ pools }: PoolsProps) {
  return pools.flatMap((pool) =>
    pool.poolRequests?.map((it) => <Row key={it.id} pool={pool} request={it} />),
  );
}

function Row({ pool, request }: PoolProps & { readonly request: Message }) {
  const dismissed = pageFlag(`rockpool-chat-dismissed-${request.id}`);
  const [isDismissed, setDismissed] = useState(dismissed.isSet);
  const from = pool.members.find(({ userId }) => userId === request.author.userId);
  if (isDismissed || from === undefined) return null;
  const dismiss = () => {
    dismissed.set(true);
    setDismissed(true);
    focusPane('pools');
  };
  return (
    <li className="chat-request">
      <button
        type="button"
        className="pool-rail-item"
        onClick={() => openEntry(pool.id, request.id)}
      >
        <PersonAvatar person={from} />
        <span className="pool-rail-words">
          <span className="pool-rail-name" dir="auto">
            {shownName(from)}
          </span>
          <span className="chat-request-words small">{t('anew.request')}</span>
        </span>
      </button>
      <IconButton label={t('dismiss', { name: shownName(from) })} icon={<X />} onClick={dismiss} />
    </li>
  );
}
