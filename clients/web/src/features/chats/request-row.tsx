// The row for a request to join a chat or a pool.

import type { PoolView } from '@rockpool/client-core';
import { X } from 'lucide-react';
import { useState } from 'react';
import english from '../../../messages/en/chats.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { pageFlag } from '../../platform/page-flag.ts';
import { useServices } from '../../platform/services.ts';
import { focusPane } from '../../shell/focus.ts';
import { withAlbums } from '../../shell/message/albums.ts';
import { Unread } from '../../shell/rail/pool-rail.tsx';
import type { Message } from '../../shell/rights.ts';
import { PersonAvatar } from '../../ui/avatar.tsx';
import { IconButton } from '../../ui/button.tsx';
import { shownName } from '../../ui/distinct-name.ts';

const t = texts('chats', english);

/** A request is shown in the list of pools, because among a pool's messages it would scroll away. */
export function RequestRow(props: {
  readonly pool: PoolView;
  readonly request: Message;
  readonly words: string;
  /** The unread messages that came with the request. A dismissed request reappears with the next such message. */
  readonly unread?: readonly Message[];
  readonly onOpen: () => void;
}) {
  const { pool, request, unread = [] } = props;
  const { rockpool } = useServices();
  const dismissed = pageFlag(`rockpool-chat-dismissed-${request.id}`);
  const [isDismissed, setDismissed] = useState(dismissed.isSet);
  const from = pool.members.find(({ userId }) => userId === request.author.userId);
  if ((isDismissed && unread.length === 0) || from === undefined) return null;
  const dismiss = () => {
    rockpool.markShown(
      pool.id,
      unread.map(({ id }) => id),
    );
    dismissed.set(true);
    setDismissed(true);
    focusPane('pools');
  };
  return (
    <li className="chat-request">
      <button type="button" className="pool-rail-item" onClick={props.onOpen}>
        <PersonAvatar person={from} />
        <span className="pool-rail-words">
          <span className="pool-rail-name" dir="auto">
            {shownName(from)}
          </span>
          <span className="chat-request-words small">{props.words}</span>
        </span>
        <Unread count={withAlbums(unread).length} />
      </button>
      <IconButton label={t('dismiss', { name: shownName(from) })} icon={<X />} onClick={dismiss} />
    </li>
  );
}
