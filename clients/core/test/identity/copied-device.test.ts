// Two agents with the same keys, and what must not look like that.

import t from 'tap';
import { COPY_WARNING } from '../../src/features/own-devices/copy-watch.ts';
import { type TestClient, type TestDevice, TestWorld } from '../../testing/index.ts';
import { MemoryStore } from '../../testing/memory-store.ts';
import { furtherDevice, reopen, stopAll } from '../../testing/own-devices.ts';

async function withAgent() {
  const world = new TestWorld();
  const first = world.device();
  const browser = first.open(world.adminFragment);
  await browser.succeeds(browser.rockpool.createAccount());
  const { place, client: agent } = await furtherDevice(first, 'desktop');
  await world.time.pass(10_000);
  return { world, browser, place, agent };
}

async function copyOfStore({ store }: TestDevice): Promise<MemoryStore> {
  const copy = new MemoryStore();
  await copy.write(await store.list(''));
  return copy;
}

const warningOf = ({ view }: TestClient) => view.me?.copyWarning;

t.test('[OWN-11] both copies of an agent warn, until one has stopped', async (t) => {
  const { world, browser, place, agent } = await withAgent();
  place.store = await copyOfStore(place);
  const copy = await reopen(place);
  await world.time.pass(70_000);
  t.strictSame([agent, copy, browser].map(warningOf), [
    COPY_WARNING.english,
    COPY_WARNING.english,
    undefined,
  ]);
  let changes = 0;
  for (const client of [agent, copy])
    client.rockpool.subscribe(() => (changes += Number(!warningOf(client))));
  await world.time.pass(300_000);
  t.equal(changes, 0, 'the warning does not come and go');
  const report = await copy.succeeds(copy.rockpool.checkConnection());
  t.match(report, { tone: 'bad', summary: COPY_WARNING.english });
  await copy.stop();
  await world.time.pass(100_000);
  t.equal(warningOf(agent), undefined);
  await stopAll(agent, browser);
});

t.test('a restore, a power failure and a broken network cause no warning', async (t) => {
  const { world, browser, place, agent } = await withAgent();
  const backup = await copyOfStore(place);
  await agent.succeeds(agent.rockpool.sendText(agent.ownPool.id, 'after the backup'));
  await world.time.pass(5_000);
  // Its socket stays open at the node.
  await agent.losePower();
  place.store = backup;
  const restored = await reopen(place);
  let warnings = 0;
  restored.rockpool.subscribe(() => (warnings += Number(warningOf(restored) !== undefined)));
  // At all moments of a round.
  for (let breaks = 0; breaks < 40; breaks++) {
    await world.time.pass(13_000);
    restored.breakNodePath();
  }
  await world.time.pass(100_000);
  t.strictSame([restored.view.server.status, warnings], ['online', 0]);
  await stopAll(restored, browser);
});
