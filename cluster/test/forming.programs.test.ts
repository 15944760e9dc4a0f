// Forming: its decisions, its messages, the channel of the secret, and the data of a node that is killed while it makes them.

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { until } from '@rockpool/system/testing';
import fc from 'fast-check';
import t, { type Test } from 'tap';
import { parseAddress } from '../src/format/address.ts';
import {
  type Answer,
  type EmptyStanding,
  founderObstacle,
  freeName,
  type Survey,
} from '../src/forming/decisions.ts';
import {
  decodeFormAnswer,
  decodeFormRequest,
  encodeFormAnswer,
  encodeFormRequest,
  type FormRequest,
} from '../src/forming/messages.ts';
import { ask } from '../src/forming/secret-channel.ts';
import { withLength } from '../src/joining/join-messages.ts';
import { awaitCluster } from '../src/node/await-cluster.ts';
import { makeDraft, settleDraft } from '../src/node/node-draft.ts';
import { makeNodeKey } from '../src/peer/node-key.ts';
import { FORM_PROTOCOL } from '../src/peer/peer-listener.ts';
import type { NewNode } from '../src/ports.ts';
import { counterMachine } from '../testing/counter-machine.ts';
import { runForming } from '../testing/sim/forming/run-forming.ts';
import { TestNodes } from '../testing/test-nodes.ts';

const SECRET = 'a secret that all nodes of this test share';
const NODE: NewNode = {
  id: '0a'.repeat(16),
  name: '4',
  peerAddress: 'node-4.example:7400',
  fingerprint: '0b'.repeat(32),
  incarnation: '0c'.repeat(16),
};
const bootOf = (at: number) => `0${at}`.repeat(16);

function empty(at: number, more: Partial<EmptyStanding> = {}): EmptyStanding {
  const address = `pod-${at}:7400`;
  return { kind: 'empty', boot: bootOf(at), size: 3, address, isBusy: false, backup: '', ...more };
}

const surveyOf = (...answers: Answer[]): Survey =>
  answers.map((answer, at) => ({ at: `192.0.2.${at}:7400`, answer }));

async function directory(test: Test): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), 'rockpool-forming-'));
  test.teardown(() => rm(path, { recursive: true, force: true }));
  return path;
}

async function member(test: Test, options: { secret?: string } = { secret: SECRET }) {
  const nodes = await TestNodes.init(counterMachine, 1);
  test.teardown(() => nodes.end());
  const cluster = await nodes.start(0, options);
  return { cluster, at: cluster.status().listenAddress };
}

/** An empty node that finds no cluster. */
async function waitingNode(test: Test) {
  const dataDir = await directory(test);
  const probe = createTcpServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const { port } = probe.address() as AddressInfo;
  await new Promise((closed) => probe.close(closed));
  const address = `127.0.0.1:${port}`;
  const stopping = new AbortController();
  const listening = Promise.withResolvers<unknown>();
  const waiting = awaitCluster({
    ...{ dataDir, secret: SECRET, nodes: [address], size: 1, address, backup: '' },
    listen: { host: '127.0.0.1', port },
    signal: stopping.signal,
    report: listening.resolve,
    found: async () => test.fail('it has founded a cluster'),
  });
  test.teardown(() => {
    stopping.abort();
    return waiting;
  });
  await listening.promise;
  const { boot } = (await ask(SECRET, address, { kind: 'status' })) as EmptyStanding;
  return { address, boot, dataDir, waiting };
}

t.test('[FORM-4] only the lowest of exactly the expected, empty nodes founds', async (t) => {
  const all = surveyOf(empty(0, { isBusy: true }), empty(1), empty(2));
  const obstacleAfter = (second: Survey, boot = bootOf(0)) =>
    founderObstacle([all, second], { size: 3, boot });
  const [own, one] = [empty(0, { isBusy: true }), empty(1)];
  t.equal(obstacleAfter(all), undefined);
  t.equal(obstacleAfter(surveyOf(one, own, empty(2), one)), undefined, 'a node counts once');
  const silent: Answer = { kind: 'failure', code: 'JOIN_UNREACHABLE', message: 'No answer.' };
  for (const [second, reason] of [
    [surveyOf(own, one), /3 nodes are expected, and 2 found/],
    [surveyOf(own, one, empty(2), empty(3)), /and 4 found/],
    [surveyOf(own, one, empty(2), silent), /No answer/],
    [surveyOf(own, one, empty(2, { size: 5 })), /expects 5/],
    [surveyOf(own, one, empty(2, { isBusy: true })), /is joining/],
    [surveyOf(own, one, empty(2, { address: one.address })), /Two nodes/],
    [surveyOf(own, one, empty(2, { boot: bootOf(7) })), /restarted/],
  ] as const) {
    t.match(obstacleAfter(second), reason);
  }
  const idle = surveyOf(empty(0), one, empty(2));
  t.match(founderObstacle([idle, idle], { size: 3, boot: bootOf(1) }), /lowest address/);
});

t.test('nodes that have all moved find each other at the named addresses', async (t) => {
  const nodes = await TestNodes.init(counterMachine, 3);
  t.teardown(() => nodes.end());
  // The ports are known only once the nodes listen.
  const namedNodes = ['127.0.0.1:1'];
  for (const at of [0, 1, 2]) {
    const cluster = await nodes.start(at, {
      secret: SECRET,
      namedNodes,
      addressOf: () => undefined,
    });
    namedNodes.push(cluster.status().listenAddress);
  }
  const peers = () => [...nodes.running.values()].flatMap((each) => each.nodes.peers());
  await until(() => peers().every(({ connected }) => connected));
  t.equal(peers().length, 6);
});

t.test('a new node is named after its host, or gets a free number', async (t) => {
  for (const [address, name] of [
    ['rockpool-2.peers.default.svc:7400', 'rockpool-2'],
    ['a-very-long-release-rockpool-12:7400', 'ease-rockpool-12'],
    ['node-3.peers:7400', '3'],
    ['node-4.elsewhere:7400', '1'],
    ['198.51.100.7:7401', '1'],
    ['[2001:db8::1]:7401', '1'],
  ] as const) {
    t.equal(freeName(address, [NODE]), name);
  }
});

t.test('[FORM-2] messages come back as they were sent, and no bytes throw', async (t) => {
  const requests: FormRequest[] = [
    { kind: 'status' },
    { kind: 'found', order: '{"file":"/backups/ä"}' },
    { kind: 'join', node: NODE, boot: bootOf(2) },
    { kind: 'join', node: NODE, boot: bootOf(2), former: bootOf(1) },
  ];
  for (const request of requests) t.same(decodeFormRequest(encodeFormRequest(request)), request);
  const failure: Answer = { kind: 'failure', code: 'FORM_NOT_YET', message: 'Später.' };
  for (const answer of [empty(1, { isBusy: true, backup: '/backups/a' }), failure]) {
    const bytes = encodeFormAnswer(answer);
    t.same(decodeFormAnswer(bytes), answer);
    t.equal(decodeFormAnswer(bytes.subarray(0, -1)), undefined);
  }
  const anyBytes = fc.tuple(fc.nat(4), fc.uint8Array({ maxLength: 200 }));
  const decodeBoth = ([kind, rest]: [number, Uint8Array]) => {
    decodeFormAnswer(Uint8Array.of(kind, ...rest));
    decodeFormRequest(Uint8Array.of(kind, ...rest));
  };
  t.doesNotThrow(() => fc.assert(fc.property(anyBytes, decodeBoth), { seed: 1, numRuns: 2000 }));
});

t.test('[FORM-1] a member answers only those who have its secret', async (t) => {
  const { cluster, at } = await member(t);
  const request = { kind: 'join', node: NODE, boot: bootOf(1) } as const;
  t.match(await ask(`${SECRET}.`, at, request), { code: 'FORM_SECRET_REFUSED' });
  t.equal(cluster.members.view().nodes.length, 1);
  t.same(await ask(SECRET, at, { kind: 'status' }), {
    kind: 'member',
    view: cluster.members.view(),
    voters: 1,
  });
  const without = await member(t, {});
  t.match(await ask('', without.at, request), { code: 'FORM_SECRET_REFUSED' });
});

t.test('[FORM-1] whoever stands between two nodes learns no request', async (t) => {
  const { at } = await member(t);
  const { key, certificate } = await makeNodeKey('between');
  const tls = { ALPNProtocols: [FORM_PROTOCOL], rejectUnauthorized: false };
  const passOn = (socket: TLSSocket) =>
    socket.pipe(connect({ ...parseAddress(at), ...tls }).on('error', () => {})).pipe(socket);
  const sendBack = (socket: TLSSocket) => socket.pipe(socket);
  const guess = (socket: TLSSocket) => socket.write(withLength(new Uint8Array(32)));
  for (const behave of [passOn, sendBack, guess]) {
    let heard = 0;
    const server = createServer({ key, cert: certificate, ...tls }, (socket) => {
      socket.on('error', () => {}).on('data', (bytes) => (heard += bytes.length));
      behave(socket);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const answer = await ask(SECRET, `127.0.0.1:${port}`, { kind: 'found', order: 'a key' });
    await new Promise((closed) => server.close(closed));
    t.match(answer, { code: 'FORM_SECRET_REFUSED' }, behave.name);
    t.ok(heard <= 4 + 32, 'only the proof');
  }
});

t.test('[FORM-3] only the empty node that answers at an address takes its place', async (t) => {
  const { cluster, at } = await member(t);
  const { address, boot } = await waitingNode(t);
  const listed = () => cluster.members.view().nodes.map(({ name, id }) => `${name} ${id}`);
  const nodeOf = (digit: number, name = '4') => {
    const [id, fingerprint] = [`${digit}a`.repeat(16), `${digit}b`.repeat(32)];
    return { ...NODE, id, fingerprint, name, peerAddress: address };
  };
  const join = (node: NewNode, more = {}) => ask(SECRET, at, { kind: 'join', node, boot, ...more });
  await until(() => cluster.ready());
  t.match(await join(nodeOf(1)), { kind: 'member' });
  const former = nodeOf(1).id;
  t.match(await join(nodeOf(2)), { code: 'MEMBER_ADDRESS_TAKEN' });
  t.match(await join(nodeOf(2), { former, boot: bootOf(9) }), { code: 'FORM_WRONG_ADDRESS' });
  const unreachable = { ...nodeOf(2), peerAddress: '127.0.0.1:1' };
  t.match(await join(unreachable), { code: 'FORM_WRONG_ADDRESS' });
  t.same(
    listed().filter((it) => it.startsWith('4')),
    [`4 ${former}`],
  );
  t.match(await join(nodeOf(2), { former }), { kind: 'member' });
  t.same(
    listed().filter((it) => it.startsWith('4')),
    [`4 ${nodeOf(2).id}`],
  );
  t.match(await join(nodeOf(3, '5'), { former: nodeOf(2).id }), { kind: 'member' });
  await until(() => listed().length <= 2);
  t.ok(listed().includes(`5 ${nodeOf(3).id}`), 'under another name, it replaces the former node');
});

t.test('a disk that is mounted under a waiting node is not taken for empty', async (t) => {
  const { address, dataDir, waiting } = await waitingNode(t);
  await writeFile(join(dataDir, 'node.key'), 'the real key');
  t.match(await ask(SECRET, address, { kind: 'found', order: '' }), {
    code: 'NODE_ALREADY_INITIALISED',
  });
  await writeFile(join(dataDir, 'node.json'), '');
  t.equal(await waiting, true);
  t.equal(await readFile(join(dataDir, 'node.key'), 'utf8'), 'the real key');
});

t.test('a kill while the data is made leaves all of it or none', async (t) => {
  const dataDir = await directory(t);
  const make = (...names: string[]) =>
    makeDraft(dataDir, (draft) =>
      Promise.all(names.map((name) => writeFile(join(draft, name), ''))),
    );
  await mkdir(join(dataDir, 'new-node.part'));
  await writeFile(join(dataDir, 'new-node.part', 'node.json'), '');
  await settleDraft(dataDir);
  t.same(await readdir(dataDir), [], 'killed before it was complete');
  await t.rejects(makeDraft(dataDir, () => Promise.reject(new Error('refused'))));
  await make('node.key', 'node.json');
  await writeFile(join(dataDir, 'store'), '');
  await settleDraft(dataDir);
  t.same(await readdir(dataDir), ['node.json', 'node.key', 'store'], 'killed while it moved');
});

t.test('a store that has lost its node.json is neither taken for empty nor deleted', async (t) => {
  const dataDir = await directory(t);
  await mkdir(join(dataDir, 'store'));
  const waiting = awaitCluster({
    ...{ dataDir, secret: SECRET, nodes: [], size: 1, address: '', backup: '' },
    listen: { host: '127.0.0.1', port: 0 },
    signal: AbortSignal.abort(),
    report: () => {},
    found: async () => {},
  });
  await t.rejects(waiting, { code: 'NODE_ALREADY_INITIALISED' });
  t.ok(existsSync(join(dataDir, 'store')));
});

t.test('simulated starts, partitions and lost disks make no second cluster', async (t) => {
  const ends = new Set<string | undefined>();
  for (let seed = 1; seed <= 40; seed += 1) {
    const { left, violation } = await runForming(seed);
    t.equal(violation, undefined, `seed ${seed}`);
    ends.add(left);
  }
  t.same([...ends].sort(), ['majority', 'minority', 'nothing']);
});
