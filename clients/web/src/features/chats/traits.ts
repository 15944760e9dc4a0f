// Tells the page how a private chat differs from an ordinary pool.

import { t } from '../../shell/conversation/texts.ts';
import type { PoolTraits, PoolTraitsOf } from '../../shell/traits.ts';
import { poolName } from '../../ui/pool-name.ts';
import { isPresent } from '../../ui/presence.ts';

const PAIR: NonNullable<PoolTraits['pair']> = {
  summary: ({ chat, members }) => {
    if (members.some((it) => it.isDeleted)) return t('chat.deleted');
    if (chat?.state === 'ended') return t('chat.ended');
    return members.some((it) => !it.isMe && isPresent(it)) ? t('chat.online') : t('chat');
  },
  empty: (pool) =>
    t(pool.chat?.awaitsFirst ? 'chat.awaited' : 'chat.empty', { name: poolName(pool) }),
};

export const chatTraits: PoolTraitsOf = ({ chat, chatRequests }) => ({
  ...(chat && {
    pair: PAIR,
    partnerId: chat.partner.userId,
    isLimited: chat.state !== 'open',
    replaces: chat.replaces,
  }),
  ...(chatRequests && {
    listedApart: chatRequests
      .flatMap(({ invite, messages }) => [invite, ...messages])
      .map(({ id }) => id),
  }),
});
