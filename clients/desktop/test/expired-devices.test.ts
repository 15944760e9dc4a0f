import t from 'tap';
import type { RequestContext } from '../src/agent/request.ts';
import { DEVICES } from '../src/features/own-devices/requests.ts';

t.test('the devices that a command lists and removes include the expired ones', async (t) => {
  const me = {
    devices: [{ deviceId: 'a', expiryMs: 9 }],
    expiredDevices: [{ deviceId: 'b', expiryMs: 5, isExpired: true }],
    passkeys: [],
  };
  const { devices } = await DEVICES.account.run({}, { view: { me } } as unknown as RequestContext);
  t.same(
    devices.map(({ id, expiredMs }) => [id, expiredMs]),
    [
      ['a', undefined],
      ['b', 5],
    ],
  );
});
