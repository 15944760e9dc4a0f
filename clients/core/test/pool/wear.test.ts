// The warnings before time alone has filled a pool.

import { CHAIN_BYTES_MAX, CHAIN_ENTRIES_MAX } from '@rockpool/protocol';
import t from 'tap';
import { RECORD_LOGS_MAX } from '../../src/records/limits.ts';
import { stopAll } from '../../testing/own-devices.ts';
import { pretend } from '../../testing/pretend.ts';
import { type TestClient, twoInAPool } from '../../testing/test-client.ts';

t.test('owners are warned while their pool still has room', async (t) => {
  const { a, b } = await twoInAPool();
  const alarmWith = ({ openPool }: TestClient, state: object, logCount = 0) => {
    const [log] = openPool.logs.logs();
    const undo = [
      pretend(openPool.members, 'state', { ...openPool.members.state, ...state }),
      pretend(openPool.logs, 'logs', () => Array(logCount).fill(log)),
    ];
    openPool.changed();
    const { alarm } = openPool.view();
    for (const it of undo) it();
    return alarm?.message;
  };
  const all = (client: TestClient, share: number) => [
    alarmWith(client, { seq: Math.round(share * CHAIN_ENTRIES_MAX) }),
    alarmWith(client, { chainBytes: share * CHAIN_BYTES_MAX }),
    alarmWith(client, {}, Math.round((share + 0.1) * RECORD_LOGS_MAX)),
  ];
  t.match(all(a, 0.85), Array(3).fill(/Make a new pool/));
  t.same([...all(a, 0.75), ...all(b, 0.85)], Array(6).fill(undefined));
  await stopAll(a, b);
});
