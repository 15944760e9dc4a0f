// A new phone whose passkey has no PRF opens nothing, and still reaches the others.

import { decodePush } from '@rockpool/protocol/push';
import { createTestSubscription } from '@rockpool/protocol/testing';
import t from 'tap';
import { DAY_MS } from '../../../testing/apart.ts';
import { act, say, userOf } from '../../../testing/conversation.ts';
import { Club } from '../../../testing/losses/club.ts';
import type { TestClient } from '../../../testing/test-client.ts';
import { useRealCryptography } from '../../../testing/test-seed.ts';

useRealCryptography(t);

/** Ada owns the pool, Cam wants only mentions, Dan wants nothing, and Eve everything. Ben is about to lose his phone. */
async function choir(names: readonly string[] = ['Ada', 'Cam', 'Dan', 'Eve']) {
  const club = new Club();
  const [ben, ada] = [club.device(), club.device()];
  const others = { Ada: ada, Cam: club.device(), Dan: club.device(), Eve: club.device() };
  ben.authenticator.givesSecrets = 'never';
  const members = Object.entries(others).filter(([name]) => names.includes(name));
  await club.found({ ...Object.fromEntries(members), Ben: ben }, { hasBackup: true });
  const levels = { Cam: 'mentions', Dan: 'none' } as const;
  const browsers = new Map<string, ReturnType<typeof createTestSubscription>>();
  for (const [name, place] of members) {
    const browser = createTestSubscription(`https://push.example/${name}`);
    const { endpoint, key, auth } = browser;
    browsers.set(endpoint, browser);
    await club.visit(place, async (client) => {
      const subscription = { endpoint, key, auth, zone: 'UTC' };
      await client.succeeds(client.rockpool.setPushSubscription(subscription));
      await act(client, (it, pool) => it.setNotifyLevel(pool, levels[name as 'Cam']));
    });
  }
  await club.visit(ben, (it) => say(it, 'Earlier'));
  const { pushes } = club.world.cluster.notify;
  pushes.length = 0;
  /** What the pushes since the last call have shown to whom. */
  const shown = () =>
    pushes
      .splice(0)
      .map(({ endpoint, body }) => {
        const { message, says } = decodePush(browsers.get(endpoint)!.decrypt(body))!;
        return `${endpoint.split('/').at(-1)}: ${message.poolName}, ${message.author}, ${says ?? message.text}`;
      })
      .sort();
  return { club, ...others, ben, phone: club.device(ben.authenticator), shown };
}
const HELP = ['Ada', 'Cam', 'Eve'].map((name) => `${name}: Harbour, Ben, newDevice`);
const WRITTEN = ['Ada', 'Eve'].map((name) => `${name}: Harbour, Ben, written`);
const waitedFor = ({ view }: TestClient) => view.me?.firstSync?.poolIds;

t.test('[PER-14] it wakes members once, and one visit of theirs brings the history', async (t) => {
  const { club, Eve, phone, shown } = await choir();
  club.world.time.jump(10 * DAY_MS);
  await club.visit(phone, (client) => {
    const { passkeys = [], restore } = client.view.me ?? {};
    t.same([client.texts, waitedFor(client)], [[], [club.poolId]]);
    t.match(restore, { isLocked: true, withoutSecret: [passkeys[0]?.passkeyId] });
  });
  t.same(shown(), HELP);
  await club.visit(phone);
  t.same(shown(), []);
  await club.visit(Eve);
  t.same(await club.visit(phone, (it) => [it.texts, waitedFor(it)]), [['Earlier'], []]);
  await club.visit(club.device(phone.authenticator));
  t.same(shown(), HELP, 'it has prepared the same for the next phone');
});

t.test(
  '[PER-14] its messages notify those who want all, and a whisper only its recipient',
  async (t) => {
    const { club, Ada, Eve, phone, shown } = await choir();
    const eve = await club.visit(Eve, userOf);
    await club.visit(phone);
    shown();
    await club.visit(phone, async (client) => {
      await say(client, 'Where do we meet tonight?');
      await club.world.time.pass(1_000);
      t.same([shown(), client.pool.unpushed], [WRITTEN, undefined]);
    });
    await club.visit(phone, (it) => say(it, 'Psst', { whisperTo: eve }));
    t.same(shown(), ['Eve: Harbour, Ben, written']);
    t.same(await club.visit(Ada, (it) => it.texts), ['Earlier', 'Where do we meet tonight?']);
    await club.visit(phone, (it) => say(it, 'Thanks'));
    t.same(shown(), ['Ada: Harbour, Ben, Thanks', 'Eve: Harbour, Ben, Thanks']);
  },
);

t.test('[PER-14] what it writes without a network notifies at its next start', async (t) => {
  const { club, phone, shown } = await choir(['Ada']);
  await club.visit(phone);
  shown();
  club.world.cluster.stopAll();
  await club.visit(phone, (it) => say(it, 'In a tunnel'));
  for (const { name } of club.world.cluster.nodes) club.world.cluster.start(name);
  await club.visit(phone);
  t.same(shown(), ['Ada: Harbour, Ben, written']);
});

t.test('[PER-14] it asks again for help if no node has taken the pushes', async (t) => {
  const { club, phone, shown } = await choir(['Ada']);
  const { notify } = club.world.cluster;
  notify.state = 'failing';
  await club.visit(phone);
  notify.state = 'on';
  await club.visit(phone);
  t.same(shown(), ['Ada: Harbour, Ben, newDevice']);
});

t.test('[PER-14] nobody is woken while a member is online', async (t) => {
  const { club, Ada, phone, shown } = await choir(['Ada']);
  t.same(await club.visit(Ada, () => club.visit(phone, (it) => it.texts)), ['Earlier']);
  t.same(shown(), []);
});

t.test('[PER-14] nothing is prepared where each passkey opens the backup', async (t) => {
  const { club, ben, phone, shown } = await choir(['Ada']);
  ben.authenticator.givesSecrets = 'always';
  await club.visit(ben, (it) => it.succeeds(it.rockpool.setRestorable(true)));
  ben.authenticator.givesSecrets = 'never';
  await club.visit(phone);
  t.same(shown(), []);
});
