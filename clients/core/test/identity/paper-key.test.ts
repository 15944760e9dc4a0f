// A person who has lost every passkey comes back with the code on their paper.

import type { ServerFrame } from '@rockpool/protocol';
import { createTestPerson } from '@rockpool/protocol/testing';
import t from 'tap';
import { type TestClient, TestWorld } from '../../testing/index.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';
import { addDeviceTo, withAccount } from '../../testing/two-devices.ts';

useRealCryptography(t);

const notices = ({ view }: TestClient) => view.notices.map(({ text }) => text);

async function paperOf(client: TestClient) {
  const paper = await client.succeeds(client.rockpool.createPaperKey());
  await client.succeeds(client.rockpool.addPaperKey(paper));
  return paper;
}

async function withPaper() {
  const place = await withAccount();
  const paper = await paperOf(place.a);
  return { ...place, paper };
}

t.test('the paper key brings a person back who has lost every passkey', async (t) => {
  const { world, a, n, paper } = await withPaper();
  t.match(paper, /^(\w{4}-){6}\w{4}$/);
  t.type(a.view.me?.paperKeyMs, 'number');
  const typed = ` ${paper.toLowerCase().replaceAll('-', ' ')} `;
  await n.succeeds(n.rockpool.recoverAccount(typed, true));
  t.equal(n.view.stage, 'signedIn');
  t.equal(n.view.me?.userId, a.view.me?.userId);
  await n.until('it has the pool', () => n.view.pools.length === 1);
  t.equal(n.view.me?.passkeys.length, 2, 'the lost one and a new one');
  t.equal(n.view.me?.paperKeyUsedMs, undefined, 'it was this device');

  await a.until('the other device is told', () => a.view.me?.paperKeyUsedMs !== undefined);
  t.ok(notices(a).includes('A browser was added to your account with your paper key.'));
  await a.until('both are connected', () => a.connectedDevices === 1);
  for (const client of [a, n]) await client.stop();
  t.notOk(
    world.cluster.seen.some((bytes) => Buffer.from(bytes).includes(paper.slice(0, 9))),
    'no node has seen the code',
  );
});

t.test('the new passkey signs in on further devices', async (t) => {
  const { world, a, paper } = await withPaper();
  const phone = world.device();
  const back = phone.open();
  await back.succeeds(back.rockpool.recoverAccount(paper, true));
  const later = world.device(phone.authenticator).open();
  await later.succeeds(later.rockpool.signIn());
  t.equal(later.view.me?.userId, a.view.me?.userId);
  for (const client of [a, back, later]) await client.stop();
});

t.test('whoever found the paper is removed with the passkey that they made', async (t) => {
  const { world, a, paper } = await withPaper();
  const place = world.device();
  const thief = place.open();
  await thief.succeeds(thief.rockpool.recoverAccount(paper, true));
  await a.until('it is listed', () => a.view.me?.devices.length === 2);
  const made = a.view.me?.passkeys[1];
  const listed = () => a.view.me?.devices.find(({ isThis }) => !isThis);
  t.match(listed(), { isByPaperKey: true, passkeyId: made?.passkeyId });
  t.equal(made?.isByPaperKey, true);
  t.notOk(a.view.me?.devices[0]?.isByPaperKey);
  t.notOk(a.view.me?.passkeys[0]?.isByPaperKey);
  await a.succeeds(a.rockpool.shutOutDevice(listed()?.deviceId ?? '', listed()?.passkeyId));
  t.equal(a.view.me?.passkeys.length, 1);
  const again = world.device(place.authenticator).open();
  t.not(await again.failureOf(again.rockpool.signIn()), undefined);
  t.equal(again.view.stage, 'signedOut');
  for (const client of [a, thief, again]) await client.stop();
});

t.test('one signature takes away all that came of a found paper key', async (t) => {
  const { world, a, paper } = await withPaper();
  const own = world.device().open();
  await own.succeeds(own.rockpool.recoverAccount(paper, true));
  await a.until('it is listed', () => a.view.me?.paperKeyUsedMs !== undefined);
  const afterMs = a.view.me?.paperKeyUsedMs ?? 0;
  await world.time.pass(1000);

  const thief = world.device();
  const devices = [thief.open(), world.device(thief.authenticator).open(), world.device().open()];
  const [first, second, third] = devices as [TestClient, TestClient, TestClient];
  await first.succeeds(first.rockpool.recoverAccount(paper, true));
  await second.succeeds(second.rockpool.signIn());
  await paperOf(second);
  await addDeviceTo({ world, a: second }, third);
  await a.until('all are listed', () => a.view.me?.devices.length === 5);

  const found = await a.succeeds(a.rockpool.findPaperKeyUse(afterMs));
  const ids = devices.map(({ view }) => view.me?.deviceId);
  t.same([...found.deviceIds].sort(), ids.sort());
  t.match(found, { passkeyIds: { length: 1 }, isKeyKnown: true });
  const { passkeys } = a.engine.platform;
  const prompts = t.capture(passkeys, 'authenticate', passkeys.authenticate);
  await a.succeeds(a.rockpool.undoPaperKeyUse(afterMs));
  t.equal(prompts().length, 1);
  t.equal(a.view.me?.devices.length, 2, 'the earlier use was by the owner');
  t.equal(a.view.me?.passkeys.length, 2);
  t.equal(a.view.me?.paperKeyMs, undefined);
  const nothing = { deviceIds: [], passkeyIds: [], isKeyKnown: false };
  t.same(await a.succeeds(a.rockpool.findPaperKeyUse(afterMs)), nothing);

  await paperOf(a);
  t.same(await own.succeeds(own.rockpool.findPaperKeyUse(0)), nothing);
  for (const client of [a, own, ...devices]) await client.stop();
});

t.test('a person may do without a new passkey', async (t) => {
  const { world, a, paper } = await withPaper();
  const device = world.device();
  device.authenticator.failure = 'unavailable';
  const back = device.open();
  t.equal(await back.failureOf(back.rockpool.recoverAccount(paper, true)), 'PASSKEY_UNAVAILABLE');
  t.equal(a.view.me?.devices.length, 1, 'nothing has changed');
  await back.succeeds(back.rockpool.recoverAccount(paper, false));
  t.equal(back.view.me?.passkeys.length, 1);
  t.equal(back.view.me?.passkeysMayBeLost, true);
  await a.succeeds(a.rockpool.removePaperKey());
  await back.until('a passkey was used', () => back.view.me?.passkeysMayBeLost === undefined);
  for (const client of [a, back]) await client.stop();
});

t.test('a new paper key voids the one that somebody found', async (t) => {
  const { a, n, paper } = await withPaper();
  const next = await paperOf(a);
  t.equal(await n.failureOf(n.rockpool.recoverAccount(paper, false)), 'AUTH_PAPER_KEY');
  await a.succeeds(a.rockpool.removePaperKey());
  t.equal(a.view.me?.paperKeyMs, undefined);
  t.equal(await n.failureOf(n.rockpool.recoverAccount(next, false)), 'AUTH_PAPER_KEY');
  for (const client of [a, n]) await client.stop();
});

t.test('the former paper key works until the person has the new one on paper', async (t) => {
  const { a, n, paper } = await withPaper();
  const next = await a.succeeds(a.rockpool.createPaperKey());
  t.equal(await n.failureOf(n.rockpool.recoverAccount(next, false)), 'AUTH_PAPER_KEY');
  await n.succeeds(n.rockpool.recoverAccount(paper, false));
  for (const client of [a, n]) await client.stop();
});

t.test('a wrong text is refused here, with the rule that it breaks', async (t) => {
  const { world, a, n, paper } = await withPaper();
  const sent = world.cluster.seen.length;
  const wrong = {
    [paper.slice(0, -1)]: 'This is no paper key: there are 27 of 28 letters and digits.',
    [`U${paper.slice(1)}`]: 'This is no paper key: a paper key has no U.',
    [paper.slice(0, -1) + (paper.endsWith('7') ? '8' : '7')]:
      'This is no paper key: a letter or digit is wrong, or two are swapped.',
  };
  for (const [typed, message] of Object.entries(wrong)) {
    const result = await n.rockpool.recoverAccount(typed, true);
    t.match(result, { error: { code: 'PAPER_KEY_MISTYPED', message } });
  }
  t.equal(world.cluster.seen.length, sent);
  for (const client of [a, n]) await client.stop();
});

t.test('a stolen device makes no paper key', async (t) => {
  const world = new TestWorld();
  const place = world.device();
  const a = place.open(world.adminFragment);
  await a.succeeds(a.rockpool.createAccount());
  place.authenticator.failure = 'cancelled';
  const paper = await a.succeeds(a.rockpool.createPaperKey());
  t.equal(await a.failureOf(a.rockpool.addPaperKey(paper)), 'PASSKEY_CANCELLED');
  t.equal(a.view.me?.paperKeyMs, undefined);
  await a.stop();
});

t.test('the paper key is taken although the answer of the node was lost', async (t) => {
  const { world, a, n } = await withAccount();
  let isLost = false;
  world.cluster.tamper = (frame, to) => {
    if (isLost || frame.type !== 'ok' || frame.head === undefined) return frame;
    isLost = true;
    to.break();
    return undefined;
  };
  const paper = await paperOf(a);
  t.ok(isLost);
  await n.succeeds(n.rockpool.recoverAccount(paper, false));
  for (const client of [a, n]) await client.stop();
});

t.test('[CLI-17] a server cannot show an account that only names the paper key', async (t) => {
  const { world, a, n, paper } = await withPaper();
  const { recovery } = [...world.cluster.users.values()][0]?.states.at(-1) ?? {};
  t.ok(recovery);
  if (recovery === undefined) return;
  const foreign = createTestPerson({ nowMs: world.time.nowMs(), recovery });
  world.cluster.tamper = (frame): ServerFrame => {
    if (frame.type !== 'chain' || frame.chain !== 'user') return frame;
    return { ...frame, ref: foreign.ref, from: 0, links: [...foreign.links], more: 0 };
  };
  t.equal(await n.failureOf(n.rockpool.recoverAccount(paper, false)), 'CHAIN_FOREIGN');
  t.equal(n.view.stage, 'signedOut');
  for (const client of [a, n]) await client.stop();
});
