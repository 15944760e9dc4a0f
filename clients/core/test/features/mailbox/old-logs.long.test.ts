// What renewals of keys leave behind in statuses, and in the lengths that a device stores of others.

import type { Ref } from '@rockpool/protocol';
import t from 'tap';
import { rowKeys } from '../../../src/base/store/row-keys.ts';
import {
  decoded,
  signedStatusSchema,
  statusItemSchema,
  statusSchema,
} from '../../../src/mailbox/forms.ts';
import { namespacesOf } from '../../../src/mailbox/pool-namespaces.ts';
import { deviceOf } from '../../../src/records/logs/device-log.ts';
import { DAY_MS, textsAt, threeApart, visit } from '../../../testing/apart.ts';
import { messageAt, say } from '../../../testing/conversation.ts';
import { withoutDefaults } from '../../../testing/defaults.ts';
import { pretend } from '../../../testing/pretend.ts';
import type { TestClient, TestDevice } from '../../../testing/test-client.ts';

// With a backup, nothing would show whether the mailbox brings old messages.
withoutDefaults(t);

/** Each device renews its keys, writes, and hears of the others. */
async function renew(times: number, places: readonly TestDevice[]): Promise<void> {
  for (const { world } of places) world.cluster.accountsClusterVersion = 3;
  for (let round = 0; round < times; round++) {
    places[0]?.world.time.jump(61 * DAY_MS);
    for (const place of places) await visit(place, (it) => it.sendText('hello'));
    for (const place of [...places, ...places]) await visit(place);
  }
}

/** The number of entries in this device's status, as the box has it. */
async function entriesOfStatus({ openPool, world }: TestClient): Promise<number | undefined> {
  const { namespace, keys } = namespacesOf(openPool).mail.components;
  const read = async () => {
    await namespace.list();
    for await (const [, [item]] of namespace.readAll([
      namespace.own('status', openPool.self.device)!,
    ])) {
      const [key, encrypted] = decoded(item?.data, statusItemSchema)!.sealed!;
      const signed = decoded(await keys.of(key)?.cipher.open(item!, encrypted), signedStatusSchema);
      return decoded(signed?.[0], statusSchema)?.logs.length;
    }
    return undefined;
  };
  await world.time.pass(15_000);
  return world.time.settled(read());
}

/** The logs of which the box has records. */
const listedLogs = ({ openPool }: TestClient) =>
  namespacesOf(openPool).mail.components.index.logKeys();

t.test(
  '[BOX-22] a status does not grow with the years, and still says what is lacking',
  async (t) => {
    const { world, a, b, c } = await threeApart();
    await renew(4, [a, b]);
    const early = await visit(a, entriesOfStatus);
    await renew(4, [a, b]);
    t.equal(await visit(a, entriesOfStatus), early);
    const expired = await visit(b, (it) =>
      listedLogs(it).filter((key) => it.openPool.device(deviceOf(key)) === undefined),
    );
    t.same(expired, [], 'nobody has uploaded old logs');

    const all = await textsAt(a);
    await visit(c, (it) => it.succeeds(it.rockpool.signIn()));
    for (const place of [c, a, c, a, c]) await visit(place, () => world.time.pass(15_000));
    t.same([all.length, await textsAt(c)], [16, all], 'a device that lacks them gets them');
  },
);

t.test('the lengths of replaced keys are dropped, and old messages stay delivered', async (t) => {
  const { world, a, b, userB } = await threeApart();
  const ids = await visit(a, async (it) => [
    await say(it, 'to all'),
    await say(it, 'to you', { whisperTo: userB }),
  ]);
  for (const place of [b, a]) await visit(place);
  await renew(3, [a, b]);
  // Only the keys with which the first device got the whisper show that it is readable, since this one cannot open it.
  await visit(world.device(b.authenticator), (it) => it.succeeds(it.rockpool.signIn()));
  await visit(a);
  await visit(a, async (it) => {
    const { ref, logs, entries, members } = it.openPool;
    const rows = await a.store.list(rowKeys.vectors(ref[1]));
    const stored = new Set(rows.map(([key]) => key.split('/')[2] ?? ''));
    const replaced = [...stored].filter((id) => members.renewedAs(id) !== undefined);
    const named = [...logs.logs()].filter(({ key }) =>
      replaced.some((id) => entries.holders.lengthOn(id, key) > 0),
    );
    t.equal(named.length, 1, 'only the log with the whisper');
    t.same(
      ids.map((id) => messageAt(it, id).heldByOthers),
      [1, 1],
    );
  });
});

t.test('finding the devices that need a record takes no longer after renewals', async (t) => {
  const { a, b } = await threeApart();
  const chainsRead = async () => {
    await renew(2, [a, b]);
    return visit(a, ({ openPool }) => {
      const { chains } = openPool.deps;
      const [user, read] = [chains.user.bind(chains), [] as unknown[]];
      const undo = pretend(chains, 'user', (ref: Ref) => read.push(ref) && user(ref));
      t.ok([...namespacesOf(openPool).mail.components.needs.devices()].length > 0);
      undo();
      return read.length;
    });
  };
  t.equal(await chainsRead(), await chainsRead());
});
