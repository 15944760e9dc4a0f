// What a ticket allows. tools/mutants/ checks that each condition is needed here.

import { until } from '@rockpool/system/testing';
import t from 'tap';
import { openStore } from '../../src/mailbox/open-store.ts';
import { Refusal } from '../../src/mailbox/refusal.ts';
import { COUNTS_MAX } from '../../src/mailbox/requests.ts';
import { Caller, id, item, KeyServer, part, testMailbox } from './kit.ts';

const setting = Uint8Array.of(9);

t.test('[BOX-1] a ticket counts only until its expiry, and under the present key', async (t) => {
  const { as, node, origin } = await testMailbox(t);
  const foreign = new Caller(origin, (await KeyServer.start(t)).ticket(1));
  const [former, expired] = [as(1), as(1, { expiry: Date.now() - 1 })];
  t.equal(await foreign.status('look'), 401, 'before the mailbox knows a key');
  t.same([await former.status('look'), await foreign.status('look')], [200, 401]);
  t.equal(await expired.status('look'), 401);
  const namespaces = [{ ticket: expired.ticket }];
  t.same((await former.ask('wait', { boxes: namespaces, waitMs: 20 })).changed, [0]);
  node.changeKey();
  await until(async () => (await as(1).status('look')) === 200);
  t.equal(await former.status('look'), 401);
});

t.test('[BOX-2] only an owner drops the items of others, or turns the switch', async (t) => {
  const { as } = await testMailbox(t);
  for (const user of [1, 2]) await as(user).ask('put', { items: [item(0, 1)] });
  t.equal(await as(2).status('drop', { parts: [part(2), part(1)] }), 403);
  t.equal(await as(2).status('switch', Uint8Array.of(1, 2, 3)), 403, 'its body is not read');
  t.equal((await as(2).ask('look', {})).streams.length, 2);
  await as(1).ask('switch', { on: 0, setting });
  t.equal(await as(2).status('put', { items: [item(0, 1)] }), 409);
});

t.test("[BOX-2] the store itself refuses a member's switch", async (t) => {
  const store = await openStore({
    dataDir: t.testdir(),
    quotas: { ...COUNTS_MAX, diskBytes: 1e9, namespaceBytes: 1e9, accountBytes: 1e9 },
    ...{ log: { info() {}, warn() {} }, nowMs: Date.now, ended() {}, changed() {} },
    ...{ discarded() {}, lost() {}, corrupted() {} },
  });
  const member = { pool: id(100), user: id(2), owner: 0 } as const;
  await t.rejects(store.switch(member, { v: 1, on: 0, setting }), new Refusal('forbidden'));
  await store.close();
});

t.test('[BOX-2] a stream with a reader exists for nobody else, not even an owner', async (t) => {
  const { as } = await testMailbox(t);
  await as(2).ask('put', { items: [item(0, 1, { reader: id(3) })] });
  const seenBy = async (user: number) => [
    (await as(user).ask('look', {})).streams.length,
    (await as(user).ask('read', { parts: [part(2)] })).items.length,
  ];
  t.same([await seenBy(1), await seenBy(2), await seenBy(3)].flat(), [0, 0, 1, 1, 1, 1]);
  t.equal(await as(2).status('put', { items: [item(1, 2)] }), 400, 'nor does it lose its reader');
});
