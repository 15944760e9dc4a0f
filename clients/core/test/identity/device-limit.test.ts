// A rightful sign-in at the limit of devices goes on from its refusal.

import {
  CHAIN_ENTRIES_MAX,
  EVIDENCE_BYTES_MAX,
  isDeviceActive,
  USER_DEVICES_MAX,
} from '@rockpool/protocol';
import t from 'tap';
import { limitFailure } from '../../src/features/sign-in/device-limit.ts';
import type { ActionResult } from '../../src/index.ts';
import { DAY_MS, visit } from '../../testing/apart.ts';
import { addPaperKey, Club } from '../../testing/losses/club.ts';
import { textsOf } from '../../testing/own-devices.ts';
import type { TestClient } from '../../testing/test-client.ts';
import { pairUntilDigits, withAccount } from '../../testing/two-devices.ts';

const HOUR_MS = 3_600_000;

/** Ben has a phone, and a browser that forgets its data, in which he signs in until he has this many devices. */
async function forgetful(count = USER_DEVICES_MAX) {
  const club = new Club();
  const [ada, phone] = [club.device(), Object.assign(club.device(), { kind: 'phone' as const })];
  await club.found({ Ada: ada, Ben: phone }, { hasBackup: true });
  const paper = await club.visit(phone, addPaperKey);
  const { authenticator } = phone;
  const { time } = club.world;
  for (let day = 1; day < count; day++) {
    time.jump(DAY_MS);
    if (day < count - 1) {
      const client = club.device(authenticator).open();
      await client.succeeds(client.rockpool.signIn());
      await client.stop();
    } else
      await club.visit(club.device(authenticator), async (it) => {
        await it.sendText('From the browser');
        await it.succeeds(it.rockpool.sendText(it.ownPool.id, 'Buy rope'));
      });
  }
  const client = club.device(authenticator).open();
  const choicesAfter = async (signingIn: Promise<ActionResult>) => {
    const refused = await time.settled(signingIn);
    if (refused.ok || refused.error.code !== 'DEVICE_LIMIT') throw new Error('it met no limit');
    const devices = refused.error.devices ?? [];
    return { devices, suggested: devices.filter((it) => it.isSuggested).map((it) => it.deviceId) };
  };
  const thingsOf = async (it: TestClient) => {
    it.rockpool.setActivePool(club.poolId, [], [club.poolId]);
    await time.pass(10_000);
    return [...it.texts, ...textsOf(it.ownPool)];
  };
  return { club, time, ada, phone, paper, authenticator, client, choicesAfter, thingsOf };
}

/** The operator's limit, as a node keeps it. */
function limitTo({ world }: Pick<Club, 'world'>, { view }: TestClient, limit: number): void {
  const isFull = () =>
    (world.cluster.users.get(view.me?.userId ?? '')?.states.at(-1)?.devices ?? []).filter(
      (it) => it.capability === 'full' && isDeviceActive(it, world.time.nowMs()),
    ).length >= limit;
  world.cluster.refuses = (frame) =>
    frame.type === 'statement' && Buffer.from(frame.envelope).includes('device.add') && isFull()
      ? { code: 'CHAIN_QUOTA' }
      : undefined;
}

t.test('[CLI-42] on day 32 a second prompt makes room, and nothing is lost', async (t) => {
  const { club, ada, phone, authenticator, client, choicesAfter, thingsOf } = await forgetful();
  const { rockpool } = client;
  const { prompts } = authenticator;
  const { devices, suggested } = await choicesAfter(rockpool.signIn());
  t.same(
    devices.filter((it) => !it.isSuggested).map((it) => [devices.indexOf(it), it.kind]),
    [
      [0, 'phone'],
      [1, 'browser'],
    ],
  );
  await client.succeeds(rockpool.signIn(undefined, suggested));
  t.same(await thingsOf(client), ['From the browser', 'Buy rope']);
  t.same([authenticator.prompts - prompts, client.view.me?.devices.length], [2, 3]);
  await client.sendText('Back again');
  await club.world.time.pass(3_000);
  await client.stop();
  for (const place of [ada, phone])
    t.same(await club.visit(place, (it) => it.texts), ['From the browser', 'Back again']);
});

t.test('[CLI-42] a borrowed computer makes room too', async (t) => {
  const { club, ada, client, choicesAfter } = await forgetful();
  const { suggested } = await choicesAfter(client.rockpool.signIn(HOUR_MS));
  await client.succeeds(client.rockpool.signIn(HOUR_MS, suggested));
  t.ok(client.view.me?.temporaryUntilMs);
  await client.stop();
  t.same(await club.visit(ada, (it) => it.texts), ['From the browser']);
});

t.test(
  '[CLI-42] the paper key makes room, and the passkey that it has made restores',
  async (t) => {
    const { club, paper, authenticator, client, choicesAfter, thingsOf } = await forgetful();
    authenticator.passkeys.shift();
    const { suggested } = await choicesAfter(client.rockpool.recoverAccount(paper, true));
    await client.succeeds(client.rockpool.recoverAccount(paper, false, suggested));
    t.same(await thingsOf(client), ['From the browser', 'Buy rope']);
    await client.stop();
    t.same(await club.visit(club.device(authenticator), thingsOf), [
      'From the browser',
      'Buy rope',
    ]);
  },
);

for (const [level, what] of [
  [3, 'a renewed'],
  [4, 'an extended'],
] as const)
  t.test(
    `[CLI-42] at the operator's limit ${what} device is listed once, and not suggested`,
    async (t) => {
      const { club, time, phone, authenticator, client, choicesAfter } = await forgetful(1);
      club.world.cluster.accountsClusterVersion = level;
      const laptops = [club.device(authenticator), club.device(authenticator)];
      for (const days of [61, 0]) {
        for (const place of [phone, ...laptops]) await club.visit(place);
        time.jump(days * DAY_MS);
      }
      // Former keys count until they expire.
      time.jump(30 * DAY_MS);
      await visit(phone, (it) => limitTo(club, it, 3));
      const { devices, suggested } = await choicesAfter(client.rockpool.signIn());
      t.same(
        [devices.map((it) => it.renewedMs !== undefined), suggested],
        [[true, true, true], []],
      );
      await client.succeeds(client.rockpool.signIn(undefined, [devices[2]?.deviceId ?? '']));
      t.same([client.view.me?.devices.length, client.view.me?.leftOpen], [3, undefined]);
      await client.stop();
    },
  );

t.test(
  '[CLI-42] a cancelled prompt removes nothing, and a long pause costs a prompt',
  async (t) => {
    const { club, time, phone, authenticator, client, choicesAfter } = await forgetful(3);
    await visit(phone, (it) => limitTo(club, it, 3));
    const { suggested } = await choicesAfter(client.rockpool.signIn());
    authenticator.failure = 'cancelled';
    t.equal(
      await client.failureOf(client.rockpool.signIn(undefined, suggested)),
      'PASSKEY_CANCELLED',
    );
    authenticator.failure = undefined;
    t.equal(await visit(phone, (it) => it.view.me?.devices.length), 3);
    await time.pass(HOUR_MS);
    const { prompts } = authenticator;
    await client.succeeds(client.rockpool.signIn(undefined, suggested));
    t.equal(authenticator.prompts, prompts + 2);
    await client.stop();
  },
);

t.test('a device that adds another one at the limit names that limit', async (t) => {
  const { world, a, n } = await withAccount();
  limitTo({ world }, a, 1);
  const { adding } = await pairUntilDigits({ world, a, n });
  for (const { rockpool } of [a, n]) rockpool.answerDigits(true);
  t.match(await world.time.settled(adding), {
    error: { code: 'CHAIN_QUOTA', message: /as many devices/ },
  });
});

t.test('after months of daily sign-ins a person still makes pools, and writes', async (t) => {
  const { club, time, ada, authenticator, client, thingsOf } = await forgetful(1);
  let today = client;
  for (let bytes = 0; bytes <= EVIDENCE_BYTES_MAX; ) {
    await today.stop();
    time.jump(DAY_MS);
    today = club.device(authenticator).open();
    const { rockpool, engine } = today;
    const first = await time.settled(rockpool.signIn());
    const suggested = first.ok ? [] : (first.error.devices ?? []).filter((it) => it.isSuggested);
    if (!first.ok)
      await today.succeeds(
        rockpool.signIn(
          undefined,
          suggested.map((it) => it.deviceId),
        ),
      );
    bytes = engine.chains.user(engine.account()!.user)!.states.at(-1)!.chainBytes;
  }
  await thingsOf(today);
  await today.sendText('Still here');
  t.match(await time.settled(today.rockpool.createPool('Choir')), { ok: true });
  t.equal(today.ownPool.alarm, undefined);
  const { cluster } = club.world;
  const { user } = today.engine.account()!;
  const choir = today.view.pools.find(({ name }) => name === 'Choir')!.id;
  cluster.restore(new Map([[choir, 0]]), DAY_MS);
  await time.until('the pool is offered', () => cluster.recovery!.offers.length > 0);
  t.same(
    cluster.recovery!.offers[0]?.evidence.at(-1),
    today.engine.chains.user(user)!.entries.at(-1),
    '[CLI-13] with the newest links of the account, which may be lost too',
  );
  cluster.endGrace();
  await time.pass(3_000);
  await today.stop();
  t.same(await club.visit(ada, (it) => it.texts), ['Still here']);
});

t.test('[CLI-48] a browser that keeps forgetting is told so, and no other', async (t) => {
  const { club, time, authenticator, client } = await forgetful(1);
  await client.stop();
  const isTold = async (days: number, lifeMs?: number, kind: 'browser' | 'phone' = 'browser') => {
    time.jump(days * DAY_MS);
    const it = Object.assign(club.device(authenticator), { kind }).open();
    await it.succeeds(it.rockpool.signIn(lifeMs));
    await time.pass(1_000);
    const told = it.view.notices.some(({ text }) => /delete.*private windows/.test(text));
    await it.stop();
    return told;
  };
  const told = [];
  for (const days of [1, 0, 0, 0, 8, 8, 8]) told.push(await isTold(days));
  t.same(told, [false, false, false, false, false, false, true], 'on the fourth day');
  t.notOk(await isTold(1, HOUR_MS), 'a borrowed computer');
  t.notOk(await isTold(1, undefined, 'phone'), 'a new phone');
  t.notOk(await isTold(50), 'a new browser, much later');
});

t.test('an account whose chain is full is told to make a new one', async (t) => {
  const { phone, client } = await forgetful(1);
  await visit(phone, ({ engine }) => {
    const user = engine.account()!.user;
    const state = engine.chains.user(user)!.states.at(-1)!;
    const { seq } = state;
    Object.assign(state, { seq: CHAIN_ENTRIES_MAX });
    t.match(limitFailure(engine, user).error, { code: 'CHAIN_QUOTA', remedy: /new account/ });
    Object.assign(state, { seq });
  });
  await client.stop();
});
