import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { encodeCbor } from '@rockpool/protocol';
import { startStunServer } from '@rockpool/stun';
import { generate } from 'selfsigned';
import t, { type Test } from 'tap';
import { checkJoin, secondClusterProblem } from '../src/before-start.ts';
import { publicFindings, type Surroundings } from '../src/cli/doctor-public.ts';
import type { NodeFacts } from '../src/control/control-messages.ts';
import { findingsText } from '../src/findings/finding.ts';
import { nodeFindings } from '../src/findings/node-findings.ts';
import { run } from './kit/run-command.ts';
import { TestCluster } from './kit/test-cluster.ts';

const HOST = 'pool.example.org';
const MACHINES = ['127.0.0.2', '127.0.0.4'];
const [ONE, OTHER] = ['1'.repeat(32), '2'.repeat(32)];
const DAY_MS = 24 * 3600 * 1000;

/** Nobody listens on 127.0.0.3. */
function surroundings(ca?: string, addresses = ['127.0.0.2', '127.0.0.3']): Surroundings {
  return { isIsolated: false, addressesOf: async () => addresses, ...(ca && { ca }) };
}

type Served = {
  cluster?: string;
  origins?: string[];
  mailbox?: { name: string; usedPercent: number } | 'down';
};

/** A reverse proxy at both MACHINES whose certificate is in the middle of its life, or has `remainingDays` of 90 days. */
async function reverseProxy(
  t: Test,
  remainingDays = 45,
  aheadMs = 0,
  served: (address: string) => Served = () => ({}),
) {
  const notAfterDate = new Date(Date.now() + remainingDays * DAY_MS + DAY_MS / 2);
  const { private: key, cert } = await generate([{ name: 'commonName', value: HOST }], {
    notBeforeDate: new Date(notAfterDate.getTime() - 90 * DAY_MS),
    notAfterDate,
    extensions: [
      { name: 'basicConstraints', cA: true },
      { name: 'subjectAltName', altNames: [{ type: 2, value: HOST }] },
    ],
  });
  const answer: RequestListener = ({ socket, url }, response) => {
    const { cluster = '', origins, mailbox } = served(socket.localAddress!);
    if (url === '/mailbox') {
      if (typeof mailbox !== 'object') return response.writeHead(mailbox ? 502 : 204).end();
      const info = encodeCbor({ v: 1, fileBytesMax: 1e9, usedPercent: mailbox.usedPercent });
      return response.writeHead(200, { 'rockpool-mailbox': mailbox.name }).end(info);
    }
    const date = new Date(Date.now() + aheadMs).toUTCString();
    return response
      .writeHead(200, { date, 'rockpool-cluster': cluster })
      .end(JSON.stringify({ origins }));
  };
  const server = createServer({ key, cert }, answer);
  const second = createServer({ key, cert }, answer);
  await once(server.listen(0, '127.0.0.2'), 'listening');
  const { port } = server.address() as AddressInfo;
  await once(second.listen(port, '127.0.0.4'), 'listening');
  t.teardown(() => void [server.close(), second.close()]);
  return { cert, origin: `https://${HOST}:${port}` };
}

t.test('every address of the public name needs a certificate and STUN', async (t) => {
  const { cert, origin } = await reverseProxy(t);
  const stun = await startStunServer({ port: 0, addresses: ['127.0.0.2'] });
  t.teardown(() => stun.close());
  const service = { origin, stunUrls: [`stun:${HOST}:${stun.port}`] };
  t.match(await publicFindings(service, surroundings(cert)), [
    { check: 'address', tone: 'good', words: /127\.0\.0\.2 and 127\.0\.0\.3/ },
    { check: 'certificate', tone: 'good', words: /127\.0\.0\.2 .* 45 more days/ },
    { check: 'certificate', tone: 'bad', words: /no HTTPS at 127\.0\.0\.3/, remedy: String },
    { check: 'stun', tone: 'good', words: /127\.0\.0\.2/ },
    { check: 'stun', tone: 'bad', remedy: new RegExp(`UDP through to port ${stun.port}`) },
  ]);
});

t.test('a certificate that ends soon, or that browsers refuse, is a problem', async (t) => {
  const ending = await reverseProxy(t, 10);
  const findingOf = async (origin: string, ca?: string) => {
    return (await publicFindings({ origin, stunUrls: [] }, surroundings(ca, ['127.0.0.2'])))[1];
  };
  t.match(await findingOf(ending.origin, ending.cert), { tone: 'bad', words: /10 more days/ });
  t.match(await findingOf(ending.origin), { tone: 'bad', words: /browsers refuse .*SELF_SIGNED/ });
});

t.test('a machine whose clock is ahead or behind is a problem', async (t) => {
  for (const aheadMs of [DAY_MS, -DAY_MS]) {
    const { origin, cert } = await reverseProxy(t, 45, aheadMs);
    const found = await publicFindings({ origin, stunUrls: [] }, surroundings(cert, ['127.0.0.2']));
    t.match(found[2], { check: 'clock', tone: 'bad', words: /by 24 h$/, remedy: /NTP/ });
  }
});

t.test('machines with different clusters or names are a problem', async (t) => {
  const problemsWith = async (second: Served) => {
    const served = (address: string) => ({ cluster: ONE, ...(address === MACHINES[1] && second) });
    const { origin, cert } = await reverseProxy(t, 45, 0, served);
    const addressesOf = async (host: string) => (host === HOST ? MACHINES : []);
    const found = await publicFindings(
      { origin, stunUrls: [] },
      { ...surroundings(cert), addressesOf },
    );
    return found.filter(({ tone }) => tone === 'bad');
  };
  t.same(await problemsWith({}), []);
  t.same(await problemsWith({ cluster: '' }), [], 'no node answers there');
  t.match(await problemsWith({ cluster: OTHER }), [
    { check: 'cluster', words: `127.0.0.2 has cluster ${ONE}; 127.0.0.4 has cluster ${OTHER}` },
  ]);
  t.match(await problemsWith({ origins: ['https://old.example'] }), [
    { check: 'passkeys', words: /different names/, remedy: /ROCKPOOL_FORMER_HOSTS/ },
    { check: 'address', words: 'also served as https://old.example: old.example has no address' },
  ]);
});

t.test('the mailbox is on, missing, down, nearly full, or not the same everywhere', async (t) => {
  let both: Served['mailbox'][] = [];
  const served = (address: string) => {
    const mailbox = both[MACHINES.indexOf(address)];
    return mailbox === undefined ? {} : { mailbox };
  };
  const { origin, cert } = await reverseProxy(t, 45, 0, served);
  const said = async (...mailboxes: Served['mailbox'][]) => {
    both = mailboxes;
    const found = await publicFindings({ origin, stunUrls: [] }, surroundings(cert, MACHINES));
    return found
      .flatMap(({ check, tone, words }) => (check === 'mailbox' ? `${tone} ${words}` : []))
      .join();
  };
  const [on, full] = [5, 90].map((usedPercent) => ({ name: 'a', usedPercent }));
  t.equal(
    await said(on, on),
    'good the mailbox is on and 5 % full, and takes files of up to 1000 MB',
  );
  t.match(await said(), /^good there is no mailbox/);
  t.match(await said(on, 'down'), /^bad the mailbox runs, but is not reached through 127[.\d]+$/);
  t.equal(await said('down', 'down'), 'bad the mailbox is down');
  t.match(await said(full, full), /^bad the mailbox is nearly full \(90 %\)/);
  t.match(await said(on), /^bad .* the same mailbox/);
  t.match(await said(on, { name: 'b', usedPercent: 5 }), /^bad .* the same mailbox/);
});

t.test('a first cluster is made only under a name that leads to no other machine', async (t) => {
  const served = (address: string) => (address === MACHINES[1] ? { cluster: ONE } : {});
  const { origin } = await reverseProxy(t, 45, 0, served);
  const problemAt = (...addresses: string[]) => secondClusterProblem(origin, async () => addresses);
  t.equal(await problemAt('127.0.0.2'), undefined, 'a front door without a node');
  t.equal(await problemAt('127.0.0.3'), undefined);
  t.match(await problemAt('127.0.0.4'), new RegExp(`cluster ${ONE} answers.*further machine`));
  t.match(await problemAt('127.0.0.2', '127.0.0.3'), /several machines.*CLI_INIT_NOT_FIRST/);
  t.match(await problemAt(), /cannot be looked up/);
});

t.test(
  'a machine joins only the cluster under its name, and only with all its names',
  async (t) => {
    const former = 'https://old.example';
    const { origin } = await reverseProxy(t, 45, 0, () => ({ cluster: ONE, origins: [former] }));
    const checkWith = (ROCKPOOL_FORMER_HOSTS: string, address = '127.0.0.4') =>
      checkJoin({ ROCKPOOL_PUBLIC_ORIGIN: origin, ROCKPOOL_FORMER_HOSTS }, async () => [address]);
    t.match(
      (await checkWith('')).problem,
      /also serves https:..old.example.*ROCKPOOL_FORMER_HOSTS/,
    );
    const { origin: same } = await reverseProxy(t, 45, 0, () => ({ cluster: ONE }));
    const check = await checkJoin({ ROCKPOOL_PUBLIC_ORIGIN: same }, async () => MACHINES);
    t.same([check.problem, check.clusterProblem(ONE)], [undefined, undefined]);
    t.match(check.clusterProblem(OTHER), /leads to another one/);
    const unanswered = await checkWith('', '127.0.0.3');
    t.same([unanswered.problem, unanswered.clusterProblem(OTHER)], [undefined, undefined]);
  },
);

t.test('without an address or a way out it says what to do', async (t) => {
  const service = { origin: `https://${HOST}`, stunUrls: [] };
  t.match(await publicFindings(service, surroundings('', [])), [
    { tone: 'bad', words: `${HOST} has no address`, remedy: /A or AAAA record/ },
  ]);
  const internal = { ...surroundings('', ['127.0.0.3']), isIsolated: true };
  t.match(await publicFindings(service, internal), [
    {
      tone: 'unknown',
      remedy: new RegExp(`exec stun rockpool doctor --host ${HOST} --stun none$`),
    },
  ]);
});

t.test('a running node is checked, and its report names no account', async (t) => {
  const cluster = await TestCluster.start(1, { ROCKPOOL_BACKUP_DIR: t.testdir() });
  t.teardown(() => cluster.discard());
  const dataDir = cluster.dataDir('1');
  const words = await run('doctor', '--data', dataDir);
  t.match(words.out, /^good +node 1 is ready\n/);
  t.match(words.out, /names no secret, account or pool\.$/);
  const { ok, findings } = JSON.parse((await run('doctor', '--data', dataDir, '--json')).out);
  t.type(ok, 'boolean');
  t.match(findings[1], { check: 'passkeys', tone: 'good', words: /bound to localhost/ });
  t.match(await run('doctor', '--data', t.testdirName), { code: 1, errors: /NODE_UNREACHABLE/ });
  t.match(await run('doctor', '--host', 'https://x/y'), { code: 2, errors: /--host is/ });
  t.match(await run('doctor', '--host', HOST, '--stun', 'turn:x:1'), {
    code: 2,
    errors: /--stun must/,
  });

  t.test('each problem comes with its remedy', async (t) => {
    const { askFacts } = await import('../src/control/control-client.ts');
    const facts = await askFacts(dataDir);
    const { status } = facts;
    const peers = [{ node: { name: '2' }, connected: false }] as never;
    const syncs = { ...status.cluster.syncs, batches: 500, p99Ms: 900 };
    const sick: NodeFacts = {
      ...facts,
      status: {
        ...status,
        cluster: { ...status.cluster, isClockOff: true, peers, syncs },
        backup: { directory: '/backups', newestMs: Date.now() - 3 * DAY_MS },
      },
      passkeyHosts: ['old.example.org'],
      disk: { freeBytes: 3e8, freeBytesMin: 256e6 },
      connectionsMax: 512,
    };
    const found = nodeFindings(sick, Date.now());
    const young = { ...sick.status.cluster, syncs: { ...syncs, batches: 40 } };
    const early = nodeFindings({ ...sick, status: { ...sick.status, cluster: young } }, Date.now());
    t.equal(early.find(({ check }) => check === 'disk')?.tone, 'unknown', 'one slow write of few');
    const refusing = {
      ...facts,
      status: { ...status, cluster: { ...status.cluster, full: ['3'] } },
    };
    t.match(nodeFindings(refusing, Date.now())[0], { tone: 'bad', remedy: /node 3/ });
    const justAboveMinimum = {
      ...facts,
      status: { ...status, cluster: { ...status.cluster, full: ['1'] } },
      disk: { ...facts.disk, freeBytes: facts.disk.freeBytesMin + 1 },
    };
    t.match(
      nodeFindings(justAboveMinimum, Date.now()).find(({ check }) => check === 'space'),
      { tone: 'bad', remedy: /^Free 64 MB more/ },
      'a quarter of the minimum; this node keeps no reserve',
    );
    const checks = ['node', 'clock', 'passkeys', 'files', 'disk', 'space', 'backup'];
    t.match(
      found,
      checks.map((check) => ({ check, tone: 'bad', remedy: /\.$/ })),
    );
    t.match(
      findingsText(found),
      /problem +passkeys are bound to old\.example\.org, .*\n +Set ROCKPOOL_HOST/,
    );
  });
});
