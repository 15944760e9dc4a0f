// The feature for private chats: the buttons that open a chat, and incoming requests for a chat. The feature also adds
// known people to a pool.

import {
  type ActionError,
  type Entry,
  type Id,
  isUnread,
  type PersonView,
  type PoolView,
  type Rockpool,
} from '@rockpool/client-core';
import { MessageCircle, MessageCirclePlus, TriangleAlert, UserPlus, X } from 'lucide-react';
import { type ReactNode, useEffect, useEffectEvent, useState } from 'react';
import { flushSync } from 'react-dom';
import english from '../../../messages/en/chats.json' with { type: 'json' };
import railEnglish from '../../../messages/en/rail.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { pageFlag } from '../../platform/page-flag.ts';
import { openDialog, openPool, places, usePlace } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Banner } from '../../shell/banners/banner.tsx';
import { EarlyField } from '../../shell/composer/early-field.tsx';
import { type EarlyText, earlyTarget, earlyTexts } from '../../shell/composer/early-texts.ts';
import { earlyLabels } from '../../shell/composer/texts.ts';
import { useSender } from '../../shell/composer/use-outbox.ts';
import { inSharedPool, notBorrowed } from '../../shell/dialogs.tsx';
import type {
  DialogProps,
  Feature,
  MemberProps,
  MessageBodyProps,
  PoolProps,
  PoolsProps,
} from '../../shell/feature.ts';
import { focusPane } from '../../shell/focus.ts';
import { LiveBar } from '../../shell/live/live-frames.tsx';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { isFullDevice, maySend, whisperPartners } from '../../shell/rights.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { Observable, useObservable } from '../../ui/observable.ts';
import { failedUnexpectedly } from '../../ui/own-error.ts';
import { isTouchScreen } from '../../ui/touch.ts';
import { AddPeopleDialog, NewChatDialog } from './known-people.tsx';
import { openChatFor } from './open-chat-for.ts';
import { PoolRequest, PoolRequests } from './pool-request.tsx';
import { RequestRow } from './request-row.tsx';
import { chatTraits } from './traits.ts';
import './chats.css';

const t = texts('chats', english);
const poolListText = texts('rail', railEnglish);

type ChatRequest = NonNullable<PoolView['chatRequests']>[number];

export const chats: Feature = {
  dialogs: {
    'new-chat': notBorrowed(NewChat),
    'add-people': notBorrowed(
      inSharedPool((props) => mayAdd(props.pool) && <AddPeopleDialog {...props} />),
    ),
  },
  railButtons: [notBorrowed(NewChatButton)],
  detailButtons: [notBorrowed(AddPeopleButton)],
  inviteChoices: [AddPeopleButton],
  poolTraits: [chatTraits],
  messageTraits: [
    ({ addsTo }) => addsTo?.isRequest && { words: t('anew.request') },
    ({ isInChat }) => isInChat && { hidesWhisper: true },
    ({ isChatInvite, author }) =>
      isChatInvite && { railLine: poolListText('chatInvite', { name: shownName(author) }) },
  ],
  memberButtons: [ChatButton],
  pageParts: [
    OpeningChatDialog,
    ResumeOpeningChat,
    RedirectToWhisper,
    notBorrowed(AcceptRequestInUrl),
  ],
  railRows: [Requests, PoolRequests],
  poolBars: [
    ({ pool: { id, wasChatUntil: third } }) =>
      third && (
        <DismissibleBanner
          key={id}
          topic="chatOpened"
          flag={`rockpool-chat-opened-${id}`}
          icon={<TriangleAlert aria-hidden="true" />}
          text={t('opened', { name: shownName(third) })}
        />
      ),
    ({ pool: { id, addedBy } }) =>
      addedBy && (
        <DismissibleBanner
          key={id}
          topic="added"
          flag={`rockpool-added-${id}`}
          icon={<UserPlus aria-hidden="true" />}
          text={t('added', { name: shownName(addedBy) })}
        />
      ),
  ],
  messageBodies: [
    { takes: ({ isChatInvite }) => isChatInvite === true, Body: Invite },
    { takes: ({ addsTo }) => addsTo?.isRequest === true, Body: PoolRequest },
  ],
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
const opening = new Observable<
  | {
      readonly name: string;
      readonly partnerId?: Id;
      readonly sharedId?: Id;
      readonly error?: ActionError;
    }
  | undefined
>(undefined);
opening.subscribe(() => earlyTarget.set(opening.get()?.partnerId));

async function openChat(rockpool: Rockpool, poolId: Id, person: PersonView): Promise<void> {
  const name = shownName(person);
  opening.set({ name, partnerId: person.userId, sharedId: poolId });
  const started = await rockpool.startChat(poolId, person.userId).catch(failedUnexpectedly);
  const isAwaited = opening.get() !== undefined;
  // The dialog is closed before the chat opens, because closing it returns the focus to the pool behind it.
  flushSync(() =>
    opening.set(started.ok || !isAwaited ? undefined : { name, error: started.error }),
  );
  if (!started.ok || !isAwaited) return;
  // If a dialog such as "New chat" is open, the chat replaces it in the browser's history, so that Back skips it.
  // `flushSync` focuses the chat's message field before the next key press.
  flushSync(() => {
    if (places.current().dialog === undefined) openPool(started.value.poolId);
    else places.replace({ poolId: started.value.poolId });
  });
}

/**
 * A dialog that covers the current pool until the private chat has opened, so that nothing private is typed into the
 * pool's message field. The person can already type into the dialog's own field.
 */
function OpeningChatDialog() {
  const chat = useObservable(opening);
  const { userId = '' } = useView().me ?? {};
  return (
    chat && (
      <Dialog title={t('open', { name: chat.name })} onClose={() => opening.set(undefined)}>
        {chat.error ? (
          <Failure error={chat.error} />
        ) : (
          // On a touch screen the status line gets the focus, so that the keyboard does not open by itself.
          <p role="status" {...(isTouchScreen() && { tabIndex: -1, 'data-first': true })}>
            {t('opening')}
          </p>
        )}
        {chat.partnerId && (
          <div>
            <EarlyField
              userId={userId}
              target={chat.partnerId}
              sharedId={chat.sharedId}
              labels={earlyLabels()}
            />
          </div>
        )}
      </Dialog>
    )
  );
}

/** Resumes opening a chat for which the person has already sent a text, after the page was closed or offline. */
function ResumeOpeningChat() {
  const { rockpool } = useServices();
  const { me, server } = useView();
  const { outbox } = useSender();
  const isIdle = useObservable(opening) === undefined && server.status === 'online';
  const waiting = useObservable(earlyTexts).find(
    (it) => it.userId === me?.userId && it.sharedId && it.sendId,
  );
  const due = isIdle ? waiting : undefined;
  const finish = useEffectEvent((early: EarlyText) => openChatFor(early, rockpool, outbox));
  useEffect(() => {
    if (due) void finish(due);
  }, [due]);
  return null;
}

/** A whisper's notification may link to another pool than the one that shows the whisper. This switches to that one. */
function RedirectToWhisper() {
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

/**
 * Accepts a chat request when the URL names the requested chat. That happens when the person opens the notification for
 * the chat's first message, before this device has joined the chat.
 */
function AcceptRequestInUrl() {
  const { rockpool } = useServices();
  const { poolId } = usePlace();
  const { pools, server } = useView();
  const isNamed = (it: ChatRequest) => poolId !== undefined && it.poolId === poolId;
  const shared = pools.find(({ chatRequests }) => chatRequests?.some(isNamed));
  const from = shared?.chatRequests?.find(isNamed)?.invite.author;
  const accept = useEffectEvent(async () => {
    if (shared === undefined || from === undefined) return;
    // No dialog covers the page while the chat is joined, because the chat may appear before `startChat` resolves.
    const started = await rockpool.startChat(shared.id, from.userId).catch(failedUnexpectedly);
    if (places.current().poolId !== poolId) return;
    if (!started.ok) opening.set({ name: shownName(from), error: started.error });
    else if (started.value.poolId !== poolId) places.replace({ poolId: started.value.poolId });
  });
  const dueId = server.status === 'online' && from?.userId;
  useEffect(() => {
    if (dueId) void accept();
  }, [dueId]);
  return null;
}

function NewChatButton() {
  return (
    <IconButton
      label={t('new')}
      icon={<MessageCirclePlus />}
      onClick={() => openDialog('new-chat')}
    />
  );
}

function NewChat(props: DialogProps) {
  const { rockpool } = useServices();
  return (
    <NewChatDialog
      {...props}
      onChoose={(person) => void openChat(rockpool, person.pool.id, person)}
    />
  );
}

function mayAdd({ role, chat }: PoolView): boolean {
  return role === 'owner' && chat === undefined;
}

function AddPeopleButton({ pool }: PoolProps) {
  const hasOthers = useView().pools.length > 1;
  return (
    hasOthers &&
    mayAdd(pool) && (
      <Button
        variant="quiet"
        icon={<UserPlus aria-hidden="true" />}
        onClick={() => openDialog('add-people')}
      >
        {t('add')}
      </Button>
    )
  );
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
      <Button
        variant="primary"
        tabIndex={tabIndex}
        onClick={() => openChat(rockpool, poolId, author)}
      >
        {t('accept')}
      </Button>
    </div>
  );
}

/** A banner that stays until the person dismisses it, because the person should know who can read what they write. */
function DismissibleBanner(props: {
  readonly topic: 'chatOpened' | 'added';
  readonly flag: string;
  readonly icon: ReactNode;
  readonly text: string;
}) {
  const known = pageFlag(props.flag);
  const [isKnown, setKnown] = useState(known.isSet);
  if (isKnown) return null;
  const dismiss = () => {
    known.set(true);
    setKnown(true);
    focusPane('conversation');
  };
  return (
    <Banner topic={props.topic}>
      <LiveBar icon={props.icon} text={props.text}>
        <IconButton label={t('understood')} icon={<X />} onClick={dismiss} />
      </LiveBar>
    </Banner>
  );
}

function Requests({ pools }: PoolsProps) {
  const { rockpool } = useServices();
  return pools.flatMap((pool) =>
    pool.chatRequests?.map(({ invite, messages }) => (
      <RequestRow
        key={invite.id}
        pool={pool}
        request={invite}
        words={t('request')}
        unread={messages.filter(({ id }) => isUnread(pool, id))}
        onOpen={() => openChat(rockpool, pool.id, invite.author)}
      />
    )),
  );
}
