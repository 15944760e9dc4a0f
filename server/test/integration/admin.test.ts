import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import {
  type AdminRequest,
  accountId,
  decodeServerFrame,
  encodeCbor,
  type Overview,
} from '@rockpool/protocol';
import { createTestPerson } from '@rockpool/protocol/testing';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import { FAILURE_KEPT_MS, FailedConnections } from '../../src/admin/failed-connections.ts';
import { NodeReports } from '../../src/admin/node-reports.ts';
import { overviewOf, reportOf } from '../../src/admin/overview.ts';
import { readAuditLog } from '../../src/control/audit-log.ts';
import { askFacts } from '../../src/control/control-client.ts';
import { decodeNodeMessage, encodeNodeMessage } from '../../src/node-messages/node-messages.ts';
import { nodeStates } from '../../src/node-states.ts';
import { run } from '../kit/run-command.ts';
import type { TestClient } from '../kit/test-client.ts';
import { ORIGIN, TestCluster } from '../kit/test-cluster.ts';

const HERE = { origin: ORIGIN, rpId: 'localhost' };
const OVERVIEW = { op: 'overview' } as const;
const NOT_ADMIN = { code: 'AUTH_NOT_ADMIN' };
const OK = { type: 'ok' };

const ask = (client: TestClient, request: AdminRequest) =>
  client.request({ type: 'admin', request });

async function start(t: Test, ...how: Parameters<typeof TestCluster.start>) {
  const cluster = await TestCluster.start(...how);
  t.teardown(() => cluster.discard());
  const open = (node = '1') => cluster.client(node);
  const arrive = async () => {
    const [person, client] = [createTestPerson(HERE), await open()];
    await client.register(person, { token: await cluster.firstAdminToken('1') });
    return { person, client, id: accountId(person.ref), welcome: await client.auth(person) };
  };
  const accounts = (...args: string[]) => run('accounts', ...args, '--data', cluster.dataDir('1'));
  return { cluster, open, arrive, accounts, anna: await arrive() };
}

async function overviewWhen(client: TestClient, is: (overview: Overview) => boolean) {
  return until(async () => {
    const answer = await ask(client, OVERVIEW);
    if (answer.type !== 'overview') throw new Error(JSON.stringify(answer));
    return is(answer.overview) && answer.overview;
  });
}

t.test('one node', async (t) => {
  const { cluster, open, arrive, accounts, anna } = await start(t, 1);
  const ben = await arrive();

  await t.test('[ADM-1] only full devices of administrators are answered', async (t) => {
    t.match(anna.welcome, { admin: 1 });
    const added = anna.person.deviceAdd({
      capability: 'temporary',
      expiry: Date.now() + 3_600_000,
    });
    await anna.client.statement('user', anna.person.ref, added.envelope);
    const [borrowed, stranger] = [await open(), await open()];
    for (const welcome of [ben.welcome, await borrowed.auth(anna.person, added.device)]) {
      t.same({ ...welcome, re: 0 }, { type: 'ok', re: 0 });
    }
    const requests: AdminRequest[] = [
      OVERVIEW,
      { op: 'accounts', prefix: '' },
      { op: 'suspend', account: ben.id },
      { op: 'resume', account: ben.id },
      { op: 'settings', pools: 1 },
      { op: 'delete', account: ben.id },
      { op: 'operator', contact: '', notice: '' },
      { op: 'promote', account: ben.id },
      { op: 'invite' },
    ];
    for (const request of requests) {
      t.match(await ask(ben.client, request), NOT_ADMIN, 'a second link made no administrator');
      t.match(await ask(borrowed, request), NOT_ADMIN);
      t.match(await ask(stranger, request), { code: 'AUTH_REQUIRED' });
    }
  });

  await t.test(
    '[ADM-3] the operator makes and unmakes administrators, but for the last',
    async (t) => {
      t.match(await accounts('demote', anna.id), { code: 1, errors: /promote another account/ });
      t.match(await accounts('promote', '0'.repeat(16)), { code: 1, errors: /no account has/ });
      t.match(await accounts('promote', ben.id), { code: 0 });
      t.match((await accounts()).out, new RegExp(`^${ben.id} .* administrator$`, 'm'));
      t.match(await ask(ben.client, OVERVIEW), { type: 'overview' });
      t.match(await ask(ben.client, { op: 'suspend', account: anna.id }), {
        code: 'CHAIN_AUTHORITY',
      });
      t.match(await accounts('demote', ben.id), { code: 0 });
      t.match(await ask(ben.client, OVERVIEW), NOT_ADMIN, 'also on a socket that is open');
    },
  );

  await t.test('the audit log names the administrator who changed something', async (t) => {
    t.match(await ask(anna.client, { op: 'suspend', account: ben.id }), OK);
    t.match(await ben.client.closed, { reason: 'AUTH_SUSPENDED' });
    t.match(await ask(anna.client, { op: 'resume', account: ben.id }), OK);
    t.match(await ask(anna.client, { op: 'suspend', account: '' }), { code: 'CHAIN_UNKNOWN' });
    t.match(await ask(anna.client, { op: 'settings', devices: 0 }), { code: 'CHAIN_MALFORMED' });
    t.match(await ask(anna.client, { op: 'settings', pools: 5 }), OK);
    t.match(await ask(anna.client, OVERVIEW), {
      overview: { settings: { devices: 32, pools: 5 } },
    });
    const acts = readAuditLog(cluster.dataDir('1')).filter(
      ({ by }) => by === `administrator ${anna.id}`,
    );
    t.match(acts, [
      { act: 'suspend', account: ben.id, result: 'done' },
      { act: 'resume' },
      { result: 'CHAIN_UNKNOWN' },
      { result: 'CHAIN_MALFORMED' },
      { pools: '5', result: 'done' },
    ]);
  });

  await t.test('accounts come in pages, and are found by the beginning of their id', async (t) => {
    const ids = [anna.id, ben.id];
    while (ids.length < 23) ids.push((await arrive()).id);
    ids.sort();
    const page = async (prefix: string, from?: string) => {
      const answer = await ask(anna.client, { op: 'accounts', prefix, ...(from && { from }) });
      return (
        answer.type === 'accounts' && [answer.page.accounts.map(({ id }) => id), answer.page.next]
      );
    };
    t.same(await page(''), [ids.slice(0, 20), ids[20]]);
    t.same(await page('', ids[20]), [ids.slice(20), undefined]);
    for (const prefix of [ben.id, ben.id.slice(0, 1), ben.id.slice(0, 7), 'nobody']) {
      t.same(await page(prefix), [ids.filter((id) => id.startsWith(prefix)), undefined]);
    }
    const deleted = ids.filter((id) => id !== anna.id).slice(0, 2);
    await accounts('delete', ...deleted, '--yes');
    const left = ids.filter((id) => !deleted.includes(id));
    t.same(await page(''), [left.slice(0, 20), left[20]], 'deleted ones leave no gaps');
  });
});

t.test('[ADM-1] an administrator invites a person, and appoints them', async (t) => {
  const { open, anna } = await start(t, 1);
  const answer = await ask(anna.client, { op: 'invite' });
  const link = answer.type === 'accountInvite' ? answer.link : '';
  const token = new Uint8Array(Buffer.from(link.split('#admin=')[1] ?? '', 'base64url'));
  const [person, client] = [createTestPerson(HERE), await open()];
  await client.register(person, { token });
  await client.auth(person);
  t.match(await ask(client, OVERVIEW), NOT_ADMIN, 'the link makes an ordinary account');
  t.match(await ask(anna.client, { op: 'promote', account: accountId(person.ref) }), OK);
  t.match(await ask(client, OVERVIEW), { type: 'overview' });
});

t.test('[ADM-2] every node is shown, also without a majority', async (t) => {
  const { cluster, open, anna, accounts } = await start(
    t,
    3,
    { ROCKPOOL_BACKUP_DIR: t.testdir() },
    1,
  );
  t.match(await accounts('promote', anna.id), { code: 1, errors: /rockpool upgrade lists/ });
  t.match(await ask(anna.client, { op: 'settings', pools: 5 }), { code: 'CHAIN_LEVEL' });
  for (const node of ['3', '3']) await (await open(node)).auth(anna.person);
  const { nodes } = await overviewWhen(anna.client, ({ nodes, groups }) => {
    const led = nodes.reduce((sum, { leads }) => sum + leads, 0);
    return led === groups && nodes.every(({ state, lag }) => state === 'ready' && lag === 0);
  });
  t.match(
    nodes,
    [1, 0, 2].map((sockets) => ({ figures: { sockets, version: /^\d/, backupMs: Number } })),
  );
  await t.test('nodes that are silent or have errors', (t) => otherNodes(t, cluster));
  await t.test('services that fail or cannot be checked', (t) => services(t, cluster));
  await t.test('more nodes than a frame holds', (t) => manyNodes(t, cluster));

  await Promise.all([cluster.stopNode('2'), cluster.stopNode('3')]);
  const alone = await overviewWhen(anna.client, ({ nodes }) =>
    nodes.slice(1).every(({ state }) => state === 'away'),
  );
  t.match(alone.findings[0], { tone: 'bad', words: /^nodes 2 and 3 are away/, remedy: /^Start/ });
});

async function otherNodes(t: Test, cluster: TestCluster): Promise<void> {
  const { status, ...rest } = await askFacts(cluster.dataDir('1'));
  const peers = status.cluster.peers.map((peer) => ({
    ...peer,
    connected: true,
  }));
  const backup = { directory: '', failure: '€\n'.repeat(900) };
  const facts = {
    ...rest,
    status: { ...status, ready: true, backup, cluster: { ...status.cluster, peers } },
  };
  const own = reportOf(facts, 0);
  const message = { v: 1, type: 'report', id: new Uint8Array(16), ...own } as const;
  t.ok(decodeNodeMessage(encodeNodeMessage(message)).ok, 'any error fits into a report');

  const third = peers.find(({ node }) => node.name === '3')!.node.id;
  const asked: string[] = [];
  const nodes = { send: (node: string) => asked.push(node) > 0 };
  const reports = new NodeReports(nodes, async () => own, console);
  const rounds = [reports.collect(peers), reports.collect(peers)];
  reports.receive(third, message);
  t.same(
    asked,
    peers.map(({ node }) => node.id),
    'each once',
  );
  t.match(
    overviewOf(facts, await rounds[1]!, 0),
    {
      nodes: [{ state: 'ready' }, { state: 'silent' }, { state: 'silent' }],
      findings: [{ words: 'node 2 does not answer' }, { words: 'node 3 does not answer' }],
    },
    'the answer to another question does not count',
  );

  const otherRelay = { ...own, findings: [], figures: { ...own.figures, relayDigest: 'other' } };
  const differing = overviewOf(facts, new Map([[third, otherRelay]]), 0).findings;
  t.match(differing.map(({ words }) => words).join(), /secret differs .* and node 3,/);

  const machinesOf = (of: typeof facts) =>
    overviewOf(of, new Map(), 0).nodes.map(({ machine }) => machine);
  const apart = peers.map((peer) => ({
    ...peer,
    node: { ...peer.node, peerAddress: `192.0.2.${peer.node.name}:7401` },
  }));
  t.same(machinesOf(facts), [undefined, undefined, undefined]);
  t.same(
    machinesOf({
      ...facts,
      status: { ...facts.status, cluster: { ...status.cluster, peers: apart } },
    }),
    ['localhost', '192.0.2.2', '192.0.2.3'],
  );

  const told = (more: Partial<typeof own>) =>
    JSON.stringify(overviewOf(facts, new Map([[third, { ...own, ...more }]]), 0).findings);
  t.match(told({}), 'at node 1, there is no backup');
  t.match(told({ away: 1 }), 'node 3 does not reach all nodes');
  t.match(told({ ready: 0 }), 'node 3 is not ready');
  t.match(told({ committed: 1e6, applied: 1e6 }), 'node 1 is far behind');
}

async function services(t: Test, cluster: TestCluster): Promise<void> {
  const real = await askFacts(cluster.dataDir('1'));
  const seen = (state: 'up' | 'down' | 'unknown', more = {}, nowMs = 0) => {
    const services = [{ kind: 'relay', url: 'turn:a.example:1', state }] as const;
    const backup = { directory: '', newestMs: 0, ...more };
    const facts = { ...real, status: { ...real.status, ready: true, services, backup } };
    const reports = facts.status.cluster.peers.map(
      ({ node }) => [node.id, reportOf(facts, nowMs)] as const,
    );
    const { findings, unsure } = overviewOf(facts, new Map(reports), nowMs);
    return [
      unsure,
      ...findings.filter(({ words }) => /turn:|backup/.test(words)).map(({ tone }) => tone),
    ];
  };
  t.same(seen('up'), [undefined]);
  t.same(seen('down'), [undefined, 'bad'], 'once for the three nodes of a machine');
  t.same(seen('unknown'), [1, 'fair']);
  t.same(seen('up', { behindSinceMs: 0 }), [1, 'fair']);
  t.same(seen('up', { behindSinceMs: 0 }, 3 * 3_600_000), [undefined, 'bad']);
}

async function manyNodes(t: Test, cluster: TestCluster): Promise<void> {
  const { status, ...rest } = await askFacts(cluster.dataDir('1'));
  const { self } = status.cluster;
  const peers = Array.from({ length: 63 }, (_, at) => ({
    node: { ...self, id: `${at}`.padStart(32, '0'), name: `a-long-name-${at}` },
    connected: at >= 60,
    isBehind: false,
  }));
  const nodes = nodeStates({
    identity: { nodeId: self.id, name: self.name },
    nodes: { peers: () => peers },
  } as never);
  t.equal(nodes.filter(({ up }) => up).length, 4);
  t.ok(decodeServerFrame(encodeCbor({ type: 'nodes', nodes })).ok);
  const facts = { ...rest, status: { ...status, cluster: { ...status.cluster, peers } } };
  const overview = {
    ...overviewOf(facts, new Map(), 0),
    level: 2,
    settings: { register: 'admin', devices: 1, pools: 1 },
  };
  t.ok(decodeServerFrame(encodeCbor({ type: 'overview', re: 1, overview })).ok);
}

t.test('three nodes with a webhook', async (t) => {
  const posted: string[] = [];
  const webhook = createServer(async (request, response) => {
    posted.push(await text(request));
    response.end();
  }).listen(0, '127.0.0.1');
  t.teardown(() => void webhook.close());
  await once(webhook, 'listening');
  const ROCKPOOL_ALERT_WEBHOOK = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}`;
  const { cluster, arrive, accounts, anna } = await start(t, 3, { ROCKPOOL_ALERT_WEBHOOK });
  const ben = await arrive();
  const open = (node: string) => cluster.client(node);

  await t.test(
    '[ADM-5] failed connections are shown from two accounts on, whichever nodes they tell',
    async (t) => {
      const report = async ({ person }: typeof ben, node: string) => {
        const client = await open(node);
        await client.auth(person);
        return client.request({ type: 'unconnected', relay: 'none' });
      };
      for (const node of ['1', ...Array(12).fill('2')]) t.match(await report(ben, node), OK);
      t.match(await report(ben, '2'), { code: 'LIMIT_RATE' });
      const complete = () =>
        overviewWhen(anna.client, ({ nodes }) => nodes.every(({ figures }) => figures));
      t.equal((await complete()).unconnected, undefined);
      await report(anna, '3');
      t.match(
        (await complete()).findings.filter(({ words }) => /failed to connect/.test(words)),
        [{ tone: 'fair', words: /^2 people .* there is no relay$/, remedy: /ROCKPOOL_RELAY=yes/ }],
      );
      const metrics = await fetch(
        `http://127.0.0.1:${cluster.running.get('2')?.metricsPort}/metrics`,
      );
      t.match(await metrics.text(), 'rockpool_failed_connections_total{relay="none"} 12');
    },
  );

  await t.test('the operator sends a test alert', async (t) => {
    t.match(await run('test-alert', '--data', cluster.dataDir('2')), { code: 0 });
    t.match(posted.join(), 'This is a test from node 2.');
  });

  await t.test('the privacy notice is served as text, until it is withdrawn', async (t) => {
    const page = () => fetch(`http://127.0.0.1:${cluster.running.get('2')?.httpPort}/privacy.html`);
    t.match(
      await ask(anna.client, { op: 'operator', contact: 'Anna', notice: '<b>We\n& you' }),
      OK,
    );
    await until(async () => (await page()).ok);
    t.match(await (await page()).text(), '&lt;b>We\n&amp; you');
    t.match((await open('2')).hello, { contact: 'Anna', noticeAt: ORIGIN });
    t.match(await ask(anna.client, { op: 'operator', contact: '', notice: '' }), OK);
    await until(async () => (await page()).status === 404);
  });

  await t.test(
    '[ADM-4] any account but that of an administrator can be deleted, for good',
    async (t) => {
      t.match(await ask(anna.client, { op: 'delete', account: anna.id }), {
        code: 'CHAIN_AUTHORITY',
      });
      t.match(await accounts('delete', anna.id, '--yes'), { code: 1, errors: /demote first/ });
      t.match(await accounts('delete', ben.id), { code: 2, errors: /add --yes/ });
      t.match(await ask(anna.client, { op: 'delete', account: ben.id }), OK);
      await ben.client.closed;
      t.match(readAuditLog(cluster.dataDir('1')).at(-1), {
        act: 'delete',
        account: ben.id,
        result: 'done',
      });
      for (const change of ['resume', 'promote'])
        t.match(await accounts(change, ben.id), { code: 1 });
      t.notMatch((await accounts()).out, ben.id);
      t.match(await (await open('1')).auth(ben.person), { code: 'AUTH_DELETED' });
    },
  );
});

t.test(
  '[ADM-5] a failed connection counts until its cause is gone, or its time is over',
  async (t) => {
    const node = { nowMs: 0, hasRelay: false };
    const failures = new FailedConnections({
      nowMs: () => node.nowMs,
      hasRelay: () => node.hasRelay,
      counted: () => {},
    });
    const { ref } = createTestPerson(HERE);
    failures.track(ref, 'none');
    node.hasRelay = true;
    t.same(failures.list(), []);
    failures.track(ref, 'closed');
    t.same(failures.list(), [[accountId(ref), 'closed']]);
    node.nowMs = FAILURE_KEPT_MS;
    t.same(failures.list(), []);
  },
);
