import { mayLackOwnMessages, type PoolView } from '@rockpool/client-core';
import t from 'tap';

function poolWith(ownDevices: readonly string[], fields: object): PoolView {
  const own = [{ deviceId: 'this', isThis: true }, ...ownDevices.map((deviceId) => ({ deviceId }))];
  const members = [{ isMe: true, devices: own }, { devices: [{ deviceId: 'other' }] }];
  return {
    members,
    files: [],
    unheard: [...ownDevices, 'other'],
    ...fields,
  } as unknown as PoolView;
}

t.test('somebody who leaves is told if this device may be behind', async (t) => {
  const isTold = (...args: Parameters<typeof poolWith>) => mayLackOwnMessages(poolWith(...args));
  t.ok(isTold(['laptop'], {}), 'it has heard nobody');
  t.ok(isTold([], { mailbox: { isOn: true, waitsForKey: true } }));
  t.ok(isTold([], { unheard: [], missing: 3 }));
  t.ok(isTold(['laptop'], { mailbox: { isOn: true, error: 'down' } }));
  const waiting = { mine: true, transfer: { state: 'waiting' } };
  t.ok(isTold(['laptop'], { unheard: [], files: [waiting] }), 'the laptop may have the only copy');
  t.ok(isTold([], {}), 'the only device may be new, or a restored backup');
  t.notOk(isTold(['laptop'], { unheard: ['laptop'] }), 'it has met a member');
  t.notOk(isTold(['laptop'], { mailbox: { isOn: true } }), 'it has read the mailbox');
});
