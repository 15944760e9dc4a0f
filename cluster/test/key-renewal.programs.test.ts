import { once } from 'node:events';
import { mkdir, rmdir, stat, writeFile } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connect, createServer } from 'node:tls';
import t, { type Test } from 'tap';
import { parseAddress } from '../src/format/address.ts';
import { admitByToken } from '../src/joining/join-by-token.ts';
import type { ClusterNode } from '../src/node/cluster-node.ts';
import { KeyRenewal } from '../src/node/key-renewal.ts';
import { readNodeFiles, replaceNodeKey } from '../src/node/node-files.ts';
import {
  certificateFingerprint,
  fingerprintsOf,
  makeNodeKey,
  type NodeKey,
  provenFingerprints,
} from '../src/peer/node-key.ts';
import { META } from '../src/ports.ts';
import { counterMachine } from '../testing/counter-machine.ts';
import { TestNodes } from '../testing/test-nodes.ts';

const PATIENT = { timeoutMs: 60_000 };

async function setUp(t: Test) {
  const nodes = await TestNodes.init(counterMachine, 3, 1, 2);
  t.teardown(() => nodes.end());
  const start = (at: number) => nodes.start(at, { ruleVersion: 2 });
  const keyOf = async (at: number) => (await readNodeFiles(nodes.dataDirs[at]!)).key;
  return { nodes, start, keyOf };
}

function untilListed(node: ClusterNode, key: NodeKey): Promise<void> {
  return new Promise((resolve) => {
    const check = () => {
      const listed = node.members.view().nodes.map(({ fingerprint }) => fingerprint);
      if (listed.includes(certificateFingerprint(key))) resolve();
    };
    node.nodes.onMembersChange(check);
    check();
  });
}

function dial(port: number, { key, certificate }: NodeKey): Promise<unknown> {
  const socket = connect({
    port,
    host: '127.0.0.1',
    key,
    cert: certificate,
    rejectUnauthorized: false,
  });
  return new Promise((resolve) =>
    socket
      .on('error', () => {})
      .on('close', resolve)
      .resume(),
  );
}

t.test(
  'a node that missed renewals connects, and then refuses the old key and what that signs',
  async (t) => {
    const { nodes, start, keyOf } = await setUp(t);
    const old = await keyOf(0);
    const [first, second] = await Promise.all([start(0), start(1)]);
    await first.barrier(META, PATIENT);
    for (const node of [second, first, first]) await node.members.renewKey();
    await nodes.stop(1);
    const third = await start(2);
    await third.submit(7, Uint8Array.of(1), PATIENT);
    await untilListed(third, await keyOf(0));
    t.same(third.status().refusals, {});
    const { port } = parseAddress(third.status().listenAddress)!;
    await dial(port, old);
    await dial(port, await makeNodeKey('other', old));
    t.same(third.status().refusals, { PEER_UNKNOWN_KEY: 2 });
    t.equal((await stat(join(nodes.dataDirs[0]!, 'node.key'))).mode & 0o777, 0o600);
  },
);

t.test('a node that stopped after storing its new key finishes the renewal', async (t) => {
  const { nodes, start, keyOf } = await setUp(t);
  const old = await keyOf(0);
  const key = await makeNodeKey('1', old);
  await replaceNodeKey(nodes.dataDirs[0]!, key);
  await writeFile(join(nodes.dataDirs[0]!, 'node.crt'), old.certificate);
  await writeFile(join(nodes.dataDirs[1]!, 'node.key.next'), 'half a key');
  const [first, second] = await Promise.all([start(0), start(1)]);
  await untilListed(second, key);
  await second.members.renewKey();
  await untilListed(first, await keyOf(1));
  const { token } = first.members.invite({ address: first.status().listenAddress });
  await first.members.renewKey();
  await t.resolves(nodes.join('4', admitByToken(token)), 'an earlier token stays valid');
  t.equal(
    fingerprintsOf(await keyOf(0)).length,
    3,
    'a key that was read from the file signs the next',
  );
});

t.test('a renewal that fails says why, and repeating it makes no further key', async (t) => {
  const { nodes, keyOf } = await setUp(t);
  const [key, dataDir] = [await keyOf(0), nodes.dataDirs[0]!];
  const meta = { clusterVersion: 2, node: () => ({ ...nodes.made.nodes[0]!, incarnation: '' }) };
  let loops = 0;
  const repeatUntil = () =>
    new Promise<void>(() => {
      loops += 1;
    });
  const reports = { newKey: async () => false, repeatUntil };
  const renewal = new KeyRenewal({ self: '1', key, dataDir, meta, reports });
  await mkdir(join(dataDir, 'node.key.next'));
  await t.rejects(renewal.renew(), { code: 'KEY_NOT_STORED' });
  t.equal(renewal.key, key);
  await rmdir(join(dataDir, 'node.key.next'));
  await t.rejects(renewal.renew(), { code: 'KEY_NOT_LISTED' });
  await t.rejects(renewal.renew(), { code: 'KEY_NOT_LISTED' });
  t.equal(fingerprintsOf(await keyOf(0)).length, 2);
  t.equal(loops, 1, 'it goes on by itself');
});

t.test(
  'a known key counts for the 15 that follow it, and only if each has signed the next',
  async (t) => {
    const known = await makeNodeKey('1');
    const isKnown = (fingerprint: string) => fingerprint === certificateFingerprint(known);
    const server = createServer({
      key: known.key,
      cert: known.certificate,
      requestCert: true,
      rejectUnauthorized: false,
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => server.close());
    const isAccepted = async (key: NodeKey) => {
      void dial((server.address() as AddressInfo).port, key);
      const [socket] = await once(server, 'secureConnection');
      const proven = provenFingerprints(socket, isKnown);
      socket.end();
      return proven.some(isKnown);
    };
    let key = known;
    for (let count = 0; count < 15; count += 1) key = await makeNodeKey('1', key);
    t.ok(await isAccepted(key));
    t.notOk(await isAccepted(await makeNodeKey('1', key)));
    const other = await makeNodeKey('1');
    for (const { certificate } of [known, await makeNodeKey('1', known)]) {
      t.notOk(
        await isAccepted({ key: other.key, certificate: `${other.certificate}\n${certificate}` }),
      );
    }
  },
);
