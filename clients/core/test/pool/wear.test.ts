// The warnings before time alone has filled a pool or an account.

import { CHAIN_BYTES_MAX, CHAIN_LINKS_MAX, EVIDENCE_BYTES_MAX } from '@rockpool/protocol';
import t from 'tap';
import { RECORD_LOGS_MAX } from '../../src/records/limits.ts';
import { DAY_MS } from '../../testing/apart.ts';
import { stopAll } from '../../testing/own-devices.ts';
import { pretend } from '../../testing/pretend.ts';
import { type TestClient, twoInAPool } from '../../testing/test-client.ts';

t.test('owners are warned while their pool still has room', async (t) => {
  const { a, b } = await twoInAPool();
  const alarmWith = ({ room }: TestClient, state: object, logCount = 0) => {
    const [log] = room.logs.logs();
    const undo = [
      pretend(room.members, 'state', { ...room.members.state, ...state }),
      pretend(room.logs, 'logs', () => Array(logCount).fill(log)),
    ];
    room.changed();
    const { alarm } = room.view();
    for (const it of undo) it();
    return alarm?.message;
  };
  const all = (client: TestClient, share: number) => [
    alarmWith(client, { seq: Math.round(share * CHAIN_LINKS_MAX) }),
    alarmWith(client, { chainBytes: share * CHAIN_BYTES_MAX }),
    alarmWith(client, {}, Math.round((share + 0.1) * RECORD_LOGS_MAX)),
  ];
  t.match(all(a, 0.85), Array(3).fill(/Make a new pool/));
  t.same([...all(a, 0.75), ...all(b, 0.85)], Array(6).fill(undefined));
  await stopAll(a, b);
});

t.test('[DIR-8] a person is warned while a pool still takes their whole chain', async (t) => {
  const { world, a, b } = await twoInAPool();
  const toldAfterRenewal = async (share: number) => {
    const { self, deviceId } = a.room;
    const chain = a.engine.chains.user(self.user);
    Object.assign(chain?.states.at(-1) ?? {}, { chainBytes: share * EVIDENCE_BYTES_MAX });
    world.time.jump(61 * DAY_MS);
    await a.until('it has new keys', () => (a.view.me?.deviceId ?? deviceId) !== deviceId, DAY_MS);
    await world.time.pass(2_000);
    return [a.ownPool.alarm?.message, a.view.notices.at(-1)?.text];
  };
  t.same(await toldAfterRenewal(0.8), [undefined, undefined]);
  t.match(await toldAfterRenewal(0.9), [/Make a new account/, /Make a new account/]);
  await stopAll(a, b);
});
