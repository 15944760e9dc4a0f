import { type Bytes, decodeClientFrame, type Ref } from '@rockpool/protocol';
import { NamespaceLists } from '@rockpool/protocol/mailbox';
import t, { type Test } from 'tap';
import { ClosableScope } from '../../../src/base/scope.ts';
import { MailboxService } from '../../../src/mailbox/service.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import { twoInAPool } from '../../../testing/index.ts';

// A backup would deliver what the mailbox fails to, and so hide its faults.
withoutDefaults(t);

/** A service with 500 pools that only note their looks. The engine's own one has found no mailbox, and rests. */
async function withNamespaces(t: Test) {
  const {
    world: { cluster, time },
    a,
    b,
  } = await twoInAPool();
  await b.stop();
  const { mailbox } = cluster;
  mailbox.state = 'up';
  cluster.isMember = () => true;
  cluster.seen.length = 0;
  const scope = new ClosableScope(a.engine.platform);
  const service = new MailboxService(a.engine, scope);
  t.teardown(() => scope.close());
  const looked: number[] = [];
  const pools = Array.from({ length: 500 }, (_, at) => ({
    ref: [at, cluster.crypto.bytes(32)] as Ref,
    isMember: true,
    needsListing: false,
    cursor: undefined as Bytes | undefined,
    async list() {
      looked.push(at);
      this.cursor = (await service.ask(this.ref, 'look', { v: 1 })).cursor;
    },
  }));
  for (const pool of pools) service.add(pool);
  await time.pass(1_000);
  const write = (at: number) =>
    time.settled(service.ask(pools[at]!.ref, 'switch', { v: 1, on: 1, setting: Uint8Array.of(1) }));
  return { cluster, time, mailbox, service, pools, looked, write };
}

t.test('[BOX-21] 500 boxes take one ticket, and their list is sent once', async (t) => {
  const { cluster, time, mailbox, looked, write } = await withNamespaces(t);
  const asked = cluster.seen.map(decodeClientFrame).map((it) => (it.ok ? it.value.type : ''));
  t.same(
    asked.filter((type) => /ticket/i.test(type)),
    ['listTicket'],
  );
  await time.pass(60_000);
  t.same(
    mailbox.requests.map(({ body }) => body.length < 400),
    [false, true, true],
  );
  await write(499);
  await time.pass(1_000);
  t.same(looked, [499]);
  mailbox.lists = new NamespaceLists();
  await time.pass(30_000);
  await write(7);
  await time.pass(1_000);
  t.same(looked, [499, 7], 'a mailbox that has forgotten the list gets it again');
  await time.pass(11 * 60_000);
  await write(8);
  await time.pass(1_000);
  t.same(looked, [499, 7, 8], 'and the ticket is renewed');
});

t.test('a pool is replaced without a request, and its successor gets the news', async (t) => {
  const { time, mailbox, service, pools, write } = await withNamespaces(t);
  const successors = pools.slice(0, 20).map((pool) => ({ ...pool }));
  for (const [at, next] of successors.entries()) {
    service.remove(pools[at]!);
    service.add(next);
    service.renewTicket(next.ref);
    await time.pass(500);
  }
  t.equal(mailbox.requests.length, 1);
  await write(3);
  await time.pass(1_000);
  t.same(
    [pools[3], successors[3]].map((pool) => pool?.cursor !== undefined),
    [false, true],
  );
});
