// No action changes anything before its last prompt is confirmed.

import t from 'tap';
import type { ActionResult } from '../../src/index.ts';
import { act, say, userOf } from '../../testing/conversation.ts';
import { type TestClient, TestWorld, twoInAPool } from '../../testing/index.ts';
import { furtherDevice, stopAll } from '../../testing/own-devices.ts';

const SETTLED_MS = 30_000;
const LONG_PROMPT_MS = 240_000;

/** `b` has two devices, two passkeys, a paper key and backups, a pool with `a`, and a pool alone. */
async function withMuchToLose() {
  const world = new TestWorld();
  const { mailbox } = world.cluster;
  [mailbox.state, mailbox.backup.state] = ['up', 'up'];
  const { a, b, placeB } = await twoInAPool(world);
  const { authenticator } = placeB;
  const { client: laptop } = await furtherDevice(placeB);
  const { rockpool } = b;
  await say(b, 'hello');
  await b.succeeds(rockpool.createPool('Diary'));
  await b.succeeds(rockpool.setRestorable(true));
  authenticator.choosesAnotherPlace = true;
  await b.succeeds(rockpool.addPasskey(await b.succeeds(rockpool.createPasskey())));
  const paper = await b.succeeds(rockpool.createPaperKey());
  await b.succeeds(rockpool.addPaperKey(paper));
  await world.time.pass(SETTLED_MS);
  return { world, a, b, laptop, authenticator, paper };
}

/** The heads of all chains, and the lengths of all logs. */
function stateOf({ engine }: TestClient) {
  return [...engine.openPools.values()].map((openPool) => ({
    head: openPool.head,
    logs: [...openPool.logs.logs()].map(({ key, length }) => [key, length]),
  }));
}

t.test('an action whose prompt is cancelled has changed nothing', async (t) => {
  const { world, a, b, laptop, authenticator, paper } = await withMuchToLose();
  const { rockpool } = b;
  const passkey = await b.succeeds(rockpool.createPasskey());
  const nextPaper = await b.succeeds(rockpool.createPaperKey());
  const empty = world.device(authenticator).open();
  const invited = world.device(authenticator).open(await a.inviteFragment());
  const actions: Record<string, () => Promise<ActionResult<unknown>>> = {
    createAccount: () => invited.rockpool.createAccount(),
    signIn: () => empty.rockpool.signIn(),
    recoverAccount: () => empty.rockpool.recoverAccount(paper, true),
    createPasskey: () => rockpool.createPasskey(),
    addPasskey: () => rockpool.addPasskey(passkey),
    removePasskey: () => rockpool.removePasskey(b.view.me?.passkeys[1]?.passkeyId ?? ''),
    addPaperKey: () => rockpool.addPaperKey(nextPaper),
    removePaperKey: () => rockpool.removePaperKey(),
    undoPaperKeyUse: () => rockpool.undoPaperKeyUse(0),
    shutOutDevice: () => rockpool.shutOutDevice(laptop.view.me?.deviceId ?? ''),
    setRestorable: () => rockpool.setRestorable(true),
    closeAccount: () => rockpool.closeAccount(),
  };
  await world.time.pass(SETTLED_MS);
  const before = [a, b].map(stateOf);
  authenticator.failure = 'cancelled';
  for (const [name, action] of Object.entries(actions)) {
    t.equal(await b.failureOf(action()), 'PASSKEY_CANCELLED', name);
    await world.time.pass(SETTLED_MS);
    t.strictSame([a, b].map(stateOf), before, name);
  }
  await stopAll(a, b, laptop, empty, invited);
});

/** Begins to close the account, and confirms the first prompt after `meanwhile`. Any further prompt is cancelled. */
async function closeAfter(
  { world, b, authenticator }: Awaited<ReturnType<typeof withMuchToLose>>,
  meanwhile: () => Promise<unknown>,
) {
  const [opened, confirmed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  authenticator.confirm = () => {
    opened.resolve();
    return confirmed.promise;
  };
  const closing = b.rockpool.closeAccount();
  await world.time.settled(opened.promise);
  authenticator.confirm = async () => {};
  await meanwhile();
  authenticator.confirm = async () => {
    authenticator.failure = 'cancelled';
  };
  confirmed.resolve();
  const result = await world.time.settled(closing);
  await world.time.pass(SETTLED_MS);
  return result.ok ? 'closed' : result.error.code;
}

t.test('no pool is left with a signature that another device has overtaken', async (t) => {
  const all = await withMuchToLose();
  const { a, b, laptop } = all;
  const overtake = () => laptop.succeeds(laptop.rockpool.removePaperKey());
  t.equal(await closeAfter(all, overtake), 'PASSKEY_CANCELLED');
  t.same([b.view.pools.length, a.pool.members.length], [2, 2]);
  await stopAll(a, b, laptop);
});

t.test('the only owner of one pool leaves none, and is not asked in vain', async (t) => {
  const all = await withMuchToLose();
  const { a, b, laptop, authenticator } = all;
  const handOver = async () => {
    await act(a, (it, pool) => it.setRole(pool, userOf(b), 'owner'));
    await act(a, (it, pool) => it.setRole(pool, userOf(a), 'member'));
  };
  t.equal(await closeAfter(all, handOver), 'POOL_ONLY_OWNER');
  const { prompts } = authenticator;
  t.equal(await b.failureOf(b.rockpool.closeAccount()), 'POOL_ONLY_OWNER');
  t.same([b.view.pools.length, authenticator.prompts], [2, prompts]);
  await stopAll(a, b, laptop);
});

t.test('a prompt that stays open for minutes still closes the account', async (t) => {
  const all = await withMuchToLose();
  const { world, a, b, laptop } = all;
  await stopAll(laptop);
  t.equal(await closeAfter(all, () => world.time.pass(LONG_PROMPT_MS)), 'closed');
  t.equal(a.pool.members.length, 1);
  await stopAll(a, b);
});
