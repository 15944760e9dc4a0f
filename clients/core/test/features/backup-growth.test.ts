import { toHex } from '@rockpool/protocol';
import t from 'tap';
import { DUPLICATES_AT_ONCE } from '../../src/mailbox/backup/limits.ts';
import { DAY_MS, joinApart, textsAt, threeApart, visit } from '../../testing/apart.ts';
import type { FakeMailbox } from '../../testing/fake-mailbox.ts';
import { offer } from '../../testing/files.ts';
import { fileOf, type TestClient, type TestDevice } from '../../testing/test-client.ts';
import { useRealCryptography } from '../../testing/test-seed.ts';

const listed = ({ backup }: FakeMailbox, poolId: string, kind: string) =>
  backup.disk.items.filter((it) => it.pool === poolId && it.kind === kind && !it.isDeleted);
const streamsOf = (items: ReturnType<typeof listed>) =>
  new Set(items.map(({ account, name }) => toHex(account) + toHex(name))).size;
const say = (place: TestDevice, text: string) => visit(place, (it) => it.sendText(text));

/** A newcomer has the others' recent records from the welcome, and no key of the backup. */
async function withNewcomer() {
  const { world, mailbox, a, b } = await threeApart();
  await say(a, 'one');
  await say(b, 'two');
  const invite = async (it: TestClient) => [it.pool.id, await it.inviteFragment()] as const;
  const [poolId, fragment] = await visit(a, invite);
  const { place, userId } = await joinApart(world, fragment);
  const uploaded = () =>
    streamsOf(listed(mailbox, poolId, 'records').filter((it) => toHex(it.account) === userId));
  return { world, mailbox, a, b, place, userId, uploaded };
}

const OWN_LOGS = 2;

t.test(
  "[BKP-8] a device that lacks a key uploads others' records only after 20 days",
  async (t) => {
    const { world, place, uploaded } = await withNewcomer();
    await world.time.pass(19 * DAY_MS);
    t.same(await textsAt(place), ['one', 'two']);
    t.equal(uploaded(), OWN_LOGS);
    await world.time.pass(2 * DAY_MS);
    await visit(place);
    t.ok(uploaded() > OWN_LOGS, 'all who have the key may be gone');
  },
);

t.test('[BKP-17] duplicates go once their survivors were read, and nothing is lost', async (t) => {
  const { world, mailbox, a, b, place, userId, uploaded } = await withNewcomer();
  await world.time.pass(21 * DAY_MS);
  await visit(place);
  const bloated = uploaded();
  mailbox.backup.lie = (it) => (it.kind === 'records' && toHex(it.account) !== userId ? [] : [it]);
  await visit(a);
  t.equal(uploaded(), bloated, 'the survivors are only listed');
  mailbox.backup.lie = (it) => [it];
  await visit(b);
  t.equal(uploaded(), bloated, 'a member drops nothing of others');
  await visit(a);
  t.equal(uploaded(), OWN_LOGS);
  await visit(place);
  t.equal(uploaded(), OWN_LOGS, 'they do not come back');
  mailbox.restore();
  const phone = world.device(place.authenticator);
  await visit(phone, (it) => it.succeeds(it.rockpool.signIn()));
  t.same(await textsAt(phone), ['one', 'two']);
});

t.test('[BKP-17] all duplicates go in one visit', async (t) => {
  const { world, mailbox, a } = await threeApart();
  const invite = async (it: TestClient) =>
    [it.pool.id, await it.succeeds(it.rockpool.invite(it.pool.id, 4))] as const;
  const [poolId, { link }] = await visit(a, invite);
  const newcomers = [];
  while (newcomers.length < 4) newcomers.push(await joinApart(world, link.split('#')[1] ?? ''));
  await world.time.pass(21 * DAY_MS);
  for (const { place, userId } of newcomers) {
    mailbox.backup.lie = (it) => (it.kind === 'key' && toHex(it.account) !== userId ? [] : [it]);
    await visit(place);
  }
  mailbox.backup.lie = (it) => [it];
  const streams = () => streamsOf(listed(mailbox, poolId, 'records'));
  const bloated = streams();
  await visit(a);
  const tidied = streams();
  t.ok(bloated - tidied > DUPLICATES_AT_ONCE, `${bloated} streams have become ${tidied}`);
  await visit(a);
  t.equal(streams(), tidied);
});

t.test('[BKP-16] an opening without news reads no key and no record', async (t) => {
  const { mailbox, a, b } = await threeApart();
  await say(a, 'one');
  await say(b, 'two');
  await visit(a);
  const read: string[] = [];
  mailbox.backup.lie = (it) => {
    if (it.kind === 'key' || it.kind === 'records') read.push(it.kind);
    return [it];
  };
  await visit(a);
  read.length = 0;
  await visit(a);
  t.same(read, []);
});

t.test('[BKP-8] among many, a newcomer makes a key only for a file', async (t) => {
  const { world, mailbox, a } = await threeApart();
  const invite = ({ rockpool, pool }: TestClient) => rockpool.invite(pool.id, 10);
  const [poolId, { link }] = await visit(
    a,
    async (it) => [it.pool.id, await it.succeeds(invite(it))] as const,
  );
  const join = () => joinApart(world, link.slice(link.indexOf('#') + 1));
  for (let count = 0; count < 5; count++) await join();
  const { place, userId } = await join();
  const kinds = () =>
    ['key', 'records', 'file'].filter((kind) =>
      listed(mailbox, poolId, kind).some((it) => toHex(it.account) === userId),
    );
  await say(place, 'hello');
  t.same(kinds(), []);
  await visit(place, (it) => offer(it, fileOf('film.mp4', new Uint8Array(1000))));
  t.same(kinds(), ['key', 'records', 'file']);
});

t.test('[BKP-16] the stored keys open only with the keys of the device', async (t) => {
  useRealCryptography(t);
  const { a } = await threeApart();
  await visit(a);
  const rows = [...a.store.rows].filter(([key]) => key.endsWith('/stored/records'));
  t.same(
    rows.map(([, row]) => Buffer.from(row).includes('secret')),
    [false, false],
  );
});

t.test('[BOX-23] an opening reads only the grants and statuses that have changed', async (t) => {
  const { mailbox, a, b, userB } = await threeApart();
  const readAt = async (place: TestDevice) => {
    const read = new Set<string>();
    mailbox.lie = (it) => {
      if (it.kind !== 'records') read.add(`${it.kind} of ${toHex(it.account)}`);
      return [it];
    };
    await visit(place);
    return [...read];
  };
  await say(a, 'one');
  await visit(a);
  t.same(await readAt(a), []);
  await visit(b);
  t.same(await readAt(a), [`status of ${userB}`]);
});

t.test(
  '[BKP-16] a stored listing hides neither an emptied backup nor a lost message',
  async (t) => {
    const { mailbox, a, b } = await threeApart();
    await say(a, 'one');
    await visit(a);
    const copy = a.copy();
    mailbox.state = 'full';
    await say(a, 'two');
    mailbox.restore();
    t.same(await textsAt(copy), ['one', 'two'], 'a device that was set back');
    mailbox.backup.restore();
    await visit(copy);
    t.same(await textsAt(b), ['one', 'two']);
  },
);

t.test('[BOX-23] a newcomer who stays away is not granted the keys at each opening', async (t) => {
  const { mailbox, a } = await withNewcomer();
  const grants = () => mailbox.disk.items.filter(({ kind }) => kind === 'key').length;
  await visit(a);
  await visit(a);
  const before = grants();
  const read: string[] = [];
  mailbox.lie = (it) => {
    read.push(it.kind);
    return [it];
  };
  await visit(a);
  t.same([grants(), read], [before, []]);
});
