// Pools in which released devices and current ones are online together.

import t from 'tap';
import { type TestClient, TestWorld } from '../../testing/index.ts';

t.test('records of the second log reach all current devices of a mixed pool', async (t) => {
  for (let run = 0; run < 4; run++) {
    const world = new TestWorld();
    const a = world.device().open(world.adminFragment);
    await a.succeeds(a.rockpool.createAccount());
    await a.succeeds(a.rockpool.createPool('Harbour'));
    const old: TestClient[] = [];
    const current = [a];
    for (let at = 0; at < 10; at++) {
      const place = Object.assign(world.device(), at < 5 ? { level: 1 as const } : {});
      const client = place.open(await a.inviteFragment());
      await client.succeeds(client.rockpool.createAccount());
      (at < 5 ? old : current).push(client);
    }
    await world.time.pass(30_000);
    const author = current.at(-1) ?? a;
    await author.sendText('oops');
    const all = [...old, ...current];
    await world.time.until('all', () => all.every((client) => client.texts.includes('oops')));
    const entry = author.pool.entries.find(({ kind }) => kind === 'text');
    await author.succeeds(author.rockpool.retract(author.pool.id, entry?.id ?? ''));
    await world.time.pass(60_000);
    t.equal(current.filter((client) => client.texts.includes('oops')).length, 0, `run ${run}`);
    for (const client of all) await client.stop();
  }
});
