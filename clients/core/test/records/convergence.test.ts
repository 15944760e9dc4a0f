import t from 'tap';
import { type TestClient, type TestDevice, twoInAPool } from '../../testing/index.ts';
import { seeded } from '../../testing/seeded.ts';

const SEEDS = [1, 2, 3, 4];
const STEPS = 40;

async function runRandomSteps(seed: number): Promise<{ clients: TestClient[]; said: number }> {
  const random = seeded(seed);
  const { world, a, b, placeA, placeB } = await twoInAPool();
  const placeC = world.device();
  const c = placeC.open(await a.inviteFragment());
  await c.succeeds(c.rockpool.createAccount());
  const clients = [a, b, c];
  const places: TestDevice[] = [placeA, placeB, placeC];
  let said = 0;
  for (let step = 0; step < STEPS; step++) {
    const who = Math.floor(random() * clients.length);
    const client = clients[who]!;
    const dice = random();
    if (dice < 0.6) await client.sendText(`step ${step} by ${who}, word ${said++}`);
    else if (dice < 0.7) world.peers.closeAll();
    else if (dice < 0.75) world.peers.breakAllPaths();
    else if (dice < 0.8) world.cluster.stop(`${1 + Math.floor(random() * 3)}`);
    else if (dice < 0.85) world.cluster.startAll();
    else if (dice < 0.9) {
      await client.stop();
      clients[who] = places[who]!.open();
      await world.time.until('restored', () => clients[who]!.view.pools.length === 1);
    } else await world.time.pass(Math.floor(random() * 5_000));
  }
  world.cluster.startAll();
  const complete = (each: TestClient) => each.texts.length === said;
  await world.time.until(`seed ${seed} converges`, () => clients.every(complete), 300_000);
  return { clients, said };
}

for (const seed of SEEDS) {
  t.test(
    `whatever connections and servers do, all end with the same entries (seed ${seed})`,
    async (t) => {
      const { clients, said } = await runRandomSteps(seed);
      t.ok(said > 0);
      const [first, ...others] = clients.map((client) => client.pool.entries.map(({ id }) => id));
      for (const other of others) t.same(other, first);
      for (const client of clients) await client.stop();
    },
  );
}
