import type { OwnDeviceView } from '@rockpool/client-core';
import t from 'tap';
import { ownDeviceName } from '../src/ui/device-words.ts';

function device(deviceId: string, name: string): OwnDeviceView {
  const times = { addedMs: 0, expiryMs: 1 };
  return { deviceId, name, kind: 'browser', isThis: false, online: false, ...times };
}

t.test('devices with the same name are told apart by the end of their id', async (t) => {
  const [one, two, other] = [
    device('00a1b2', 'Chrome on Linux'),
    device('00c3d4', 'chrome on  Linux'),
    device('00e5f6', 'attic'),
  ];
  const all = [one, two, other];
  t.equal(ownDeviceName(one, all).full, 'Chrome on Linux (A1B2)');
  t.equal(ownDeviceName(two, all).idEnd, 'C3D4');
  t.same(ownDeviceName(other, all), { name: 'attic', full: 'attic' });
});

t.test('a long name is cut in sentences', async (t) => {
  const long = device('00a1b2', '🐚'.repeat(256));
  t.equal(ownDeviceName(long, [long]).full, `${'🐚'.repeat(60)}…`);
});
