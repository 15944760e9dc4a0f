import type { Entry, Ignored } from '@rockpool/client-core';
import t from 'tap';
import { hideBlocked } from '../src/shell/conversation/hide-blocked.ts';

t.test('each row of messages by a blocked person is one line until it is opened', async (t) => {
  const entries = [...'abbabcb'].map((userId, id) => {
    return { kind: 'text', id: `${id}`, author: { userId } } as unknown as Entry;
  });
  const shown = (how: Record<string, Ignored>, ...opened: readonly string[]) => {
    const ignored = Object.fromEntries(
      Object.entries(how).map(([userId, how]) => [userId, { userId, name: userId, hue: 0, how }]),
    );
    const result = hideBlocked({ entries, ignored }, new Set(opened));
    return [result.entries.map(({ id }) => id).join(''), Object.fromEntries(result.hidden)];
  };
  t.same(shown({ a: 'muted' }), ['0123456', {}]);
  t.same(shown({ b: 'blocked' }), ['013456', { 1: 2, 4: 1, 6: 1 }]);
  t.same(shown({ b: 'blocked' }, '1'), ['0123456', { 4: 1, 6: 1 }]);
});

t.test('what others were not allowed to write is hidden too, and has an address', async (t) => {
  const entries = [...'bbbm'].map((userId, id) => {
    const mine = userId === 'm';
    return { kind: 'text', id: `${id}`, author: { userId }, mine, isUnpermitted: true } as Entry;
  });
  const hidden = (addressedId?: string) =>
    Object.fromEntries(hideBlocked({ entries, ignored: {} }, new Set(), addressedId).hidden);
  t.same(hidden(), { 0: 3 });
  t.same(hidden('1'), { 0: 1, 1: 2 });
});
