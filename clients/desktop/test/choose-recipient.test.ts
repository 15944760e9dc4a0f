import type { ClientView } from '@rockpool/client-core';
import t from 'tap';
import { chooseRecipient } from '../src/agent/choose.ts';

function chosen(choice: string, ...poolNames: string[]): string {
  const devices = [
    { deviceId: '01', kind: 'desktop', name: 'Desk', isThis: true },
    { deviceId: '02', kind: 'phone', name: 'Pixel' },
    { deviceId: '03', kind: 'browser', name: 'Firefox on Linux' },
    { deviceId: '04', kind: 'browser' },
    { deviceId: '05', kind: 'anchor', name: 'Attic' },
    { deviceId: '06', kind: 'anchor', name: 'Cellar' },
  ];
  const pools = poolNames.map((name) => ({ id: 'aa', name }));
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

t.test('a pool wins over these words, also by the beginning of its name', async (t) => {
  t.equal(chosen('me', 'Members'), 'Members');
  t.equal(chosen('phone', 'Phone bank'), 'Phone bank');
  t.throws(() => chosen('me', 'Members', 'Menu'), { code: 'POOL_AMBIGUOUS' });
});

t.test('an unknown recipient is answered with the pools and the devices', async (t) => {
  t.throws(() => chosen('tablet', 'Chess'), {
    code: 'POOL_UNKNOWN',
    message: /Chess.*"me".*Pixel/,
  });
});
