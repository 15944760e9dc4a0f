import t from 'tap';
import { act, say, storedText, userOf } from '../../../testing/conversation.ts';
import { furtherDevice, reopen, stopAll } from '../../../testing/own-devices.ts';
import { type TestClient, twoInAPool } from '../../../testing/test-client.ts';

async function type(client: TestClient, text: string, replyTo?: string): Promise<void> {
  await client.succeeds(client.rockpool.shareDraft(client.pool.id, text, replyTo));
  await client.world.time.pass(1_000);
}

async function withPhone() {
  const two = await twoInAPool();
  const { client: phone, place } = await furtherDevice(two.placeA);
  await two.world.time.pass(5_000);
  return { ...two, phone, place };
}

t.test('a draft that became a whisper leaves a device that gets it through a member', async (t) => {
  const { world, a, b, phone, place } = await withPhone();
  await type(a, 'between us');
  t.equal(phone.pool.draft, 'between us');
  await phone.stop();
  await type(a, '');
  await say(a, 'Between us two', { whisperTo: userOf(b) });
  await a.stop();
  const again = await reopen(place);
  await world.time.pass(5_000);
  t.same([again.texts, again.pool.draft], [['Between us two'], undefined]);
  await type(again, 'between us');
  t.equal(again.pool.draft, 'between us', 'the same words can be typed again');
  await stopAll(again, b);
});

t.test('a draft takes its reply along, and ends on the device where it began', async (t) => {
  const { world, a, b, phone, placeA } = await withPhone();
  const question = await say(b, 'Who drives?');
  await type(a, 'I do', question);
  t.match(phone.pool, { draft: 'I do', draftReplyTo: question });
  await type(a, 'I do');
  t.equal(phone.pool.draftReplyTo, undefined);
  await a.stop();
  await say(phone, 'I do, at nine');
  await phone.stop();
  const laptop = await reopen(placeA);
  await world.time.pass(5_000);
  t.equal(laptop.pool.draft, undefined);
  await stopAll(laptop, b);
});

t.test('other messages leave the draft in the field', async (t) => {
  const { a, b, phone } = await withPhone();
  await type(a, 'a long letter');
  await say(phone, 'back soon');
  t.same([a.pool.draft, phone.pool.draft], ['a long letter', 'a long letter']);
  await say(a, 'psst', { whisperTo: userOf(b) });
  t.same([a.pool.draft, phone.pool.draft], ['a long letter', 'a long letter']);
  await stopAll(a, b, phone);
});

t.test('a sent draft does not come back when its message is edited or deleted', async (t) => {
  const { world, a, b, phone, place } = await withPhone();
  await type(a, 'the code is open-sesame');
  await phone.stop();
  const id = await say(a, 'the code is open-sesame');
  await type(a, '');
  await act(a, (rockpool, pool) => rockpool.editText(pool, id, 'ask me'));
  t.equal(a.pool.draft, undefined);
  await a.stop();
  const again = await reopen(place);
  await world.time.pass(5_000);
  t.same([again.texts, again.pool.draft], [['ask me'], undefined]);
  await act(again, (rockpool, pool) => rockpool.retract(pool, id));
  t.equal(again.pool.draft, undefined);
  t.notMatch(await storedText(place.store), 'open-sesame');
  await stopAll(again, b);
});
