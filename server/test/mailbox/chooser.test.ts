import type { Cluster } from '@rockpool/cluster';
import { type Bytes, encodeCbor } from '@rockpool/protocol';
import Fastify from 'fastify';
import t, { type Test } from 'tap';
import { MailboxChooser } from '../../src/mailbox/standby/chooser.ts';
import {
  HEARTBEAT_PATH,
  type Heartbeat,
  keyFor,
} from '../../src/node-messages/mailbox-heartbeat.ts';
import { decodeNodeMessage } from '../../src/node-messages/node-messages.ts';
import { CBOR_TYPE } from '../../src/push/signers.ts';

const SECRET = 'a secret of the cluster';
const CHOICE = { term: 1, id: '1'.repeat(32), address: 'one:7410' };
const ACTIVE: Heartbeat = {
  id: CHOICE.id,
  address: CHOICE.address,
  state: 'well',
  copiedMs: 1,
  choice: CHOICE,
};
const STANDBY: Heartbeat = { ...ACTIVE, id: '2'.repeat(32), address: 'two:7410' };
const position = { term: 1, index: 1 };
const holders = { since: position, count: 1, ids: [ACTIVE.id, STANDBY.id] };

/** The node of the active mailbox gets a heartbeat, and `afterMs` later a leader connects that has just started. */
async function returningLeader(t: Test, afterMs: number) {
  const clock = { nowMs: 0 };
  t.capture(performance, 'now', () => clock.nowMs);
  const app = Fastify();
  t.teardown(() => app.close());
  const peers: { node: { id: string }; connected: boolean }[] = [];
  const listeners: ((peer: unknown) => void)[] = [];
  const start = (isLeader: boolean): MailboxChooser => {
    const nodes = {
      peers: () => (isLeader ? [] : peers),
      onPeerChange: (listener: (peer: unknown) => void) => isLeader || listeners.push(listener),
      onMembersChange: () => {},
      send(_: string, bytes: Bytes) {
        const message = decodeNodeMessage(bytes);
        if (message.ok && message.value.type === 'mailbox') leader.receive('node', message.value);
      },
    };
    const cluster = {
      nodes,
      ready: () => true,
      isLeader: () => isLeader,
      groupOf: () => 0,
    };
    return new MailboxChooser(cluster as unknown as Cluster, app.log);
  };
  const leader = start(true);
  await app.register(start(false).routes, { secret: SECRET });
  const authorization = `Bearer ${keyFor('heartbeat', SECRET).toString('hex')}`;
  const { statusCode } = await app.inject({
    method: 'POST',
    url: HEARTBEAT_PATH,
    headers: { authorization, 'content-type': CBOR_TYPE },
    body: Buffer.from(encodeCbor({ ...ACTIVE, copy: { position, percent: 0, holders } })),
  });
  t.equal(statusCode, 200);
  clock.nowMs += afterMs;
  peers.push({ node: { id: 'leader' }, connected: true });
  for (const listener of listeners) listener(peers[0]);
  return { leader, clock };
}

t.test(
  '[STBY-2] a node that has just returned replaces a mailbox that dies within seconds',
  async (t) => {
    const { leader, clock } = await returningLeader(t, 1_000);
    t.match(leader.services, [{ url: ACTIVE.address, state: 'up' }]);
    for (; clock.nowMs <= 13_000; clock.nowMs += 2_000) leader.receive('node', { beat: STANDBY });
    t.equal(leader.services.find(({ kind }) => kind === 'mailbox')?.url, STANDBY.address);
  },
);

t.test('[STBY-7] the standby of a removed machine is not missed once it stops', (t) => {
  let [nowMs, hosts, changed] = [0, ['two', 'three'], () => {}];
  const nodes = {
    peers: () => hosts.map((host) => ({ node: { peerAddress: `${host}:7400` } })),
    onPeerChange: () => {},
    onMembersChange: (listener: () => void) => {
      changed = listener;
    },
  };
  const cluster = { nodes, isLeader: () => false, groupOf: () => 0 };
  const chooser = new MailboxChooser(cluster as unknown as Cluster, { info() {} }, () => nowMs);
  hosts = ['three'];
  changed();
  nowMs += 1_000;
  for (const beat of [STANDBY, { ...STANDBY, id: '3', address: 'three:7410' }])
    chooser.receive('node', { beat });
  t.match(chooser.services, [{ fault: 'vacant' }, { kind: 'standby' }, { kind: 'standby' }]);
  nowMs += 10_000;
  t.strictSame(chooser.services, [{ kind: 'standby', url: 'three:7410', state: 'down' }]);
  t.end();
});

t.test('[STBY-1] an old heartbeat is not passed on as a sign of life', async (t) => {
  const { leader } = await returningLeader(t, 7_000);
  t.same(leader.services, []);
});

t.test('[STBY-8] a node that connects is greeted', (t) => {
  const sent: unknown[] = [];
  const peer = { node: { id: 'two' }, connected: true };
  const listeners: ((changed: typeof peer) => void)[] = [];
  const nodes = {
    peers: () => [{ ...peer, node: { ...peer.node, peerAddress: 'two:7400' } }],
    onPeerChange: (listener: (typeof listeners)[number]) => listeners.push(listener),
    onMembersChange: () => {},
    send: (id: string, bytes: Bytes) => sent.push([id, decodeNodeMessage(bytes)]),
  };
  new MailboxChooser({ nodes } as unknown as Cluster, { info() {} });
  for (const listener of listeners) listener(peer);
  t.same(sent, [['two', { ok: true, value: { v: 1, type: 'mailbox' } }]]);
  t.end();
});
