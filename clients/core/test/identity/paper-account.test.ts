// People who can make no passkey join with a paper key.

import {
  type Bytes,
  chainEntryHash,
  encodeCbor,
  encodeEnvelope,
  paperPrivateKey,
  peekUserStatement,
  readPaperText,
  toHex,
} from '@rockpool/protocol';
import t from 'tap';
import type { KeyPair } from '../../src/base/ports.ts';
import { signAsPlaceholder } from '../../src/features/recovery/placeholder-credential.ts';
import { isVouchedFor } from '../../src/features/restore/proofs.ts';
import { PLACEHOLDER_ID } from '../../src/identity/chains/placeholder.ts';
import { type Opener, openerChallenge } from '../../src/identity/person/opener.ts';
import { visit } from '../../testing/apart.ts';
import { FAKE_ORIGIN, FAKE_RP_ID } from '../../testing/fake-cluster.ts';
import { type TestClient, type TestDevice, TestWorld } from '../../testing/index.ts';
import { textsOf } from '../../testing/own-devices.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';
import { addDeviceTo } from '../../testing/two-devices.ts';

useRealCryptography(t);

function withoutPasskeys(world: TestWorld): TestDevice {
  const place = world.device();
  place.authenticator.failure = 'unavailable';
  return place;
}

async function newPaper(client: TestClient): Promise<string> {
  await client.until('it is online', () => client.view.server.status === 'online');
  return client.succeeds(client.rockpool.createPaperKey());
}

/** The owner `a`, and an invite for several people. */
async function invited() {
  const world = new TestWorld();
  world.cluster.mailbox.state = 'up';
  const a = world.device().open(world.adminFragment);
  await a.createAccount();
  await a.createPool('Harbour');
  await a.succeeds(a.rockpool.setBackup(a.pool.id, true));
  const { link } = await a.succeeds(a.rockpool.invite(a.pool.id, 5));
  return { world, a, invite: link.slice(link.indexOf('#') + 1) };
}

/** `b` has joined with `paper`. `pairs` are the keys that its page could read, of which the first is the placeholder's. */
async function joined(isRestorable = true) {
  const { world, a, invite } = await invited();
  const place = withoutPasskeys(world);
  const pairs: KeyPair[] = [];
  const platform = place.platform.bind(place);
  place.platform = (...args) => {
    const made = platform(...args);
    const createInviteKey = async () => {
      const pair = await made.crypto.createInviteKey();
      pairs.push(pair);
      return pair;
    };
    return { ...made, crypto: { ...made.crypto, createInviteKey } };
  };
  const b = place.open(invite);
  const paper = await newPaper(b);
  await b.succeeds(b.rockpool.createPaperAccount(paper, 'Ben', isRestorable));
  await world.time.pass(5_000);
  return { world, a, b, place, paper, pairs, invite };
}

async function recovered(place: TestDevice, paper: string, makesPasskey = false) {
  const client = place.open();
  await client.succeeds(client.rockpool.recoverAccount(paper, makesPasskey));
  await place.world.time.pass(5_000);
  return client;
}

const idOf = ({ view }: TestClient) => view.me?.deviceId ?? '';
const stop = async (...clients: TestClient[]) => {
  for (const client of clients) await client.stop();
};

t.test('[CLI-45] a person joins with a paper key, and has no passkey', async (t) => {
  const { a, b, place } = await joined();
  await b.sendText('hello');
  await a.until('it arrives', () => a.texts.includes('hello'));
  t.ok(a.pool.members.some(({ name }) => name === 'Ben'));
  t.same(b.view.me?.passkeys, []);
  t.match(b.view.me, { paperKeyMs: Number, isPaperKeyEnough: true });
  t.equal(b.view.me?.paperKeyUsedMs, undefined);
  t.match(b.view.me?.restore, { isOn: true, state: 'saved', passkeys: 0, paperKeyOpens: true });
  t.equal(place.authenticator.prompts, 0);
  await stop(a, b);
});

t.test('whoever takes over a minute to copy the code gets in without an error', async (t) => {
  const { world, a, invite } = await invited();
  const b = withoutPasskeys(world).open(invite);
  const paper = await newPaper(b);
  await world.time.pass(90_000);
  await b.succeeds(b.rockpool.createPaperAccount(paper, 'Ben'));
  const errors = b.view.notices.filter(({ tone }) => tone === 'bad');
  t.same(errors, []);
  await b.until('it has joined', () => b.view.pools[0]?.name === 'Harbour');
  await stop(a, b);
});

t.test('no code is shown for a link whose key is damaged', async (t) => {
  const { world, a, invite } = await invited();
  const place = withoutPasskeys(world);
  const platform = place.platform.bind(place);
  place.platform = (...args) => {
    const made = platform(...args);
    const signWithInviteKey = () => Promise.reject(new Error('Invalid keyData'));
    return { ...made, crypto: { ...made.crypto, signWithInviteKey } };
  };
  const b = place.open(invite);
  await b.until('it is online', () => b.view.server.status === 'online');
  t.equal(await b.failureOf(b.rockpool.createPaperKey()), 'INVITE_ENDED');
  await stop(a, b);
});

t.test("[CLI-46] no device or node keeps the paper key or the placeholder's key", async (t) => {
  const { world, a, b, place, paper, pairs } = await joined();
  await stop(a, b);
  const secret = readPaperText(paper);
  if (!secret.ok || pairs[0] === undefined) throw new Error('there are no keys');
  const kept = Buffer.concat([...place.store.rows.values(), ...world.cluster.seen]);
  t.ok(kept.includes(Buffer.from(pairs[0].pub.subarray(1, 33))), 'the search finds a public key');
  for (const it of [paper, secret.value, paperPrivateKey(secret.value), pairs[0].priv])
    t.notOk(kept.includes(Buffer.from(it as Bytes)));
});

t.test('[CLI-45] without the paper, a device changes nothing', async (t) => {
  const { world, a, b, place } = await joined();
  const second = await addDeviceTo({ world, a: b }, withoutPasskeys(world).open());
  const [{ rockpool }, other] = [b, await newPaper(b)];
  place.authenticator.failure = undefined;
  const passkey = await b.succeeds(rockpool.createPasskey());
  // One to make the passkey, and one for its opener.
  t.equal(place.authenticator.prompts, 2);
  for (const change of [
    (paper?: string) => rockpool.shutOutDevice(idOf(second), undefined, [], paper),
    (paper?: string) => rockpool.addPasskey(passkey, paper),
    (paper?: string) => rockpool.addPaperKey(other, paper),
    (paper?: string) => rockpool.closeAccount(paper),
  ]) {
    t.equal(await b.failureOf(change()), 'PAPER_KEY_NEEDED');
    for (const wrong of [other, '', 'no key'])
      t.equal(await b.failureOf(change(wrong)), 'PAPER_KEY_WRONG');
  }
  t.equal(await b.failureOf(rockpool.removePaperKey()), 'PAPER_KEY_LAST');
  t.same([b.view.me?.devices.length, b.view.pools.length, place.authenticator.prompts], [2, 1, 2]);
  await stop(a, b, second);
});

t.test('the paper removes a device, is replaced, and closes the account', async (t) => {
  const { world, a, b, paper } = await joined();
  const second = await addDeviceTo({ world, a: b }, withoutPasskeys(world).open());
  await b.succeeds(b.rockpool.shutOutDevice(idOf(second), undefined, [], paper.toLowerCase()));
  t.equal(b.view.me?.devices.length, 1);
  const usedMs = b.view.me?.paperKeyUsedMs;
  await world.time.pass(5_000);
  const next = await newPaper(b);
  await b.succeeds(b.rockpool.addPaperKey(next, paper));
  t.equal(b.view.me?.paperKeyUsedBeforeMs, usedMs);
  t.equal(await b.failureOf(b.rockpool.closeAccount(paper)), 'PAPER_KEY_WRONG');
  await b.succeeds(b.rockpool.closeAccount(next));
  await a.until('the member has left', () => a.pool.members.length === 1);
  await stop(a, b, second);
});

for (const isRestorable of [true, false]) {
  t.test(
    `the paper restores an empty device, if that was turned on ${isRestorable ? 'at once' : 'later'}`,
    async (t) => {
      const { world, a, b, place, paper } = await joined(isRestorable);
      if (!isRestorable) await b.succeeds(b.rockpool.setRestorable(true));
      await b.sendText('hello');
      await b.succeeds(b.rockpool.sendText(b.ownPool.id, 'a note'));
      await world.time.pass(60_000);
      await stop(a, b);
      const back = await recovered(withoutPasskeys(world), paper);
      t.same(
        [back.view.me?.name, back.texts, textsOf(back.ownPool)],
        ['Ben', ['hello'], ['a note']],
      );
      t.equal(back.view.me?.passkeysMayBeLost, undefined);
      t.equal(place.authenticator.prompts, 0);
      await stop(back);
    },
  );
}

t.test('[CLI-45] a later passkey signs in and confirms, and one way in always stays', async (t) => {
  const { world, a, b, place, paper } = await joined();
  const { rockpool } = b;
  place.authenticator.failure = undefined;
  const add = async () => {
    await b.succeeds(rockpool.addPasskey(await b.succeeds(rockpool.createPasskey()), paper));
    return b.view.me?.passkeys[0]?.passkeyId ?? '';
  };
  const first = await add();
  t.equal(await b.failureOf(rockpool.removePasskey(first)), 'PAPER_KEY_NEEDED');
  await b.succeeds(rockpool.removePasskey(first, paper));
  t.same(b.view.me?.passkeys, []);
  const second = await add();
  const other = world.device(place.authenticator).open();
  await other.succeeds(other.rockpool.signIn());
  await world.time.pass(5_000);
  await b.succeeds(rockpool.shutOutDevice(idOf(other)));
  await b.succeeds(rockpool.removePaperKey());
  t.equal(await b.failureOf(rockpool.removePasskey(second, paper)), 'PASSKEY_LAST');
  await stop(a, b, other);
});

t.test(
  'the paper confirms for somebody who has lost their passkey, but leaves them one',
  async (t) => {
    const { world, a } = await invited();
    const paper = await newPaper(a);
    await a.succeeds(a.rockpool.addPaperKey(paper));
    const back = await recovered(withoutPasskeys(world), paper);
    const passkey = a.view.me?.passkeys[0]?.passkeyId;
    t.equal(
      await back.failureOf(back.rockpool.shutOutDevice(idOf(a), passkey, [], paper)),
      'PASSKEY_LAST',
    );
    await back.succeeds(back.rockpool.shutOutDevice(idOf(a), undefined, [], paper));
    t.equal(back.view.me?.devices.length, 1);
    await stop(a, back);
  },
);

t.test('a found paper is replaced in the link that removes its finder', async (t) => {
  const { world, a, b, paper } = await joined();
  const finder = await recovered(world.device(), paper, true);
  t.type(b.view.me?.paperKeyUsedMs, 'number');
  const use = await b.succeeds(b.rockpool.findPaperKeyUse(0));
  t.match(use, { deviceIds: [idOf(finder)], passkeyIds: [String], needsNewKey: true });
  t.equal(await b.failureOf(b.rockpool.undoPaperKeyUse(0)), 'PAPER_KEY_LAST');
  const next = await newPaper(b);
  t.equal(await b.failureOf(b.rockpool.undoPaperKeyUse(0, next)), 'PAPER_KEY_NEEDED');
  await b.succeeds(b.rockpool.undoPaperKeyUse(0, next, paper));
  t.same([b.view.me?.devices.length, b.view.me?.passkeys], [1, []]);
  const again = world.device().open();
  t.equal(await again.failureOf(again.rockpool.recoverAccount(paper, false)), 'AUTH_PAPER_KEY');
  await again.succeeds(again.rockpool.recoverAccount(next, false));
  await stop(a, b, finder, again);
});

/** Appends a link that the placeholder's key has signed, as a page could that has kept it. */
async function signAgain({ world, b, place, pairs }: Awaited<ReturnType<typeof joined>>) {
  const state = world.cluster.users.get(b.view.me?.userId ?? '')?.states.at(-1);
  if (state === undefined || pairs[0] === undefined) throw new Error('there is no account');
  const { ref: user, seq, head: prev, credentials } = state;
  const add = { ...credentials[0], id: Uint8Array.of(1) };
  const chainEntry = encodeCbor({
    v: 1,
    kind: 'user.change',
    user,
    seq: seq + 1,
    prev,
    time: 0,
    add,
  });
  const party = { rpId: FAKE_RP_ID, origin: FAKE_ORIGIN };
  const sig = await signAsPlaceholder(
    place.platform().crypto,
    party,
    pairs[0],
    chainEntryHash(chainEntry),
  );
  return world.cluster.appendUser(encodeEnvelope({ v: 1, link: chainEntry, sigs: [sig] }));
}

t.test('[CLI-45] a placeholder that signs again is listed as a passkey', async (t) => {
  const people = await joined();
  const { a, b, paper } = people;
  t.ok((await signAgain(people)).ok);
  await b.until('both are listed', () => b.view.me?.passkeys.length === 2);
  await b.succeeds(b.rockpool.removePasskey(toHex(PLACEHOLDER_ID), paper));
  await stop(a, b);
});

t.test("[CLI-45] no passkey hides under the placeholder's id", async (t) => {
  const { a, b, place, paper } = await joined();
  place.authenticator.failure = undefined;
  const passkey = await b.succeeds(b.rockpool.createPasskey());
  await b.succeeds(b.rockpool.addPasskey(passkey, paper));
  await b.succeeds(b.rockpool.removePasskey(toHex(PLACEHOLDER_ID), paper));
  await b.succeeds(b.rockpool.addPasskey({ ...passkey, id: PLACEHOLDER_ID }, paper));
  t.equal(b.view.me?.passkeys.length, 2);
  await stop(a, b);
});

/** Lets the page lose power before its nth step, which is a request or, before any pool, a write. Resolves to false if it has fewer. */
async function stopsAt(step: number, place: TestDevice, page: TestClient, paper: string) {
  const { cluster, time } = place.world;
  let steps = 0;
  let left: Pick<TestDevice, 'store' | 'keys'> | undefined;
  const count = () => {
    if (steps++ === step) left = { store: place.store.copy(), keys: place.keys.copy() };
  };
  const write = place.store.write.bind(place.store);
  place.store.write = (...args) => {
    if (cluster.pools.size === 0) count();
    return write(...args);
  };
  cluster.refuses = ({ type }) => {
    if (type === 'register' || type === 'statement') count();
    return left && { code: 'INTERNAL' };
  };
  await time.settled(page.rockpool.createPaperAccount(paper, 'Ben', true));
  const stopped = left;
  await page.stop();
  cluster.refuses = () => undefined;
  Object.assign(place, stopped);
  return stopped !== undefined;
}

for (const link of ['an invite', 'the link of the first administrator']) {
  t.test(`[CLI-46] with ${link}, a page may stop at any step`, async (t) => {
    const outcomes = new Set<string>();
    for (let step = 0, hasStopped = true; hasStopped; step++) {
      const shared = link === 'an invite' ? await invited() : undefined;
      const world = shared?.world ?? new TestWorld();
      world.cluster.mailbox.state = 'up';
      const fragment = shared?.invite ?? world.adminFragment;
      const [place, before] = [withoutPasskeys(world), world.cluster.users.size];
      const page = place.open(fragment);
      let paper = await newPaper(page);
      hasStopped = await stopsAt(step, place, page, paper);
      const goOn = async (client: TestClient) => {
        const { rockpool, view } = client;
        outcomes.add(view.stage);
        if (view.me === undefined) {
          paper = await newPaper(client);
          await client.succeeds(rockpool.createPaperAccount(paper, 'Ben', true));
        } else if (shared) await client.succeeds(rockpool.acceptInvite(fragment));
        await world.time.pass(5_000);
        const { me, pools } = client.view;
        return [me?.name, me?.restore?.isOn, me?.devices.length, pools.length];
      };
      t.same(await visit(place, goOn, fragment), ['Ben', true, 1, shared ? 1 : 0], `step ${step}`);
      const back = await recovered(withoutPasskeys(world), paper);
      t.same([back.view.me?.name, world.cluster.users.size], ['Ben', before + 1]);
      t.notOk(place.store.rows.has('unfinishedAccount'));
      await stop(back);
      await shared?.a.stop();
    }
    t.same([...outcomes], ['signedOut', 'signedIn']);
  });
}

t.test('[CLI-46] no second paper is shown while the first may still count', async (t) => {
  const world = new TestWorld();
  const a = withoutPasskeys(world).open(world.adminFragment);
  world.cluster.refuses = ({ type }) => (type === 'statement' ? { code: 'INTERNAL' } : undefined);
  const paper = await newPaper(a);
  t.equal(await a.failureOf(a.rockpool.createPaperAccount(paper, 'Ada')), 'INTERNAL');
  t.equal(await a.failureOf(a.rockpool.createPaperKey()), 'INTERNAL');
  world.cluster.refuses = () => undefined;
  await newPaper(a);
  t.equal(a.view.me?.name, 'Ada');
  await stop(a, await recovered(withoutPasskeys(world), paper));
});

for (const between of ['an hour', 'another link', 'nothing']) {
  t.test(`a passkey by paper, then ${between}, then a device by paper`, async (t) => {
    const { world, a, b, place, paper } = await joined();
    place.authenticator.failure = undefined;
    await b.succeeds(b.rockpool.addPasskey(await b.succeeds(b.rockpool.createPasskey()), paper));
    if (between === 'an hour') world.time.jump(3_600_000);
    if (between === 'another link')
      await stop(await addDeviceTo({ world, a: b }, withoutPasskeys(world).open()));
    const back = await recovered(withoutPasskeys(world), paper);
    const passkeyId = back.view.me?.passkeys[0]?.passkeyId;
    t.equal(back.view.me?.devices[0]?.passkeyId, between === 'nothing' ? passkeyId : undefined);
    t.same((await b.succeeds(b.rockpool.findPaperKeyUse(0))).passkeyIds, [passkeyId]);
    await stop(a, b, back);
  });
}

t.test('[PER-6] a placeholder vouches for no opener', async (t) => {
  const { world, a, b, place, pairs } = await joined();
  const { crypto } = place.platform();
  const chain = world.cluster.users.get(b.view.me?.userId ?? '');
  const [pair, { pub: point }] = [pairs[0], await crypto.createInviteKey()];
  if (chain === undefined || pair === undefined) throw new Error('there is no account');
  const party = { rpId: FAKE_RP_ID, origin: FAKE_ORIGIN };
  const assertion = await signAsPlaceholder(crypto, party, pair, openerChallenge(point));
  const opener = {
    credential: PLACEHOLDER_ID,
    point,
    wrapped: point,
    check: point,
    assertion,
  } as Opener;
  t.notOk(await isVouchedFor(crypto, opener, { ...chain, entries: chain.links }));
  await stop(a, b);
});

t.test('[CLI-46] after a lost answer, the same paper makes no second account', async (t) => {
  const { world, a, invite } = await invited();
  const { cluster } = world;
  const append = cluster.appendUser.bind(cluster);
  const answers = new Map<string, ReturnType<typeof append>>();
  // A real node accepts a link that it has. Here the first answer to each is a failure.
  cluster.appendUser = (envelope) => {
    const peeked = peekUserStatement(envelope);
    const hash = peeked.ok ? toHex(peeked.value.hash) : '';
    const known = answers.get(hash);
    if (known === undefined) answers.set(hash, append(envelope));
    return known ?? { ok: false, code: 'INTERNAL', detail: '' };
  };
  const b = withoutPasskeys(world).open(invite);
  const paper = await newPaper(b);
  for (const outcome of ['INTERNAL', 'INTERNAL', 'succeeded'])
    t.equal(await b.failureOf(b.rockpool.createPaperAccount(paper, 'Ben')), outcome);
  t.same([cluster.users.size, b.view.pools.length], [2, 1]);
  await stop(a, b);
});

t.test('[CLI-31] an account that the servers have dropped counts as unknown', async (t) => {
  const { world, a, invite } = await invited();
  const place = withoutPasskeys(world);
  const b = place.open(invite);
  world.cluster.refuses = (frame) =>
    frame.type === 'statement' && frame.chain === 'pool' ? { code: 'INTERNAL' } : undefined;
  await b.failureOf(b.rockpool.createPaperAccount(await newPaper(b), 'Ben'));
  world.cluster.users.delete(b.view.me?.userId ?? '');
  await stop(a, b);
  t.match(await visit(place, ({ view }) => view.server), {
    isDeviceUnknown: true,
    isAccountUnknown: true,
  });
});

t.test('the welcome of an invite outlasts somebody who joins with a paper key', async (t) => {
  const { world, a, b, invite } = await joined();
  await a.sendText('for all');
  await world.time.pass(60_000);
  await stop(a, b);
  const join = async (client: TestClient) => {
    await client.succeeds(client.rockpool.createPaperAccount(await newPaper(client), 'Cam'));
    await world.time.pass(10_000);
    return [client.pool.name, client.texts];
  };
  t.same(await visit(withoutPasskeys(world), join, invite), ['Harbour', ['for all']]);
});
