// Private chats: the buttons that open one, and the invite to one.

import {
  type ActionError,
  type Entry,
  type Id,
  isUnread,
  type PersonView,
  type PoolView,
  type Rockpool,
} from '@rockpool/client-core';
import { MessageCircle, TriangleAlert, X } from 'lucide-react';
import { useEffect, useState } from 'react';
import { flushSync } from 'react-dom';
import english from '../../../messages/en/chats.json' with { type: 'json' };
import railEnglish from '../../../messages/en/rail.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { pageFlag } from '../../platform/page-flag.ts';
import { openPool, places, usePlace } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import type {
  Feature,
  MemberProps,
  MessageBodyProps,
  PoolProps,
  PoolsProps,
} from '../../shell/feature.ts';
import { focusPane } from '../../shell/focus.ts';
import { LiveBar } from '../../shell/live/live-frames.tsx';
import { withAlbums } from '../../shell/message/albums.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { Unread } from '../../shell/rail/pool-rail.tsx';
import { isFullDevice, maySend, whisperPartners } from '../../shell/rights.ts';
import { PersonAvatar } from '../../ui/avatar.tsx';
import { Button, IconButton } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { Held, useHeld } from '../../ui/held.ts';
import { failedUnexpectedly } from '../../ui/own-error.ts';
import { chatTraits } from './traits.ts';
import './chats.css';

const t = texts('chats', english);
const ofRail = texts('rail', railEnglish);

type ChatRequest = NonNullable<PoolView['chatRequests']>[number];

export const chats: Feature = {
  poolTraits: [chatTraits],
  messageTraits: [
    ({ isInChat }) => isInChat && { hidesWhisper: true },
    ({ isChatInvite, author }) =>
      isChatInvite && { railLine: ofRail('chatInvite', { name: author.name }) },
  ],
  memberButtons: [ChatButton],
  pageParts: [Opening, FollowMessage],
  railRows: [Requests],
  poolBars: [
    ({ pool }) =>
      pool.wasChatUntil && <Opened key={pool.id} poolId={pool.id} third={pool.wasChatUntil} />,
  ],
  messageBodies: [{ takes: ({ isChatInvite }) => isChatInvite === true, Body: Invite }],
  messageActions: [
    {
      name: 'chat',
      Icon: MessageCircle,
      label: () => t('action'),
      isAllowed: ({ author }, rights) =>
        maySend(rights) && whisperPartners(rights).some((it) => it.userId === author.userId),
      run: ({ author }, { rockpool, poolId }) => void openChat(rockpool, poolId, author),
    },
  ],
};

/** The chat that is being opened. */
const opening = new Held<{ readonly name: string; readonly error?: ActionError } | undefined>(
  undefined,
);

async function openChat(rockpool: Rockpool, poolId: Id, person: PersonView): Promise<void> {
  const name = shownName(person);
  opening.set({ name });
  const started = await rockpool.startChat(poolId, person.userId).catch(failedUnexpectedly);
  const isAwaited = opening.get() !== undefined;
  // Closing the dialog gives the focus back to the shared pool, so that must happen before the chat opens.
  flushSync(() =>
    opening.set(started.ok || !isAwaited ? undefined : { name, error: started.error }),
  );
  if (started.ok && isAwaited) openPool(started.value.poolId);
}

/** It covers the shared pool until the chat is there, so that nothing private is written into the wrong field. */
function Opening() {
  const chat = useHeld(opening);
  return (
    chat && (
      <Dialog title={t('open', { name: chat.name })} onClose={() => opening.set(undefined)}>
        {chat.error ? <Failure error={chat.error} /> : <p role="status">{t('opening')}</p>}
      </Dialog>
    )
  );
}

/** A notification may name another pool than the one that shows its whisper. */
function FollowMessage() {
  const { poolId, entryId } = usePlace();
  const { pools } = useView();
  const isNamed = (it: Entry) => it.id === entryId && 'whisperTo' in it;
  const showing = entryId ? pools.filter((it) => it.entries.some(isNamed)) : [];
  const otherId = showing.some(({ id }) => id === poolId) ? undefined : showing[0]?.id;
  useEffect(() => {
    if (otherId !== undefined) places.replace({ poolId: otherId, entryId });
  }, [otherId, entryId]);
  return null;
}

function ChatButton({ poolId, member }: MemberProps) {
  const { rockpool } = useServices();
  const view = useView();
  const pool = view.pools.find(({ id }) => id === poolId);
  if (pool === undefined || !isFullDevice(view) || !whisperPartners(pool).includes(member))
    return null;
  return (
    <IconButton
      label={t('open', { name: shownName(member) })}
      icon={<MessageCircle />}
      onClick={() => openChat(rockpool, poolId, member)}
    />
  );
}

function Invite({ entry: { author }, tabIndex }: MessageBodyProps) {
  const { rockpool } = useServices();
  const { poolId } = useMessageContext();
  return (
    <div className="chat-invite">
      <p>{t('invites', { name: shownName(author) })}</p>
      <Button look="primary" tabIndex={tabIndex} onClick={() => openChat(rockpool, poolId, author)}>
        {t('accept')}
      </Button>
    </div>
  );
}

/** It stays until it is answered, because the person may go on writing as if only one other could read it. */
function Opened({ poolId, third }: { readonly poolId: Id; readonly third: PersonView }) {
  const known = pageFlag(`rockpool-chat-opened-${poolId}`);
  const [isKnown, setKnown] = useState(known.isSet);
  if (isKnown) return null;
  const dismiss = () => {
    known.set(true);
    setKnown(true);
    focusPane('conversation');
  };
  return (
    <LiveBar
      icon={<TriangleAlert aria-hidden="true" />}
      text={t('opened', { name: shownName(third) })}
    >
      <IconButton label={t('understood')} icon={<X />} onClick={dismiss} />
    </LiveBar>
  );
}

/** A row for each request, because among the messages of a pool it would scroll away. */
function Requests({ pools }: PoolsProps) {
  return pools.flatMap((pool) =>
    pool.chatRequests?.map((it) => <Request key={it.invite.id} pool={pool} request={it} />),
  );
}

/** A request that was dismissed comes back with its next message. */
function Request({ pool, request }: PoolProps & { readonly request: ChatRequest }) {
  const { invite, messages } = request;
  const { rockpool } = useServices();
  const dismissed = pageFlag(`rockpool-chat-dismissed-${invite.id}`);
  const [isDismissed, setDismissed] = useState(dismissed.isSet);
  const unread = messages.filter(({ id }) => isUnread(pool, id));
  const from = pool.members.find(({ userId }) => userId === invite.author.userId);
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
      <button
        type="button"
        className="pool-rail-item"
        onClick={() => openChat(rockpool, pool.id, from)}
      >
        <PersonAvatar person={from} />
        <span className="pool-rail-words">
          <span className="pool-rail-name" dir="auto">
            {shownName(from)}
          </span>
          <span className="chat-request-words small">{t('request')}</span>
        </span>
        <Unread count={withAlbums(unread).length} />
      </button>
      <IconButton label={t('dismiss', { name: shownName(from) })} icon={<X />} onClick={dismiss} />
    </li>
  );
}
