import { APP_PASS_LIFE_MAX_MS, APP_PASSES_ENDED_MAX } from '@rockpool/protocol/limits';
import { createTestDevice, createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { NOW, RestoredCluster } from './restored-cluster.ts';

t.test('[APP-5] the list of a device is bounded, and expired passes leave it', async (t) => {
  const cluster = new RestoredCluster();
  const anna = createTestPerson({ nowMs: NOW });
  cluster.loadUser(anna);
  const end = (number: number, lifeMs = APP_PASS_LIFE_MAX_MS, device = anna.device.id) => {
    const pass = new Uint8Array(32);
    new DataView(pass.buffer).setUint16(0, number);
    const expiry = NOW + lifeMs;
    return cluster.apply(anna.ref[0], { kind: 'endAppPass', user: anna.ref, device, pass, expiry });
  };
  t.match(end(0, 1000, createTestDevice().id), { code: 'AUTH_DEVICE_UNKNOWN' });
  t.match(end(0, 1000), { ok: true });
  for (let number = 1; number < APP_PASSES_ENDED_MAX; number++) end(number);
  t.match(end(1), { ok: true }, 'a repetition takes no room');
  t.match(end(APP_PASSES_ENDED_MAX), { code: 'APP_TOO_MANY_ENDED' });
  cluster.timeMs += 3_600_000;
  t.match(end(APP_PASSES_ENDED_MAX), { ok: true });
});
