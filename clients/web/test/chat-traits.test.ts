import type { PoolView } from '@rockpool/client-core';
import t from 'tap';
import { chatTraits } from '../src/features/chats/traits.ts';

t.test('a chat says that its partner’s account is deleted', async (t) => {
  const summaryWith = (partner: object) => {
    const members = [
      { isMe: true, devices: [] },
      { devices: [], ...partner },
    ];
    const pool = { chat: { state: 'open', partner }, members } as unknown as PoolView;
    const traits = chatTraits(pool);
    return traits?.pair?.summary(pool);
  };
  t.equal(summaryWith({}), 'Private chat');
  t.match(summaryWith({ isDeleted: true }), /^Account deleted/);
});
