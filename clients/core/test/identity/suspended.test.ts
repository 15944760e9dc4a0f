// What operators decide about accounts, as a person sees it.

import { ERRORS, equalRefs, toHex } from '@rockpool/protocol';
import t from 'tap';
import { TestWorld, twoInAPool } from '../../testing/index.ts';

t.test(
  'a suspended person keeps everything, and goes on talking to connected devices',
  async (t) => {
    const { world, a, b } = await twoInAPool();
    await a.sendText('before');
    await b.until('it came', () => b.texts.length === 1);
    const user = a.engine.account()?.user;
    if (user === undefined) throw new Error('no account');
    world.cluster.suspended.add(toHex(user[1]));
    for (const socket of [...world.cluster.sockets]) {
      if (socket.user !== undefined && equalRefs(socket.user, user))
        socket.break(ERRORS.AUTH_SUSPENDED.close);
    }
    await a.until('it says so', () => a.view.server.isSuspended === true);
    t.equal(a.view.server.isDeviceUnknown, undefined, 'nobody offers to delete the data');
    await a.sendText('afterwards');
    await b.until('it came', () => b.texts.length === 2);
    await world.time.pass(600_000);
    t.same(a.texts, ['before', 'afterwards']);
    world.cluster.suspended.clear();
    await a.until('it is back by itself', () => a.view.server.status === 'online');
    t.equal(a.view.server.isSuspended, undefined);
    for (const client of [a, b]) await client.stop();
  },
);

t.test('everybody can create an account where the operator allows it', async (t) => {
  const world = new TestWorld();
  const client = world.device().open();
  await client.until('the page', () => client.view.server.status === 'online');
  t.equal(await client.failureOf(client.rockpool.createAccount()), 'AUTH_ADMISSION');
  await client.stop();
  world.cluster.accountSettings = { register: 'everybody' };
  const later = world.device().open();
  await later.until('it is offered', () => later.view.server.register === 'everybody');
  await later.succeeds(later.rockpool.createAccount());
  t.equal(later.view.stage, 'signedIn');
  await later.stop();
});
