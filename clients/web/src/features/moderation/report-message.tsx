// The action that reports a message, by sending a whispered reply to each owner.

import type { MemberView } from '@rockpool/client-core';
import { Flag } from 'lucide-react';
import { useState } from 'react';
import english from '../../../messages/en/reports.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import type { ActionDeps, MessageAction, PopupProps } from '../../shell/feature.ts';
import { ConfirmAtMessage } from '../../shell/message/action-menu.tsx';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { type Message, maySend, whisperPartners } from '../../shell/rights.ts';
import { pageError } from '../../ui/own-error.ts';

const t = texts('reports', english);

function ownersFor({ author }: Message, members: readonly MemberView[]) {
  return members.filter(
    ({ role, userId, isDeleted }) => role === 'owner' && userId !== author.userId && !isDeleted,
  );
}

export const reportMessage: MessageAction = {
  name: 'report',
  Icon: Flag,
  label: () => t('message.action'),
  isRare: true,
  isAllowed: (entry, rights) =>
    maySend(rights) &&
    !entry.mine &&
    entry.whisperTo === undefined &&
    rights.members.some(({ isMe, role }) => isMe && role === 'member') &&
    ownersFor(entry, whisperPartners(rights)).length > 0,
  run: (_entry, { open, tell }) => open((props) => <Report {...props} tell={tell} />),
};

function Report({ tell, ...props }: PopupProps & Pick<ActionDeps, 'tell'>) {
  const { members } = useMessageContext();
  const [id] = useState(() => crypto.randomUUID());
  return (
    <ConfirmAtMessage
      {...props}
      title={t('message.title')}
      effect={t('message.effect')}
      confirm={t('message.action')}
      action={async (rockpool, poolId) => {
        const sent = await Promise.all(
          ownersFor(props.entry, members).map(({ userId }) =>
            rockpool.sendText(poolId, t('message.text'), {
              replyTo: props.entry.id,
              whisperTo: userId,
              sendId: `${id}-${userId.slice(0, 8)}`,
            }),
          ),
        );
        // The report succeeds if it reaches any one owner, because an owner without a device cannot be reached.
        const result = sent.find(({ ok }) => ok) ?? sent[0];
        if (!result?.ok) return result ?? { ok: false, error: pageError(t, 'message.noOwner') };
        props.onClose();
        tell('good', t('message.sent'));
        return result;
      }}
    />
  );
}
