// A real node and a real mailbox: which backups are erased because nobody can need them any more.

import { readdirSync } from 'node:fs';
import { accountId, encodeCbor, type Ref, toHex } from '@rockpool/protocol';
import { createTestPerson, createTestPool } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { startMailbox } from '../../src/mailbox/start-mailbox.ts';
import { run } from '../kit/run-command.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';
import { deviceOf, item, testBackups } from './backup-kit.ts';
import { DAY_MS, id, sharedSecret, testMailbox } from './kit.ts';

const HERE = { origin: ORIGIN, rpId: 'localhost' };

t.test('[BKP-18] what has ended is erased, and what somebody may need stays', async (t) => {
  const { secret, headers, settings } = sharedSecret(t);
  const cluster = await TestCluster.start(1, settings);
  t.teardown(() => cluster.discard());
  const node = `http://127.0.0.1:${cluster.port('1')}`;
  const arrive = async () => {
    const [person, client] = [createTestPerson(HERE), await cluster.client('1')];
    await client.register(person, { token: await cluster.firstAdminToken('1') });
    await client.auth(person);
    const write = async (chain: 'user' | 'pool', ref: Ref, link: Uint8Array) =>
      t.match(await client.statement(chain, ref, link), { type: 'ok' });
    return { person, write };
  };
  const [ada, deleted, closed, suspended] = [
    await arrive(),
    await arrive(),
    await arrive(),
    await arrive(),
  ];
  const poolOf = async (
    founder: typeof ada,
    { joins = [] as (typeof ada)[], leaves = [] as (typeof ada)[], invites = false } = {},
  ) => {
    const pool = createTestPool(founder.person);
    const append = async (by: typeof ada, link: Uint8Array) => {
      await by.write('pool', pool.ref, link);
      pool.append(link, by.person);
    };
    const invite = async () => {
      const made = pool.invite(founder.person, { uses: 1 });
      await append(founder, made.envelope);
      return made;
    };
    await founder.write('pool', pool.ref, pool.genesis);
    for (const it of joins) await append(it, pool.join(it.person, await invite()));
    if (invites) await invite();
    for (const it of leaves)
      await append(
        it,
        pool.change(it.person, { v: 2, kind: 'pool.end', user: it.person.ref, logs: [] }),
      );
    return pool.ref[1];
  };
  const ended = {
    bothHaveLeft: await poolOf(ada, {
      joins: [suspended],
      invites: true,
      leaves: [suspended, ada],
    }),
    allAreGone: await poolOf(deleted, { joins: [closed] }),
    deleted: deleted.person.ref[1],
    closed: closed.person.ref[1],
  };
  const staying = {
    oneHasLeft: await poolOf(ada, { joins: [suspended], leaves: [suspended] }),
    ownerIsDeleted: await poolOf(deleted, { joins: [suspended] }),
    canBeJoined: await poolOf(deleted, { invites: true }),
    active: ada.person.ref[1],
    suspended: suspended.person.ref[1],
    unknown: id(100),
  };
  const { passkey, device, ref } = closed.person;
  await closed.write(
    'user',
    ref,
    closed.person.change({ passkeys: [passkey.credential.id], devices: [device.id] }),
  );
  const accounts = (action: string, { person }: typeof ada, ...more: string[]) =>
    run('accounts', action, accountId(person.ref), ...more, '--data', cluster.dataDir('1'));
  t.match(await accounts('delete', deleted, '--yes'), { code: 0 });
  t.match(await accounts('suspend', suspended), { code: 0 });

  // The stand-in gives the tickets, but it cannot say what has ended.
  const first = await testMailbox(t);
  const all = Object.entries({ ...ended, ...staying });
  for (const [, pool] of all) t.equal(await deviceOf(first.as(1, { pool })).put(item(0, 1)), 200);
  await first.stop();
  const later = async (
    days: number,
    nodes: readonly string[],
    isDone: () => boolean,
    more: object = { secret },
  ) => {
    first.logged.length = 0;
    const nowMs = () => Date.now() + days * DAY_MS;
    const { stop } = await startMailbox({ ...first.options, nodes, nowMs, ...more });
    await until(async () => isDone()).finally(stop);
    const hasItem = (pool: Uint8Array) =>
      readdirSync(`${first.options.dataDir}/backup/v1/${toHex(pool)}`, { recursive: true }).some(
        (it) => /\d+(-\d+){5}$/.test(`${it}`),
      );
    return all.flatMap(([name, pool]) => (hasItem(pool) ? name : []));
  };
  const logs = (words: string) => () => first.logged.join().includes(words);
  const names = all.map(([name]) => name);
  const standIn = first.node.origin;
  t.same(await later(0, [standIn], logs('looked for later')), names);
  t.same(await later(0, [node], logs('--cluster-secret-file'), {}), names);
  t.same(await later(8, [standIn, node], logs('erased in 7 days')), names);
  t.same(await later(14, [node], logs('the backups are loaded')), names, 'it waits for 7 days');
  t.same(await later(16, [standIn], logs('looked for later')), names, 'and for the word of a node');
  t.same(await later(16, [node], logs('ended backups are erased"')), Object.keys(staying));

  const ask = async (count: number, shown: Record<string, string> = headers) => {
    const ids = Array.from({ length: count }, (_, at) => id(at));
    const body = new Uint8Array(encodeCbor({ v: 1, ids }));
    return (await fetch(`${node}/mailbox-ended`, { method: 'POST', headers: shown, body })).status;
  };
  t.same([await ask(257), await ask(256)], [400, 200]);
  const { authorization, ...without } = headers;
  const other = { ...without, authorization: authorization.replace(/.$/, 'x') };
  t.same([await ask(1, without), await ask(1, other)], [403, 403]);
});

t.test('[BKP-18] a node that may have missed a join says nothing', async (t) => {
  const { headers, settings } = sharedSecret(t);
  const cluster = await TestCluster.start(3, settings);
  t.teardown(() => cluster.discard());
  const [person, client] = [createTestPerson(HERE), await cluster.client('1')];
  await client.register(person, { token: await cluster.firstAdminToken('1') });
  await client.auth(person);
  const pool = createTestPool(person);
  await client.statement('pool', pool.ref, pool.genesis);
  const end = pool.change(person, { v: 2, kind: 'pool.end', user: person.ref, logs: [] });
  t.match(await client.statement('pool', pool.ref, end), { type: 'ok' });
  const isNamed = async () => {
    const body = new Uint8Array(encodeCbor({ v: 1, ids: [pool.ref[1]] }));
    const url = `http://127.0.0.1:${cluster.port('1')}/mailbox-ended`;
    const answer = await fetch(url, { method: 'POST', headers, body });
    return Buffer.from(await answer.arrayBuffer()).includes(Buffer.from(pool.ref[1]));
  };
  t.equal(await isNamed(), true);
  await Promise.all([cluster.stopNode('2'), cluster.stopNode('3')]);
  t.equal(await isNamed(), false);
});

t.test('[BKP-18] a restore undoes an end, however late the mailbox starts', async (t) => {
  const { as, node, restart, logged } = await testBackups(t);
  const setting = Uint8Array.of(7);
  await as(1).ask('switch', { on: 1, setting });
  await as(1).put(item(0, 1));
  await as(1, 101).ask('switch', { on: 0, setting });
  node.more = { ids: [id(100)] };
  await restart();
  await until(() => logged.join().includes('erased in 7 days'));
  t.same(await as(1).data(), []);
  node.more = { ids: [] };
  await restart(30 * DAY_MS);
  await until('it is back', async () => (await as(1).data()).length === 1);
  const switchOf = async (pool: number) =>
    (await as(1, pool).ask('look', { kinds: ['key'] })).switch;
  t.same(
    [await switchOf(100), await switchOf(101)],
    [
      { on: 1, setting },
      { on: 0, setting },
    ],
  );
});
