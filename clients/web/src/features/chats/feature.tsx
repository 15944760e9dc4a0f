// Private chats: the buttons that open one, and the invite to one.

import { type Id, isUnread, type PoolView, type TextEntry } from '@rockpool/client-core';
import { MessageCircle } from 'lucide-react';
import english from '../../../messages/en/chats.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openPool } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import type { Feature, MemberProps, MessageBodyProps, PoolsProps } from '../../shell/feature.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { isFullDevice, maySend, whisperPartners } from '../../shell/rights.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import './chats.css';

const t = texts('chats', english);

export const chats: Feature = {
  memberButtons: [ChatButton],
  railNotes: [Requests],
  messageBodies: [{ takes: ({ isChatInvite }) => isChatInvite === true, Body: Invite }],
  messageActions: [
    {
      name: 'chat',
      Icon: MessageCircle,
      label: () => t('action'),
      isAllowed: ({ author }, rights) =>
        maySend(rights) && whisperPartners(rights).some((it) => it.userId === author.userId),
      async run({ author }, { rockpool, poolId, succeeds }) {
        const starting = rockpool.startChat(poolId, author.userId);
        const started = (await succeeds(starting)) ? await starting : undefined;
        if (started?.ok) openPool(started.value.poolId);
      },
    },
  ],
};

/** Opens the chat with a member. `failure` is a dialog that says why that has not worked. */
function useChat(poolId: Id, userId: Id) {
  const { rockpool } = useServices();
  const { busy, error, run, forgetError } = useAction();
  return {
    busy,
    async open() {
      const started = await run(() => rockpool.startChat(poolId, userId));
      if (started.ok) openPool(started.value.poolId);
    },
    failure: error && (
      <Dialog title={t('failed')} onClose={forgetError}>
        <Failure error={error} />
      </Dialog>
    ),
  };
}

function ChatButton({ poolId, member }: MemberProps) {
  const view = useView();
  const { busy, open, failure } = useChat(poolId, member.userId);
  const pool = view.pools.find(({ id }) => id === poolId);
  if (pool === undefined || !isFullDevice(view) || !whisperPartners(pool).includes(member))
    return null;
  const label = t('open', { name: shownName(member) });
  return (
    <>
      <IconButton label={label} icon={<MessageCircle />} disabled={busy} onClick={open} />
      {failure}
    </>
  );
}

function Invite({ entry: { author }, tabIndex }: MessageBodyProps) {
  const { busy, open, failure } = useChat(useMessageContext().poolId, author.userId);
  return (
    <div className="chat-invite">
      <p>{t('invites', { name: shownName(author) })}</p>
      <Button look="primary" busy={busy} tabIndex={tabIndex} onClick={open}>
        {t('accept')}
      </Button>
      {failure}
    </div>
  );
}

/** Invites that the person has not seen yet, because they stand among the messages of a pool. */
function Requests({ pools }: PoolsProps) {
  return pools.flatMap((pool) =>
    unseenInvites(pool).map((entry) => <Request key={entry.id} poolId={pool.id} entry={entry} />),
  );
}

function unseenInvites(pool: PoolView): readonly TextEntry[] {
  if (pool.unread === 0) return [];
  return pool.entries.flatMap((it) =>
    it.kind === 'text' && it.isChatInvite && isUnread(pool, it.id) ? it : [],
  );
}

function Request({ poolId, entry }: { readonly poolId: Id; readonly entry: TextEntry }) {
  const { busy, open, failure } = useChat(poolId, entry.author.userId);
  return (
    <div className="chat-invite chat-request">
      <p>{t('invites', { name: shownName(entry.author) })}</p>
      <Button busy={busy} onClick={open}>
        {t('accept')}
      </Button>
      {failure}
    </div>
  );
}
