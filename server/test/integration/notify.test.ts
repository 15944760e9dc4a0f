// /notify on real nodes and as a service of its own, with a push service on loopback.

import { randomBytes } from 'node:crypto';
import { readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { mock } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import type { Ref } from '@rockpool/protocol';
import { MAILBOX_KEY_PATH } from '@rockpool/protocol/mailbox';
import {
  JOIN_HOLD_MAX_MS,
  NOTIFY_REQUEST_BYTES_MAX,
  PUSH_HOLD_MAX_MS,
} from '@rockpool/protocol/push';
import { createTestPerson, createTestPool, PushServiceStub } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { makeKey } from '../../src/backup/backup-key.ts';
import { DirectoryView } from '../../src/commands/directory-view.ts';
import { choosePorts } from '../../src/launcher/local-ports.ts';
import { DelayedPushes } from '../../src/push/delayed-pushes.ts';
import { createNotifyService } from '../../src/push/notify-service.ts';
import { NotifyClient } from '../kit/notify-client.ts';
import { run, runTyping } from '../kit/run-command.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

const HERE = { origin: ORIGIN, rpId: 'localhost' };
const stub = await PushServiceStub.start();
const unlisted = await PushServiceStub.start();
t.teardown(() => Promise.all([stub.close(), unlisted.close()]));

const backupKey = await makeKey();
const ENCRYPTING = { ROCKPOOL_BACKUP_KEY: backupKey.publicKey };

/** Ada and Ben in a pool. */
async function start(t: Test, nodes: 1 | 3, settings = {}) {
  const all = { ROCKPOOL_PUSH_SERVICES: stub.origin, ROCKPOOL_LOG_LEVEL: 'trace', ...settings };
  const cluster = await TestCluster.start(nodes, all);
  t.teardown(() => cluster.discard());
  const [ada, ben] = [createTestPerson(HERE), createTestPerson(HERE)];
  const pool = createTestPool(ada);
  const [owner, guest] = [await cluster.client('1'), await cluster.client('1')];
  await owner.register(ada, { token: await cluster.firstAdminToken('1') });
  await owner.auth(ada);
  await owner.statement('pool', pool.ref, pool.genesis);
  const invite = pool.invite(ada);
  await owner.statement('pool', pool.ref, invite.envelope);
  pool.append(invite.envelope, ada);
  await guest.register(ben, { admission: guest.admission(pool.ref, invite.key, ben) });
  await guest.auth(ben);
  const joined = pool.join(ben, invite);
  await guest.statement('pool', pool.ref, joined);
  pool.append(joined, ben);
  const at = (name: string) => new NotifyClient(cluster.port(name), owner.hello.realm, pool.ref);
  const metrics = async () =>
    (await fetch(`http://127.0.0.1:${cluster.running.get('1')!.metricsPort}/metrics`)).text();
  const counted = async (outcome: string, count: number) => {
    const line = `rockpool_pushes_total{outcome="${outcome}"} ${count}\n`;
    await until(async () => (await metrics()).includes(line));
  };
  return { cluster, ada, ben, pool, owner, at, node: at('1'), counted };
}

t.test('[PUSH-6] a node forwards only for members, to members who want it', async (t) => {
  const { cluster, ada, ben, pool, owner, node, counted } = await start(t, 1);
  const { endpoint } = stub.subscribe((await node.keys()).vapid!);
  const push = await node.pushTo(ben, endpoint);
  t.same(await node.send(ada, [push]), []);
  const arrived = await stub.next();
  t.match(arrived, { endpoint, status: 201 }, '[PUSH-7] with a valid VAPID token');
  t.same(arrived.body, push.body);
  await counted('sent', 1);

  t.equal(await node.send(createTestPerson(HERE), [push]), 'AUTH_PROOF');
  t.equal(await node.send(ada, [push], { sig: new Uint8Array(64) }), 'AUTH_PROOF');
  t.equal(await node.send(ada, [push], { time: Date.now() - 3_600_000 }), 'AUTH_PROOF');
  t.equal(await node.post(randomBytes(100)), 'PROTOCOL_MALFORMED');
  t.equal(await node.post(randomBytes(100), 'text/plain'), 'PROTOCOL_MALFORMED');
  t.equal(await node.post(randomBytes(NOTIFY_REQUEST_BYTES_MAX + 1)), 'PROTOCOL_TOO_LARGE');
  t.same(await node.send(ada, [{ ...push, device: ada.device.id }]), [0], 'sealed for another');

  const other = { ...push, user: ada.ref };
  t.equal((await node.send(ada, Array(32).fill(other))).length, 32, 'a full request fits');

  const minute = Math.floor(Date.now() / 60_000) + 1440;
  const quiet = { from: (minute - 5) % 1440, to: (minute + 5) % 1440 };
  const unwanted = [
    await node.pushTo(ben, endpoint, { ignored: [], quiet }),
    await node.pushTo(ben, endpoint, { ignored: [ada.ref[1].slice(0, 8)] }),
  ];
  t.same(await node.send(ada, unwanted), [], 'the sender cannot tell');
  await counted('unwanted', 2);

  const toAda = await node.pushTo(ada, endpoint);
  const end = pool.change(ada, { v: 2, kind: 'pool.end', user: ben.ref, logs: [] });
  t.match(await owner.statement('pool', pool.ref, end), { type: 'ok' });
  t.equal(await node.send(ben, [toAda]), 'SIGNAL_NOT_MEMBER');
  t.same(await node.send(ada, [push]), []);
  await counted('unwanted', 3);
  t.equal(stub.requests.length, 1);

  await node.send(ada, [await node.pushTo(ada, `${unlisted.origin}/send/x`)]);
  await counted('unlisted', 1);
  stub.redirect = `${unlisted.origin}/send/x`;
  await node.send(ada, [toAda]);
  await counted('failed', 1);
  stub.redirect = undefined;
  t.same(unlisted.requests, [], '[PUSH-7] nothing goes elsewhere, also not by a redirect');

  t.same(await node.send(ada, [], { endpoint }), []);
  stub.unsubscribe(endpoint);
  await node.send(ada, [toAda]);
  await counted('gone', 34);
  t.same(await node.send(ada, [toAda]), [0], 'the next sender learns that it is gone');
  t.equal(await node.send(ada, [], { endpoint }), 'ended', 'and so does its browser');
  t.same([(await stub.next()).status, (await stub.next()).status], [307, 410]);
  t.notMatch(cluster.logged.join(''), '/send/');
});

t.test('[PUSH-19] only its user pushes in an own pool, and only to their devices', async (t) => {
  const { cluster, ada, ben, owner, counted } = await start(t, 1);
  const node = new NotifyClient(cluster.port('1'), owner.hello.realm, ada.ref);
  const { endpoint } = stub.subscribe((await node.keys()).vapid!);
  const push = await node.pushTo(ada, endpoint);
  t.equal(await node.send(ben, [push]), 'SIGNAL_NOT_MEMBER');
  t.same(await node.send(ada, [push, await node.pushTo(ben, endpoint)]), []);
  t.same((await stub.next()).body, push.body);
  await counted('unwanted', 1);
});

t.test('[PUSH-11] a node holds a push for its sender, and sends it when it stops', async (t) => {
  const { cluster, ada, ben, node } = await start(t, 1);
  const { vapid, holder } = await node.keys();
  t.equal(holder, '1');
  const { endpoint } = stub.subscribe(vapid!);
  const held = async (holdMs: number) => ({ ...(await node.pushTo(ben, endpoint)), holdMs });
  const before = stub.requests.length;
  const [replaced, replacing] = [await held(PUSH_HOLD_MAX_MS), await held(50)];
  await node.send(ada, [replaced]);
  await node.send(ada, [replacing]);
  t.same((await stub.next()).body, replacing.body);

  const [cancelled, kept] = [await held(PUSH_HOLD_MAX_MS), await held(PUSH_HOLD_MAX_MS)];
  await node.send(ada, [cancelled]);
  await node.send(ben, [kept]);
  t.same(await node.send(ada, [], { cancels: [ben.device.id] }), []);
  t.equal(stub.requests.length, before + 1, 'both are held');
  await cluster.stopNode('1');
  t.equal(stub.requests.length, before + 2, 'she cancels only her own');
  t.same((await stub.next()).body, kept.body);
});

t.test('[PUSH-12] a push waits for a join, if it is for its own sender', async (t) => {
  const { cluster, ada, ben, pool, owner, node, counted } = await start(t, 1);
  const { endpoint } = stub.subscribe((await node.keys()).vapid!);
  const waiting = { holdMs: 3_600_000, until: 'join' } as const;
  const own = { ...(await node.pushTo(ada, endpoint)), ...waiting };
  const before = stub.requests.length;
  await node.send(ada, [own, { ...(await node.pushTo(ben, endpoint)), ...waiting }]);
  await counted('unwanted', 1);
  const invite = pool.invite(ada);
  await owner.statement('pool', pool.ref, invite.envelope);
  pool.append(invite.envelope, ada);
  const [cleo, guest] = [createTestPerson(HERE), await cluster.client('1')];
  await guest.register(cleo, { admission: guest.admission(pool.ref, invite.key, cleo) });
  await guest.auth(cleo);
  t.equal(stub.requests.length, before);
  await guest.statement('pool', pool.ref, pool.join(cleo, invite));
  t.same((await stub.next()).body, own.body);
});

t.test('[PUSH-12] a push waits for 30 days, which no single timer can', async (t) => {
  mock.timers.enable({ apis: ['setTimeout'] });
  t.teardown(() => mock.timers.reset());
  const held = new DelayedPushes();
  let sent = 0;
  held.holdUntilJoin('pool', 'device', JOIN_HOLD_MAX_MS, async () => void sent++);
  for (const days of [29, 2]) {
    for (let day = 0; day < days; day++) mock.timers.tick(24 * 3_600_000);
    held.onJoined('pool');
  }
  await held.drain();
  t.equal(sent, 1);
});

t.test('[PUSH-12] each join sends it again', async (t) => {
  const held = new DelayedPushes();
  let sent = 0;
  held.holdUntilJoin('pool', 'device', 3_600_000, async () => void sent++);
  for (const pool of ['pool', 'other', 'pool']) held.onJoined(pool);
  await held.drain();
  t.equal(sent, 2);
});

t.test('[PUSH-13] a node wakes a device that has expired, but none that has ended', async (t) => {
  const { ada, ben, node, counted } = await start(t, 1);
  const { endpoint } = stub.subscribe((await node.keys()).vapid!);
  const read = DirectoryView.prototype.connectingUser;
  let change: object = { expiry: 1 };
  t.capture(
    DirectoryView.prototype,
    'connectingUser',
    async function (this: DirectoryView, ref: Ref) {
      const state = await read.call(this, ref);
      if (state === undefined || ref[1].join() !== ben.ref[1].join()) return state;
      return { ...state, devices: state.devices.map((device) => ({ ...device, ...change })) };
    },
  );
  await node.send(ada, [await node.pushTo(ben, endpoint)]);
  t.match(await stub.next(), { endpoint, status: 201 });
  change = { ended: { seq: 1, by: 'passkey' } };
  await node.send(ada, [await node.pushTo(ben, endpoint)]);
  await counted('unwanted', 1);
});

t.test('[PUSH-6] a node that lags catches up before it refuses or drops a push', async (t) => {
  const { ada, ben, pool, node } = await start(t, 1);
  const { endpoint } = stub.subscribe((await node.keys()).vapid!);
  const lagging = new Set([ada.ref, ben.ref, pool.ref].map(([, id]) => id.join()));
  const view = DirectoryView.prototype;
  t.capture(view, 'catchUp', async (ref: Ref) => void lagging.delete(ref[1].join()));
  for (const name of ['connectingUser', 'poolMembers'] as const) {
    const read: (ref: Ref) => unknown = view[name];
    t.capture(view, name, async function (this: DirectoryView, ref: Ref) {
      return lagging.has(ref[1].join()) ? undefined : read.call(this, ref);
    });
  }
  if (t.same(await node.send(ada, [await node.pushTo(ben, endpoint)]), []))
    t.match(await stub.next(), { endpoint, status: 201 });
});

t.test('[PUSH-8] all nodes have one key, also after a renewal and a restart', async (t) => {
  const { cluster, ada, ben, at } = await start(t, 3);
  const keys = await Promise.all(['1', '2', '3'].map((name) => at(name).keys()));
  t.same(
    keys,
    ['1', '2', '3'].map((holder) => ({ ...keys[0], holder })),
  );
  t.equal((await run('renew-key', '--data', cluster.dataDir('2'))).code, 0);
  await cluster.stopNode('2');
  await cluster.startNode('2');
  await cluster.ready();
  t.same(await at('2').keys(), keys[1]);
  const { endpoint } = stub.subscribe(keys[0]!.vapid!);
  t.same(await at('2').send(ada, [await at('1').pushTo(ben, endpoint)]), []);
  t.match(await stub.next(), { endpoint, status: 201 });
});

async function ticketKey(cluster: TestCluster, name = '1'): Promise<Uint8Array> {
  const answer = await fetch(`http://127.0.0.1:${cluster.port(name)}${MAILBOX_KEY_PATH}`);
  if (answer.status !== 200) throw new Error(`no ticket key: ${answer.status}`);
  return new Uint8Array(await answer.arrayBuffer());
}

/** Replaces the only node with one that is restored from a new backup. */
async function backUpAndRestore(t: Test, cluster: TestCluster, name: string, settings = {}) {
  const [file, target] = [join(cluster.dir, `${name}.backup`), join(cluster.dir, name)];
  const data = cluster.dataDir('1');
  t.match(await run('backup', file, '--data', data), { code: 0 });
  await cluster.stopNode('1');
  const nodes = `1=127.0.0.1:${cluster.nodes[0]!.peerPort}`;
  const args = [file, '--data', target, '--nodes', nodes, '--key', '-'];
  t.match(await runTyping(backupKey.file, 'restore', ...args), { code: 0 });
  await rm(data, { recursive: true });
  await rename(join(target, 'node-1'), data);
  await cluster.startNode('1', settings);
  await cluster.ready();
}

t.test('[PUSH-8] a plain backup has no keys, not even those of an earlier restore', async (t) => {
  const { cluster, ada, ben, at } = await start(t, 1, ENCRYPTING);
  const plain = { ROCKPOOL_BACKUP_KEY: 'none' };
  const first = await at('1').keys();
  await backUpAndRestore(t, cluster, 'encrypted', plain);
  t.same(await at('1').keys(), first);
  await backUpAndRestore(t, cluster, 'plain', plain);
  const second = await at('1').keys();
  t.notSame(second.vapid, first.vapid);
  t.notSame(second.seal, first.seal);
  const { endpoint } = stub.subscribe(second.vapid!);
  t.same(await at('1').send(ada, [await at('1').pushTo(ben, endpoint)]), []);
  t.match(await stub.next(), { endpoint, status: 201 }, 'a browser that subscribes anew');
});

t.test('[PUSH-8] a renewal replaces restored keys, also in the next backup', async (t) => {
  const { cluster, at } = await start(t, 1, ENCRYPTING);
  const first = await at('1').keys();
  await backUpAndRestore(t, cluster, 'before');
  t.match(await run('renew-key', '--push', '--data', cluster.dataDir('1')), { code: 0 });
  const second = await at('1').keys();
  t.notSame(second.vapid, first.vapid);
  t.notSame(second.seal, first.seal);
  await backUpAndRestore(t, cluster, 'after');
  t.same(await at('1').keys(), second);
});

t.test('[PUSH-8] a renewal reaches devices, and a node that was down', async (t) => {
  const { cluster, owner, at } = await start(t, 3);
  const keysAt = async (name: string) => {
    const { vapid, seal: encryptionKey } = await at(name).keys();
    return [vapid, encryptionKey, await ticketKey(cluster, name)];
  };
  const before = await keysAt('1');
  for (const name of ['2', '3'])
    await until(async () => (await at(name).keys()).vapid !== undefined);
  await cluster.stopNode('3');
  await until(
    async () => (await run('renew-key', '--push', '--data', cluster.dataDir('2'))).code === 0,
  );
  const after = await keysAt('2');
  for (const [place, key] of after.entries()) t.notSame(key, before[place]);
  t.same((await owner.push('drain')).to, ['1'], 'devices connect anew, and then ask for the keys');
  await cluster.stopNode('2');
  await cluster.startNode('3');
  for (const name of ['1', '3'])
    await until(async () => isDeepStrictEqual(await keysAt(name), after));
});

t.test('[PUSH-8] a single node keeps the key when it renews its own', async (t) => {
  const { cluster, at } = await start(t, 1);
  const keys = await at('1').keys();
  t.equal((await run('renew-key', '--data', cluster.dataDir('1'))).code, 0);
  await cluster.stopNode('1');
  await cluster.startNode('1');
  t.same(await at('1').keys(), keys);
});

t.test(
  '[PUSH-8] browsers are notified after restores of encrypted backups, which make no tickets',
  async (t) => {
    const { cluster, ada, ben, node, at } = await start(t, 1, ENCRYPTING);
    const { endpoint } = stub.subscribe((await node.keys()).vapid!);
    const push = await node.pushTo(ben, endpoint);
    for (const round of ['first', 'second']) {
      const before = await ticketKey(cluster);
      await backUpAndRestore(t, cluster, round);
      t.strictSame(
        await at('1').send(ada, [push]),
        [],
        'what the browser sealed before still opens',
      );
      t.match(await stub.next(), { endpoint, status: 201 }, 'with the key of its subscription');
      t.notSame(await ticketKey(cluster), before);
    }
  },
);

t.test('[PUSH-8] there are no keys without push services', async (t) => {
  t.same(await (await start(t, 1, { ROCKPOOL_PUSH_SERVICES: 'none' })).node.keys(), { v: 1 });
});

t.test('[PUSH-9] one service signs and forwards for several clusters', async (t) => {
  const service = createNotifyService({
    secret: randomBytes(32),
    contact: 'mailto:ops@example.org',
    services: [stub.origin],
    trustedProxies: [],
    logLevel: 'silent',
    logFormat: 'json',
  });
  await service.listen({ host: '127.0.0.1', port: 0 });
  t.teardown(() => service.close());
  const settings = {
    ROCKPOOL_NOTIFY_SERVICE: `http://127.0.0.1:${(service.server.address() as AddressInfo).port}`,
    ROCKPOOL_PUSH_SERVICES: `${stub.origin},${unlisted.origin}`,
  };
  const clusters = [await start(t, 1, settings), await start(t, 1, settings)];
  const [one, other] = await Promise.all(clusters.map(({ node }) => node.keys()));
  t.same(one?.vapid, other?.vapid);
  t.notSame(one?.seal, other?.seal);
  for (const { node, ada, ben, counted } of clusters) {
    const { endpoint } = stub.subscribe(one!.vapid!);
    const push = await node.pushTo(ben, endpoint);
    await node.send(ada, [push, await node.pushTo(ben, `${unlisted.origin}/send/x`)]);
    t.match(await stub.next(), { endpoint, status: 201 });
    stub.unsubscribe(endpoint);
    await node.send(ada, [push]);
    t.match(await stub.next(), { status: 410 });
    await counted('gone', 1);
    await counted('failed', 1);
  }
  t.same(unlisted.requests, [], 'it has a list of its own');
});

t.test('rockpool notify makes its key once, and says what is wrong', async (t) => {
  const file = join(t.testdir(), 'notify.key');
  const [free] = await choosePorts(1, []);
  const notify = (...args: string[]) =>
    run('notify', '--key-file', file, '--port', String(free!.peerPort), ...args);
  const contact = ['--contact', 'mailto:ops@example.org'];
  t.match(await notify(), { code: 2, errors: /--contact must be/ });
  t.match(await notify(...contact, '--push-services', 'x'), { code: 2, errors: /--push-services/ });
  t.match(await notify(...contact), { code: 0, out: /^Made a key in .*\nNotifications are/ });
  const key = await readFile(file, 'utf8');
  t.equal((await stat(file)).mode & 0o777, 0o600);
  t.match(await notify(...contact), { code: 0, out: /^Notifications are/ });
  t.equal(await readFile(file, 'utf8'), key);
  const taken = ['--port', new URL(stub.origin).port];
  t.match(await notify(...contact, ...taken), { code: 1, errors: /cannot be used/ });
  await writeFile(file, 'something else');
  t.match(await notify(...contact), { code: 1, errors: /is no key of rockpool notify/ });
});
