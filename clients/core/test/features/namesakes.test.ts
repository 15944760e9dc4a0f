// People with the same name have one distinct name, in every part of the view and in pushes.

import t from 'tap';
import { visit } from '../../testing/apart.ts';
import { chatOf, chatsOf, groupOf, named, open, write } from '../../testing/chats.ts';
import { act, messageAt, restart, say, userOf } from '../../testing/conversation.ts';
import { stopAll, type TestClient } from '../../testing/index.ts';
import { apart } from '../../testing/subscribed.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

useRealCryptography(t);

const rename = (client: TestClient, name: string) => act(client, (it) => it.renameMe(name, 0));
const marked = (name: string, userId: string) => `${name} ${userId.slice(0, 4).toUpperCase()}`;
const namesAt = (client: TestClient) =>
  groupOf(client).members.map((it) => it.distinctName ?? it.name);

t.test('members and their messages have a distinct name while a namesake is there', async (t) => {
  const { a: first, b, c, placeA } = await named();
  const id = await say(b, 'Hello');
  await rename(c, 'ben');
  const [ben, other] = [marked('Ben', userOf(b)), marked('ben', userOf(c))];
  t.same(namesAt(first), ['Ada', ben, other]);
  t.equal(messageAt(first, id).author.distinctName, ben);
  const a = await restart(first, placeA);
  t.same([namesAt(a), messageAt(a, id).author.distinctName], [['Ada', ben, other], ben]);
  await rename(c, 'Ben K.');
  t.same([namesAt(a), messageAt(a, id).author.distinctName], [['Ada', 'Ben', 'Ben K.'], undefined]);
  await rename(c, 'Ben');
  await act(a, (it, pool) => it.endMembership(pool, userOf(c)));
  t.same([namesAt(a), messageAt(a, id).author.distinctName], [['Ada', 'Ben'], undefined]);
  await stopAll(a, b, c);
});

t.test('the chats with two namesakes have different titles', async (t) => {
  const { world, a, b, c } = await named();
  await open(a, userOf(b));
  await write(a, 'Hello');
  t.equal(chatOf(a).chat?.partner.distinctName, undefined);
  await rename(c, 'Ben');
  await open(a, userOf(c));
  await world.time.pass(3_000);
  t.same(
    chatsOf(a).map(({ name, chat }) => [name, chat?.partner.distinctName]),
    [b, c].map((it) => ['Ben', marked('Ben', userOf(it))]),
  );
  await stopAll(a, b, c);
});

t.test('a push names its author distinctly, also from a chat', async (t) => {
  const { a, userB, toBen } = await apart();
  const name = await visit(a, async (it) => {
    await rename(it, 'Cy');
    await say(it, 'To all');
    await open(it, userB);
    await write(it, 'To you');
    return marked('Cy', userOf(it));
  });
  t.match(toBen(), [
    { message: { poolName: 'Harbour', author: name, text: 'To all' } },
    { message: { poolName: name, author: name, text: 'To you' } },
  ]);
});
