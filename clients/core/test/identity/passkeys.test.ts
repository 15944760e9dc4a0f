// Passkey prompts that take minutes, and passkeys whose account was not created.

import t from 'tap';
import { type TestDevice, TestWorld } from '../../testing/index.ts';

const READING_MS = 100_000;
const PROMPT_MS = 118_000;
const RELEASED_LIFE_MS = 60_000;

function hesitating(world: TestWorld, promptMs: number): TestDevice {
  const place = world.device();
  place.authenticator.confirm = () =>
    new Promise((resolve) => {
      world.time.after(promptMs, resolve);
    });
  return place;
}

t.test('the page may stay open for long, and the passkey prompt for two minutes', async (t) => {
  const world = new TestWorld();
  const place = hesitating(world, PROMPT_MS);
  const a = place.open(world.adminFragment);
  await world.time.pass(READING_MS);
  await a.succeeds(a.rockpool.createAccount());
  await a.succeeds(a.rockpool.createPool('Harbour'));
  const second = world.device(place.authenticator).open();
  await world.time.pass(READING_MS);
  await second.succeeds(second.rockpool.signIn());
  t.equal(place.authenticator.passkeys.length, 1);
  const b = hesitating(world, PROMPT_MS).open(await a.inviteFragment());
  await world.time.pass(READING_MS);
  await b.succeeds(b.rockpool.createAccount());
  t.equal(b.view.pools.length, 1);
  for (const client of [a, b, second]) await client.stop();
});

t.test(
  'if the node closes the socket during the prompt, a second attempt replaces the passkey',
  async (t) => {
    const world = new TestWorld();
    world.cluster.unauthenticatedLifeMs = RELEASED_LIFE_MS;
    const place = hesitating(world, PROMPT_MS);
    const a = place.open(world.adminFragment);
    const failed = await world.time.settled(a.rockpool.createAccount());
    t.match(failed, { ok: false, error: { code: 'OFFLINE', remedy: /Another try replaces it/ } });
    place.authenticator.confirm = async () => {};
    await a.succeeds(a.rockpool.createAccount());
    t.equal(place.authenticator.passkeys.length, 1, 'no useless one is left');
    place.authenticator.confirm = hesitating(world, PROMPT_MS).authenticator.confirm;
    const second = world.device(place.authenticator).open();
    await second.succeeds(second.rockpool.signIn());
    t.equal(second.view.me?.userId, a.view.me?.userId, 'signing in takes as long as it likes');
    await a.stop();
    await second.stop();
  },
);

t.test('a new person with an invite is not asked again whether to join', async (t) => {
  const world = new TestWorld();
  const a = world.device().open(world.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  await a.succeeds(a.rockpool.createPool('Harbour'));
  const b = world.device().open(await a.inviteFragment());
  const seen = new Set<string>();
  b.rockpool.subscribe(() => {
    const { stage, arrival, pools } = b.view;
    if (stage === 'signedIn') seen.add(`${arrival.kind}, ${pools.length} pools`);
  });
  await b.succeeds(b.rockpool.createAccount());
  t.same([...seen], ['none, 1 pools']);
  await a.stop();
  await b.stop();
});
