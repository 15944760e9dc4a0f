// Which devices a sender wakes, with what, and what the pool learns of them.

import { webcrypto } from 'node:crypto';
import { fromBase64url, toBase64url, toHex, utf8 } from '@rockpool/protocol';
import { decodePush } from '@rockpool/protocol/push';
import { createTestSubscription } from '@rockpool/protocol/testing';
import t, { type Test } from 'tap';
import { encryptPush } from '../../src/features/notifications/encrypt-push.ts';
import { PUSH_PAUSE_MS, PUSH_RETRY_MS } from '../../src/features/notifications/limits.ts';
import type { PushRecord } from '../../src/features/notifications/push-records.ts';
import { pushRecordIn } from '../../src/features/notifications/push-records.ts';
import type { SendOptions } from '../../src/index.ts';
import { compareKeys } from '../../src/records/timeline.ts';
import { act, join, messageAt, say, storedText, userOf } from '../../testing/conversation.ts';
import { withoutDefaults } from '../../testing/defaults.ts';
import type { TestClient } from '../../testing/index.ts';
import { fileOf, furtherDevice, reopen, stopAll, twoInAPool } from '../../testing/index.ts';
import { MOMENT_MS, subscribed, ZONE } from '../../testing/subscribed.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

t.test('[PUSH-5] encryption gives the example of RFC 8291', async (t) => {
  const bytes = (text: string) => fromBase64url(text)!;
  const point = bytes(
    'BP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8',
  );
  const [x, y] = [toBase64url(point.subarray(1, 33)), toBase64url(point.subarray(33))];
  const jwk = { kty: 'EC', crv: 'P-256', x, y };
  const d = 'yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw';
  const { subtle } = webcrypto;
  const ecdh = { name: 'ECDH', namedCurve: 'P-256' };
  const plain = utf8('When I grow up, I want to be a watermelon');
  const body = await encryptPush(subtle, plain, {
    key: bytes(
      'BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4',
    ),
    auth: bytes('BTBZMqHH6r4Tts7J_aSIgg'),
    salt: bytes('DGv6ra1nlYgDCS1FRnbzlw'),
    paddedBytes: plain.length + 1,
    sender: {
      publicKey: await subtle.importKey('jwk', jwk, ecdh, true, []),
      privateKey: await subtle.importKey('jwk', { ...jwk, d }, ecdh, false, ['deriveBits']),
    },
  });
  t.equal(
    toBase64url(body),
    'DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_' +
      'yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN',
  );
});

t.test(
  '[PUSH-1] a whisper wakes its recipient alone, and a tag whom the author chose',
  async (t) => {
    const { world, a, b, ben, texts, settle, benLeaves } = await subscribed();
    const c = await join(a, world.device());
    const sends = async (text: string, options: SendOptions) => {
      await say(a, text, options);
      await settle(PUSH_PAUSE_MS + MOMENT_MS);
    };
    await b.succeeds(b.rockpool.setNotifyLevel(b.pool.id, 'mentions'));
    await c.stop();
    await benLeaves();
    await sends('@Ben must not know', { whisperTo: userOf(c) });
    await sends('@Ben, the other one', { mentions: [] });
    await sends('tagged', { mentions: [ben.userId] });
    await sends('whispered', { whisperTo: ben.userId });
    t.same(texts(), ['tagged', 'whispered']);
    await a.stop();
  },
);

t.test('[PUSH-4] [PUSH-5] only a closed browser is woken, and only it reads why', async (t) => {
  const { a, notify, payloads, benLeaves, says, settle } = await subscribed();
  await says('He has this one');
  t.same(notify.pushes, []);
  await benLeaves();
  await says('Low tide at six');
  const { id: entry } = a.pool.entries.at(-1)!;
  t.match(payloads(), [
    { entry, count: 1, kind: 'text', poolName: 'Harbour', author: 'Ada', text: 'Low tide at six' },
  ]);
  t.equal(payloads()[0]?.pool, a.pool.id);
  await a.succeeds(a.rockpool.renameMe('Ö'.repeat(32), 10));
  await a.succeeds(a.rockpool.renamePool(a.pool.id, 'Ü'.repeat(48)));
  await says('🦀'.repeat(5000));
  t.equal(payloads()[1]?.text, `${'🦀'.repeat(127)}…`);
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('map.txt', utf8('x'))));
  await settle();
  t.match(payloads()[2], { kind: 'file', text: 'map.txt' });
  t.same([...new Set(notify.pushes.map(({ body }) => body.length))], [2150], 'one length');
  t.equal(notify.pushes.length, 3);
  await a.stop();
});

t.test('[PUSH-4] a burst makes two pushes, and a retracted message none', async (t) => {
  const { a, payloads, benLeaves, settle } = await subscribed();
  await benLeaves();
  for (const text of ['1', '2', '3', '4']) await a.sendText(text);
  await settle(PUSH_PAUSE_MS + MOMENT_MS);
  const told = () => payloads().map(({ text, count }) => `${text}: ${count}`);
  t.same(told(), ['1: 1', '4: 3']);
  await a.sendText('A mistake');
  await a.succeeds(a.rockpool.retract(a.pool.id, a.pool.entries.at(-1)!.id));
  await settle(3 * PUSH_PAUSE_MS);
  t.equal(told().length, 2);
  await a.stop();
});

t.test('the files of an import make no push', async (t) => {
  const { a, notify, benLeaves, settle } = await subscribed();
  await benLeaves();
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('a', utf8('x')), { isUnpushed: true }));
  await settle(3 * PUSH_PAUSE_MS);
  t.same(notify.pushes, []);
  await a.stop();
});

t.test('[PUSH-4] a device that seems online but takes no message is woken', async (t) => {
  const { a, b, texts, says } = await subscribed();
  await b.losePower();
  await says('Are you there?');
  t.same(texts(), ['Are you there?']);
  await a.stop();
});

t.test('[PUSH-3] a level chosen on another device counts for a closed one', async (t) => {
  const { a, b, placeB, texts, says, settle } = await subscribed();
  const { client: laptop } = await furtherDevice(placeB);
  await laptop.until('it has the pool', () => laptop.connectedDevices === 2);
  await b.stop();
  const choose = async (level?: 'mentions' | 'none') => {
    await laptop.succeeds(laptop.rockpool.setNotifyLevel(a.pool.id, level));
    t.equal(laptop.pool.notifyLevel, level);
    await settle();
  };
  await choose('mentions');
  await says('For everybody');
  await says('For @ben');
  await choose('none');
  await says('Again for @Ben');
  await choose();
  await says('Back to the default');
  t.same(texts(), ['For @ben', 'Back to the default']);
  await stopAll(a, laptop);
});

/** The newest `push` record of a device that a client has stored. */
async function newestPush({ openPool, world }: TestClient, device: string): Promise<PushRecord> {
  const records = await world.time.settled(openPool.logs.reader.readState());
  const all = records.flatMap((record) => {
    const [author, push] = pushRecordIn(record) ?? [];
    return author === device && push ? [push] : [];
  });
  return all.sort((x, y) => compareKeys(x.key, y.key)).at(-1)!;
}

t.test('[CON-13] a member’s browser wants no pushes of somebody who is silenced', async (t) => {
  const { world, a, notify, benLeaves, says, settle } = await subscribed();
  const c = await join(a, world.device());
  await settle(PUSH_PAUSE_MS);
  const silenced = userOf(c);
  await c.stop();
  await act(a, (it, pool) => it.setSilenced(pool, silenced, true));
  await benLeaves();
  await says('High tide');
  t.same(notify.pushes.at(-1)?.rules.ignored.map(toHex), [silenced.slice(0, 16)]);
  await a.stop();
});

t.test('[PUSH-2] only the nodes learn endpoint, zone, quiet hours and who is muted', async (t) => {
  const { a, b, ben, notify, subscription, benLeaves, says } = await subscribed();
  const before = await newestPush(a, ben.deviceId);
  const quiet = { from: 22 * 60, to: 7 * 60 };
  const ada = a.view.me!.userId;
  await b.succeeds(b.rockpool.setQuietHours(quiet));
  await b.succeeds(b.rockpool.ignore(a.pool.id, ada, 'muted'));
  t.same(b.view.me?.quietHours, quiet);
  await benLeaves();
  await says('Hello');
  const { endpoint } = subscription;
  t.match(notify.pushes, [{ endpoint, zone: ZONE, rules: { quiet } }]);
  t.same(notify.pushes[0]?.rules.ignored.map(toHex), [ada.slice(0, 16)]);
  const after = await newestPush(a, ben.deviceId);
  t.ok(after.version > before.version);
  t.equal(after.rules.length, before.rules.length, 'the length tells nothing');
  t.notOk(Buffer.from(after.target!.address).includes('push.example'));
  await a.stop();
});

t.test('[PUSH-2] the nodes learn of a block that was made in another pool', async (t) => {
  const { a, b, ben, notify, benLeaves, says } = await subscribed();
  const before = await newestPush(a, ben.deviceId);
  const ada = a.view.me!.userId;
  const { poolId } = await b.createPool('Attic');
  await b.succeeds(b.rockpool.ignore(poolId, ada, 'blocked'));
  await benLeaves();
  await says('Hello');
  t.same(notify.pushes[0]?.rules.ignored.map(toHex), [ada.slice(0, 16)]);
  t.ok((await newestPush(a, ben.deviceId)).version > before.version);
  await a.stop();
});

t.test('[PUSH-2] a record is written only for a change, and outlasts restarts', async (t) => {
  const { a, b, placeA, placeB, ben, subscription, notify, texts, settle } = await subscribed();
  const newest = () => newestPush(a, ben.deviceId);
  const first = await newest();
  await b.stop();
  const visit = async (subscribes: boolean) => {
    const client = await reopen(placeB);
    await settle();
    await client.succeeds(
      client.rockpool.setPushSubscription(subscribes ? subscription : undefined),
    );
    // So that the record is not the newest of its log, which is always read.
    await client.succeeds(client.rockpool.setPicture());
    await settle();
    await client.stop();
  };
  await visit(true);
  t.same(await newest(), first);
  await visit(false);
  t.equal((await newest()).target, undefined);
  notify.keyName = 'after a restore';
  await visit(true);
  await a.stop();
  const again = await reopen(placeA);
  await settle();
  await again.sendText('Still known');
  await again.stop();
  t.same(texts(), ['Still known'], 'sent although the sender stopped at once');
});

t.test('[PUSH-4] pushes stop for an address that is gone, a device and a member', async (t) => {
  const gone = await subscribed();
  gone.notify.gone.add(gone.subscription.endpoint);
  await gone.benLeaves();
  await gone.says('One');
  await gone.says('Two');
  t.same(gone.texts(), ['One']);

  const signedOut = await subscribed();
  await signedOut.b.succeeds(signedOut.b.rockpool.signOut());
  const removed = await subscribed();
  await removed.a.succeeds(removed.a.rockpool.endMembership(removed.a.pool.id, removed.ben.userId));
  for (const { benLeaves, says, texts } of [signedOut, removed]) {
    await benLeaves();
    await says('Not for him');
    t.same(texts(), []);
  }
  await stopAll(gone.a, signedOut.a, removed.a);
});

t.test('[PUSH-4] a push that no node takes is repeated, however long that lasts', async (t) => {
  const { a, notify, texts, benLeaves, says, settle } = await subscribed();
  await benLeaves();
  for (const [text, failsMs] of [
    ['Soon', PUSH_PAUSE_MS],
    ['After an hour', 3_600_000],
  ] as const) {
    notify.state = 'failing';
    await says(text);
    await settle(failsMs);
    notify.state = 'on';
    await settle(PUSH_RETRY_MS + MOMENT_MS);
  }
  t.same(texts(), ['Soon', 'After an hour']);
  await a.stop();
});

t.test('[PUSH-4] the second of two messages is pushed although its sender stops', async (t) => {
  const { a, texts, benLeaves, settle } = await subscribed();
  await benLeaves();
  for (const text of ['At six', 'Sorry, at five']) {
    await a.sendText(text);
    await settle(100);
  }
  await a.losePower();
  await settle(PUSH_PAUSE_MS);
  t.same(texts(), ['At six', 'Sorry, at five']);
});

t.test('[PUSH-4] a device that only seemed online is woken after the sender stops', async (t) => {
  const { a, b, texts, settle } = await subscribed();
  await b.losePower();
  await a.sendText('At the north gate');
  await settle(100);
  await a.losePower();
  await settle(PUSH_PAUSE_MS);
  t.same(texts(), ['At the north gate']);
});

t.test('[PUSH-4] the next start hands over what no node has taken, and only once', async (t) => {
  const { a, ben, placeA, notify, payloads, benLeaves, says, settle } = await subscribed();
  await benLeaves();
  await says('Pushed');
  notify.state = 'failing';
  await a.sendText('Not yet');
  await say(a, 'Nor this', { whisperTo: ben.userId });
  await a.losePower();
  notify.state = 'on';
  for (const _ of [1, 2]) {
    const again = await reopen(placeA);
    await settle(2 * PUSH_PAUSE_MS);
    await again.stop();
  }
  const told = payloads().map(({ text, count }) => `${text}: ${count}`);
  t.same(told, ['Pushed: 1', 'Nor this: 2']);
});

t.test('[PUSH-4] deleting the newest message of a burst leaves the one before', async (t) => {
  const { a, texts, benLeaves, settle } = await subscribed();
  await benLeaves();
  for (const text of ['1', '2', 'A mistake']) {
    await a.sendText(text);
    await settle(100);
  }
  await a.succeeds(a.rockpool.retract(a.pool.id, a.pool.entries.at(-1)!.id));
  await settle(2 * PUSH_PAUSE_MS);
  t.same(texts(), ['1', '2']);
  await a.stop();
});

t.test('[PUSH-1] a reply wakes its author, and a record names only a chosen level', async (t) => {
  const { a, b, ben, texts, benLeaves, says, settle } = await subscribed();
  t.equal((await newestPush(a, ben.deviceId)).level, undefined);
  const question = await say(b, 'When?');
  await b.succeeds(b.rockpool.setNotifyLevel(b.pool.id, 'mentions'));
  await benLeaves();
  await says('For everybody');
  await say(a, 'At six', { replyTo: question });
  await settle();
  t.same(texts(), ['At six']);
  await a.stop();
});

t.test('[PUSH-12] a join wakes the inviter, and no other member', async (t) => {
  const { world, a, b, notify, settle } = await subscribed();
  const browser = createTestSubscription('https://push.example/send/ada');
  const { endpoint, key, auth } = browser;
  await a.succeeds(a.rockpool.setPushSubscription({ endpoint, key, auth, zone: ZONE }));
  await a.inviteFragment();
  await settle();
  await stopAll(a, b);
  t.same(notify.pushes, []);
  notify.onJoined(a.pool.id);
  await world.time.pass(MOMENT_MS);
  t.same(
    notify.pushes.map((push) => push.endpoint),
    [endpoint],
  );
  t.match(decodePush(browser.decrypt(notify.pushes[0]!.body)), {
    message: { pool: a.pool.id, poolName: 'Harbour' },
    subject: { is: 'join' },
  });
});

t.test('[PUSH-12] muting the pool ends the push that waits for a join', async (t) => {
  const { a, b, notify, subscription, settle } = await subscribed();
  await a.succeeds(a.rockpool.setPushSubscription(subscription));
  await a.inviteFragment();
  await settle();
  await act(a, (it, pool) => it.setNotifyLevel(pool, 'none'));
  await settle();
  notify.onJoined(a.pool.id);
  t.same(notify.pushes, []);
  await stopAll(a, b);
});

t.test('[PUSH-14] a private chat is pushed under its sender, without its invite', async (t) => {
  const { a, ben, payloads, benLeaves, settle } = await subscribed();
  await benLeaves();
  const { poolId } = await a.succeeds(a.rockpool.startChat(a.pool.id, ben.userId));
  await a.succeeds(a.rockpool.sendText(poolId, 'Only for you'));
  await settle();
  t.match(payloads(), [{ poolName: 'Ada', author: 'Ada', text: 'Only for you', count: 1 }]);
  await settle(2 * PUSH_PAUSE_MS);
  t.equal(payloads().length, 1);
  await a.stop();
});

t.test('a test push says how far it has come', async (t) => {
  const { a, b, browser, notify, subscription } = await subscribed();
  t.equal(await a.succeeds(a.rockpool.sendTestPush()), 'noPool');
  t.equal(await b.succeeds(b.rockpool.sendTestPush()), 'taken');
  t.match(decodePush(browser.decrypt(notify.pushes[0]!.body)), { subject: { is: 'test' } });
  notify.gone.add(subscription.endpoint);
  t.equal(await b.succeeds(b.rockpool.sendTestPush()), 'gone');
  notify.state = 'failing';
  t.equal(await b.failureOf(b.rockpool.sendTestPush()), 'OFFLINE');
  await stopAll(a, b);
});

t.test('wrong wishes are refused, and servers may offer no pushes', async (t) => {
  const { world, a, b } = await twoInAPool();
  const wrong = { endpoint: 'x'.repeat(2000), key: utf8(''), auth: utf8(''), zone: ZONE };
  t.equal(await b.failureOf(b.rockpool.setPushSubscription(wrong)), 'PROTOCOL_MALFORMED');
  t.equal(await b.failureOf(b.rockpool.setQuietHours({ from: 0, to: 1440 })), 'PROTOCOL_MALFORMED');
  world.cluster.notify.state = 'failing';
  t.equal(await b.failureOf(b.rockpool.pushKey()), 'OFFLINE');
  world.cluster.notify.state = 'off';
  t.equal(await b.succeeds(b.rockpool.pushKey()), undefined);
  await stopAll(a, b);
});

/** Ben's browser is closed. */
async function keepingRecords(test: Test) {
  // The pushes must be all that the browser gets.
  withoutDefaults(test);
  const scene = await subscribed();
  const { a, notify, browser, placeB } = scene;
  await scene.benLeaves();
  const plain = (at = -1) => browser.decrypt(notify.pushes.at(at)!.body);
  /** Ada goes, and Ben opens his page with these pushes. */
  const benOpens = async (...places: number[]) => {
    await a.stop();
    const ben = await reopen(placeB);
    const records = places.flatMap((at) => decodePush(plain(at))!.records);
    await ben.succeeds(ben.rockpool.receivePushed(ben.pool.id, records));
    return ben;
  };
  return { ...scene, plain, benOpens };
}

t.test('[PUSH-16] an edit or deletion of the newest text replaces its push', async (t) => {
  const { a, notify, plain, benOpens, settle } = await keepingRecords(t);
  const older = await say(a, 'Training');
  const entry = await say(a, 'Bring 10 euros');
  await settle(3 * PUSH_PAUSE_MS);
  await act(a, (it, pool) => it.editText(pool, entry, 'Bring 20 euros'));
  await act(a, (it, pool) => it.editText(pool, older, 'Match'));
  await settle(3 * PUSH_PAUSE_MS);
  t.match(decodePush(plain())?.message, { entry, count: 0, text: 'Bring 20 euros' });
  await act(a, (it, pool) => it.retract(pool, entry));
  await settle();
  t.match(decodePush(plain()), { message: { entry, count: 0 }, subject: { is: 'deleted' } });
  t.notOk(Buffer.from(plain()).includes('euros'));
  const b = await benOpens(...notify.pushes.keys());
  t.same(b.texts, ['Match']);
  await b.stop();
});

t.test('[PUSH-16] an edit follows a push that was on its way meanwhile', async (t) => {
  const { a, notify, plain, settle } = await keepingRecords(t);
  notify.roundTripMs = 5_000;
  const entry = await say(a, 'Bring 10 euros');
  await settle(500);
  await act(a, (it, pool) => it.editText(pool, entry, 'Bring 20 euros'));
  await settle(3 * PUSH_PAUSE_MS);
  t.match(decodePush(plain())?.message, { entry, count: 0, text: 'Bring 20 euros' });
  t.equal(notify.pushes.length, 2);
  await a.stop();
});

t.test('[PUSH-10] a push carries its message, its notes and earlier ones', async (t) => {
  const { a, ben, notify, plain, benOpens, settle, says } = await keepingRecords(t);
  await says('x'.repeat(3000));
  t.match(decodePush(plain()), { message: { text: /^x{509}…$/ }, records: { length: 0 } });
  const question = await say(a, 'Low tide?');
  await settle(PUSH_PAUSE_MS);
  const answer = await say(a, 'At six', { replyTo: question, mentions: [ben.userId] });
  await settle(PUSH_PAUSE_MS);
  t.match(decodePush(plain())?.message, { entry: answer, author: 'Ada', text: 'At six' });
  t.equal(
    Buffer.from(plain()).toString('latin1').split('At six').length,
    2,
    'the text is in it once',
  );
  t.same([...new Set(notify.pushes.map(({ body }) => body.length))], [2150]);
  const b = await benOpens(-1);
  t.same([b.texts, b.pool.unread, b.pool.missing], [['Low tide?', 'At six'], 2, 1]);
  t.match(messageAt(b, answer), { replyTo: { entryId: question }, mentions: [ben.userId] });
  await b.stop();
});

t.test('[PUSH-10] polls, edits and retractions are carried, and whispers are not', async (t) => {
  const { a, ben, placeB, plain, benOpens, settle } = await keepingRecords(t);
  const mistake = await say(a, 'A mistake');
  await act(a, (it, pool) => it.retract(pool, mistake));
  const typo = await say(a, 'Hgih tide');
  await act(a, (it, pool) => it.editText(pool, typo, 'High tide'));
  await settle(2 * PUSH_PAUSE_MS);
  t.equal(decodePush(plain())?.message.text, 'High tide');
  await a.succeeds(
    a.rockpool.createPoll(a.pool.id, { question: 'When?', options: ['Now', 'Later'] }),
  );
  await settle(2 * PUSH_PAUSE_MS);
  await say(a, 'psst', { whisperTo: ben.userId });
  await settle(PUSH_PAUSE_MS);
  t.equal(decodePush(plain())?.message.text, 'psst');
  const b = await benOpens(0, 1, 2, 3);
  t.match([b.texts.length, b.texts[0], b.pool.entries.at(-1)], [2, 'High tide', { poll: Object }]);
  t.notMatch(await storedText(placeB.store), 'A mistake');
  await b.stop();
});

t.test(
  '[PUSH-14] an album is told once, with its caption, and a recording by its kind',
  async (t) => {
    const { a, notify, plain, settle } = await keepingRecords(t);
    const offer = async (name: string, mediaType: string, options: object) => {
      const source = { ...fileOf(name, utf8(name)), mediaType };
      await a.succeeds(a.rockpool.offerFile(a.pool.id, source, options));
      await settle(PUSH_PAUSE_MS + MOMENT_MS);
    };
    const captionId = await say(a, 'At the beach');
    for (const index of [0, 1, 2]) {
      const album = { id: '01'.repeat(8), index, count: 3, captionId };
      await offer(`${index}.jpg`, 'image/jpeg', { album });
    }
    await offer('recording.webm', 'audio/webm', { preview: { waveform: [1, 2] } });
    const told = notify.pushes.map((_, at) => decodePush(plain(at)));
    const caption = { entry: captionId, kind: 'text', text: 'At the beach' };
    t.equal(told.length, 3);
    t.match(told, [
      { message: { ...caption, count: 1 }, subject: undefined },
      { message: { ...caption, count: 0 }, subject: { is: 'photos', count: 3 } },
      { message: { kind: 'file', count: 1 }, subject: { is: 'voice' } },
    ]);
    await a.stop();
  },
);

t.test(
  '[PUSH-18] a browser learns from whichever node knows that its subscription has ended',
  async (t) => {
    const { a, b, notify, subscription } = await subscribed();
    const hasEnded = () => b.succeeds(b.rockpool.hasPushEnded(subscription.endpoint));
    t.equal(await hasEnded(), false);
    notify.gone.add(subscription.endpoint);
    t.ok(b.view.server.nodes.length > 1);
    for (const { name } of b.view.server.nodes) {
      notify.goneKnownBy = name;
      t.equal(await hasEnded(), true, name);
    }
    t.same(notify.pushes, [], 'asking shows no notification');
    notify.state = 'failing';
    t.equal(await hasEnded(), false);
    await stopAll(a, b);
  },
);
