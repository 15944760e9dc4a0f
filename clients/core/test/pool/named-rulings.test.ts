// A `pool.end` that has no room for all logs names the rulings that list them. Those have no more say than its entries.

import { type Bytes, type LogEnd, NO_RECORD } from '@rockpool/protocol';
import t from 'tap';
import { changePool } from '../../src/identity/submit-link.ts';
import { mixedEntry, rulingEntry } from '../../src/pool/removal/end-names.ts';
import { logIdOf } from '../../src/records/logs/device-log.ts';
import { say, threeInAPool } from '../../testing/conversation.ts';
import { stopAll } from '../../testing/own-devices.ts';

interface Leaving {
  readonly keeps?: 0 | 1;
  readonly tries?: number;
  /** What the statement has beside the log with the rulings. */
  entries(ruling: Bytes, firstLog: string): readonly LogEnd[];
}

/** `c` rules on its first log, and leaves while no owner is online. Returns what the member `b` then makes of that log. */
async function afterLeaving({ keeps = 1, tries = 1, entries }: Leaving) {
  const { world, a, b, c } = await threeInAPool();
  await a.stop();
  await say(c, 'goodbye');
  const { logs, ref, self, peers } = c.room;
  const [first = '', second = ''] = logs.ownKeys;
  const endOf = (key: string) => ({
    count: logs.log(key)?.length ?? 0,
    id: logs.log(key)?.head ?? NO_RECORD,
  });
  const { count, id } = endOf(first);
  for (let tried = 0; tried < tries; tried++)
    await world.time.settled(
      logs.writeSecond('ruling', { v: 1, keeps, logs: [[...logIdOf(first), count, id]] }),
    );
  peers.sync.onWritten([second]);
  await world.time.pass(1_000);
  const named = [mixedEntry([second, endOf(second)]), ...entries(endOf(second).id, first)];
  await world.time.settled(
    changePool(c.engine, ref, { kind: 'pool.end', user: self.user, logs: named }),
  );
  await world.time.pass(5_000);
  const { ends } = b.room.logs;
  const result = { lacking: count - (ends.endOf(first)?.count ?? 0), count };
  const isDisowned = ends.isDisowned(first);
  await stopAll(b, c);
  return { ...result, isDisowned };
}

const naming = (ruling: Bytes) => [rulingEntry(ruling)];

t.test(
  '[POOL-15] a ruling that the statement names ends the logs that it leaves out',
  async (t) => {
    t.match(await afterLeaving({ entries: naming }), { lacking: 0 });
    t.match(await afterLeaving({ entries: naming, tries: 2 }), { lacking: 0 }, 'at the second try');
  },
);

t.test('[POOL-15] it is not enough that a log ends with the ruling', async (t) => {
  const { lacking, count } = await afterLeaving({ entries: () => [] });
  t.equal(lacking, count);
});

t.test('[POOL-15] a named ruling moves no end that the chain gives', async (t) => {
  const entries = (ruling: Bytes, first: string) => [
    mixedEntry([first, { count: 1, id: new Uint8Array(32).fill(1) }]),
    rulingEntry(ruling),
  ];
  const { lacking, count } = await afterLeaving({ entries });
  t.same([count > 1, lacking], [true, count - 1]);
});

t.test('[POOL-15] a named ruling hides nothing', async (t) => {
  t.match(await afterLeaving({ entries: naming, keeps: 0 }), { isDisowned: false });
});
