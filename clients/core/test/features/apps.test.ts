import { type ClientFrame, toHex } from '@rockpool/protocol';
import {
  appPassId,
  decodeAppAnswer,
  decodeProgramPass,
  encodeAppRequest,
  hashMemberName,
  PROGRAM_ORIGIN,
} from '@rockpool/protocol/app';
import t from 'tap';
import { restart, storedText, userOf } from '../../testing/conversation.ts';
import { type TestClient, twoInAPool } from '../../testing/index.ts';

const DAY_MS = 86_400_000;
const APP = 'https://app.example.org';
const key = new Uint8Array(65).fill(4);
const REQUEST = encodeAppRequest({ returnTo: `${APP}/list?a=1`, key });
const server = 'https://pool.example.org';

const passesOf = (client: TestClient) => client.view.me?.appPasses ?? [];

async function approved() {
  const two = await twoInAPool();
  const { b, world } = two;
  await b.succeeds(b.rockpool.renameMe('Ben', 0));
  const { address } = await b.succeeds(b.rockpool.approveApp(b.pool.id, REQUEST));
  const nodes = { ends: [] as string[], refusal: undefined as 'CHAIN_LEVEL' | undefined };
  world.cluster.refuses = (frame: ClientFrame) => {
    if (frame.type !== 'endAppPass') return undefined;
    if (nodes.refusal) return { code: nodes.refusal };
    nodes.ends.push(toHex(frame.pass));
    return undefined;
  };
  return { ...two, address, nodes, id: passesOf(b)[0]?.id ?? '' };
}

t.test('[APP-30] a pass goes to the app, and its device lists it until it expires', async (t) => {
  const { a, b, placeB, world, address, id } = await approved();
  const [returnTo, fragment = ''] = address.split('#');
  t.equal(returnTo, `${APP}/list?a=1`);
  const answer = decodeAppAnswer(fragment);
  if (!answer?.ok) throw new Error('no grant');
  const { pass, member } = answer.value;
  t.same([pass.origin, pass.key, toHex(pass.pool[1])], [APP, key, b.pool.id]);
  t.same([member.name, pass.nameHash], ['Ben', hashMemberName(member)]);
  t.equal(toHex(appPassId(pass)), id);
  t.same(passesOf(a), []);
  const again = await restart(b, placeB);
  t.match(passesOf(again), [{ id, origin: APP, poolId: again.pool.id, expiryMs: pass.expiry }]);
  world.time.jump(30 * DAY_MS);
  t.same(passesOf(await restart(again, placeB)), []);
  t.notMatch(await storedText(placeB.store), APP);
});

t.test('[APP-30] a pass is no longer listed once its member is removed', async (t) => {
  const { a, b, world } = await approved();
  t.equal(passesOf(b).length, 1);
  await a.succeeds(a.rockpool.endMembership(a.pool.id, userOf(b)));
  await world.time.pass(5_000);
  t.same(passesOf(b), []);
});

t.test('a program gets a line with its key, and bad requests get no pass', async (t) => {
  const { a, world } = await twoInAPool();
  const { rockpool, pool } = a;
  const made = await a.succeeds(rockpool.makeProgramPass(pool.id, { server, days: 2 }));
  t.match(decodeProgramPass(made.line), {
    value: { server, grant: { pass: { origin: PROGRAM_ORIGIN } } },
  });
  t.equal(Math.round((made.expiryMs - world.time.nowMs()) / DAY_MS), 2);
  const insecure = encodeAppRequest({ returnTo: 'http://app.example.org/', key });
  for (const [refused, code] of [
    [() => rockpool.approveApp(pool.id, insecure), 'ACTION_INPUT'],
    [() => rockpool.approveApp(a.view.ownPool?.id ?? '', REQUEST), 'POOL_IS_OWN'],
    [() => rockpool.makeProgramPass(pool.id, { server, days: 31 }), 'ACTION_INPUT'],
    [() => rockpool.makeProgramPass(pool.id, { server, origin: `${APP}/` }), 'ACTION_INPUT'],
  ] as const)
    t.match(await world.time.settled<unknown>(refused()), { error: { code } });
  t.equal(passesOf(a).length, 1);
});

t.test('[APP-31] an end is done once a node has it, and may be repeated', async (t) => {
  const { b, nodes, id } = await approved();
  await b.succeeds(b.rockpool.endAppPass(id));
  await b.succeeds(b.rockpool.endAppPass(id));
  t.same([nodes.ends, passesOf(b)], [[id], []]);
});

t.test('[APP-31] an end without servers outlasts the device’s stop', async (t) => {
  const { b, placeB, world, nodes, id } = await approved();
  world.cluster.keepOut(b.tab);
  t.match(await world.time.settled(b.rockpool.endAppPass(id)), {
    error: { code: 'APP_END_WAITS' },
  });
  t.match(passesOf(b), [{ id, isEnding: true }]);
  t.same(nodes.ends, []);
  const again = await restart(b, placeB);
  t.same([nodes.ends, passesOf(again)], [[id], []]);
});

t.test('[APP-31] an end that the nodes refuse is tried again', async (t) => {
  const { b, world, nodes, id } = await approved();
  nodes.refusal = 'CHAIN_LEVEL';
  t.match(await world.time.settled(b.rockpool.endAppPass(id)), { error: { code: 'CHAIN_LEVEL' } });
  await world.time.pass(100_000);
  t.match(passesOf(b), [{ id, isEnding: true }]);
  nodes.refusal = undefined;
  await world.time.pass(60_000);
  t.same([nodes.ends, passesOf(b)], [[id], []]);
});

t.test('[APP-31] a pass of renewed keys ends with those keys', async (t) => {
  const { b, placeB, world } = await twoInAPool();
  // Only below level 4 does a device renew its keys.
  world.cluster.accountsClusterVersion = 3;
  world.time.jump(59 * DAY_MS);
  const before = await restart(b, placeB);
  const { id } = await before.succeeds(before.rockpool.makeProgramPass(before.pool.id, { server }));
  const signer = before.view.me?.deviceId;
  world.time.jump(2 * DAY_MS);
  const after = await restart(before, placeB);
  await after.until('renewed', () => after.view.me?.deviceId !== signer);
  t.match(passesOf(after), [{ id }]);
  const links = () => world.cluster.users.get(userOf(after))?.links.length ?? 0;
  const count = links();
  await after.succeeds(after.rockpool.endAppPass(id));
  t.same([links(), passesOf(after)], [count + 1, []]);
});
