import type { ClientView } from '@rockpool/client-core';
import t from 'tap';
import { chooseRecipient } from '../src/agent/choose.ts';

function chosen(choice: string, ...given: (string | object)[]): string {
  const devices = [
    { deviceId: '01', kind: 'desktop', name: 'Desk', isThis: true },
    { deviceId: '02', kind: 'phone', name: 'Pixel' },
    { deviceId: '03', kind: 'browser', name: 'Firefox on Linux' },
    { deviceId: '04', kind: 'browser' },
    { deviceId: '05', kind: 'anchor', name: 'Attic' },
    { deviceId: '06', kind: 'anchor', name: 'Cellar' },
  ];
  const pools = given.map((it) => ({ id: 'aa', ...(typeof it === 'string' ? { name: it } : it) }));
  const view = { pools, ownPool: { id: 'bb', name: 'My devices' }, me: { devices } };
  const { pool, device } = chooseRecipient(view as unknown as ClientView, choice);
  return device?.name ?? pool.name;
}

t.test('--to takes the own devices, or one by its name or kind', async (t) => {
  for (const choice of ['me', 'ME', 'My devices']) t.equal(chosen(choice, 'Chess'), 'My devices');
  for (const choice of ['phone', 'my phone', 'pixel', '02']) t.equal(chosen(choice), 'Pixel');
  t.equal(chosen('fire'), 'Firefox on Linux');
  t.throws(() => chosen('always-on'), { code: 'CHOICE_AMBIGUOUS' });
  for (const choice of ['desk', 'tablet', ''])
    t.throws(() => chosen(choice), { code: 'POOL_UNKNOWN' });
});

t.test('no pool and no chat takes the words for the own devices', async (t) => {
  for (const name of ['Melanie', 'Me', 'Myself', 'My devices too'])
    for (const choice of ['me', 'myself', 'my devices'])
      t.equal(chosen(choice, name, { name, chat: {} }), 'My devices');
});

t.test('a pool that the person has chosen wins over a device and a longer name', async (t) => {
  t.equal(chosen('phone', 'Phone bank'), 'Phone bank');
  t.equal(chosen('book', 'Book', { name: 'Book sale', addedBy: {} }), 'Book');
});

t.test('a chat or a pool that was joined unasked wins over nothing', async (t) => {
  for (const unasked of [{ chat: {} }, { addedBy: {} }]) {
    const named = (name: string) => ({ name, ...unasked });
    const code = 'POOL_AMBIGUOUS';
    t.equal(chosen('book', named('Book'), 'Chess'), 'Book');
    for (const other of ['Book club', named('Book club')])
      t.throws(() => chosen('book', named('Book'), other), { code });
    for (const name of ['Phone', 'Pixel']) t.throws(() => chosen(name, named(name)), { code });
  }
});

t.test('an unknown recipient is answered with the pools and the devices', async (t) => {
  t.throws(() => chosen('tablet', 'Chess'), {
    code: 'POOL_UNKNOWN',
    message: /Chess.*"me".*Pixel/,
  });
});
