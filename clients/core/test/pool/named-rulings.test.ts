// A `pool.end` that has no room for all logs names the rulings that list them. Those have no more say than its entries.

import { NO_RECORD } from '@rockpool/protocol';
import t from 'tap';
import { changePool } from '../../src/identity/submit-chain-entry.ts';
import { mixedName } from '../../src/pool/removal/end-names.ts';
import { logIdOf } from '../../src/records/logs/device-log.ts';
import { type End, entryOf } from '../../src/records/logs/log-ends.ts';
import { say, threeInAPool } from '../../testing/conversation.ts';
import { endInVersion1 } from '../../testing/early-end.ts';
import { stopAll } from '../../testing/own-devices.ts';

interface Leaving {
  readonly keeps?: 0 | 1;
  readonly tries?: number;
  readonly isNamed?: boolean;
  /** The end that the statement itself gives the first log. */
  readonly end?: End;
}

/** `c` rules on its first log, and leaves while no owner is online. Returns what the member `b` then makes of that log. */
async function afterLeaving(v: 1 | 2, { keeps = 1, tries = 1, isNamed = true, end }: Leaving = {}) {
  const { world, a, b, c } = await threeInAPool();
  await a.stop();
  await say(c, 'goodbye');
  const { logs, ref, self, peers } = c.openPool;
  const [first = '', second = ''] = logs.ownKeys;
  const endOf = (key: string) => ({
    count: logs.log(key)?.length ?? 0,
    id: logs.log(key)?.head ?? NO_RECORD,
  });
  const { count, id } = endOf(first);
  for (let tried = 0; tried < tries; tried++)
    await world.time.settled(
      logs.writer.writeSecond('ruling', { v: 1, keeps, logs: [[...logIdOf(first), count, id]] }),
    );
  peers.sync.onWritten([second]);
  await world.time.pass(1_000);
  const named: [string, End][] = [[second, endOf(second)]];
  if (end) named.push([first, end]);
  const rulings = isNamed ? [endOf(second).id] : [];
  if (v === 1) {
    await endInVersion1(c, self.user, [
      ...named.map(([key, it]) => [mixedName(key), it.count, it.id] as const),
      ...rulings.map((it) => [it.slice(0, 16), 0, it] as const),
    ]);
  } else {
    const entries = { logs: named.map(entryOf), ...(isNamed && { rulings }) };
    await world.time.settled(
      changePool(c.engine, ref, { v, kind: 'pool.end', user: self.user, ...entries }),
    );
  }
  await world.time.pass(5_000);
  const { ends } = b.openPool.logs;
  const result = { lacking: count - (ends.endOf(first)?.count ?? 0), count };
  const isDisowned = ends.isDisowned(first);
  await stopAll(b, c);
  return { ...result, isDisowned };
}

for (const v of [1, 2] as const) {
  t.test(
    `[POOL-15] a ruling that version ${v} names ends the logs that it leaves out`,
    async (t) => {
      t.match(await afterLeaving(v), { lacking: 0 });
      t.match(await afterLeaving(v, { tries: 2 }), { lacking: 0 }, 'at the second try');
    },
  );

  t.test(`[POOL-15] it is not enough that version ${v} ends a log with the ruling`, async (t) => {
    const { lacking, count } = await afterLeaving(v, { isNamed: false });
    t.equal(lacking, count);
  });

  t.test(
    `[POOL-15] a ruling that version ${v} names moves no end that the chain gives`,
    async (t) => {
      const { lacking, count } = await afterLeaving(v, {
        end: { count: 1, id: new Uint8Array(32).fill(1) },
      });
      t.same([count > 1, lacking], [true, count - 1]);
    },
  );

  t.test(`[POOL-15] a ruling that version ${v} names hides nothing`, async (t) => {
    t.match(await afterLeaving(v, { keeps: 0 }), { isDisowned: false });
  });
}
