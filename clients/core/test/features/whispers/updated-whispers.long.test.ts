import t from 'tap';
import { deliveryMark, isStoreBefore040 } from '../../../src/index.ts';
import { messageAt, say, userOf } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import { reopen, stopAll, TestClient, type TestDevice, TestWorld } from '../../../testing/index.ts';
import { engineOf, loadRelease } from '../../../testing/month/engines.ts';

await loadRelease('0.3.0');

function openReleased(place: TestDevice, fragment = ''): TestClient {
  const tab = {};
  return new TestClient(place.world, engineOf('0.3.0')(place.platform(fragment, tab)), tab);
}

t.test('[CON-8] a whisper that 0.3.0 has marked as delivered stays so', async (t) => {
  // 0.3.0 had no mailbox by default.
  withoutDefaults(t);
  const world = new TestWorld();
  const [placeA, placeB] = [world.device(), world.device()];
  const a = openReleased(placeA, world.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  await a.succeeds(a.rockpool.createPool('Harbour'));
  const b = openReleased(placeB, await a.inviteFragment());
  await b.succeeds(b.rockpool.createAccount());
  const desk = world.device(placeA.authenticator);
  const agents = [openReleased(desk), openReleased(world.device(placeB.authenticator))] as const;
  for (const agent of agents) await agent.succeeds(agent.rockpool.signIn());
  await world.time.pass(30_000);
  await b.stop();
  const id = await say(a, 'a secret', { whisperTo: userOf(b) });
  await world.time.pass(30_000);
  const markAt = (client: TestClient) => deliveryMark(messageAt(client, id), client.pool)?.state;
  t.equal(markAt(agents[0]), 'delivered');
  await stopAll(a, ...agents);
  t.ok(await isStoreBefore040(desk.store));
  for (const start of ['first', 'second']) {
    const updated = await reopen(desk);
    await world.time.pass(5_000);
    t.equal(markAt(updated), 'delivered', `at the ${start} start`);
    await updated.stop();
  }
  t.notOk(await isStoreBefore040(desk.store));
});
