import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import type { Submissions } from '../src/driver/submissions.ts';
import { MetaState } from '../src/meta/meta-state.ts';
import type { ClusterNode } from '../src/node/cluster-node.ts';
import { firstRows } from '../src/node/init-cluster.ts';
import { CLUSTER_VERSION_AWAY_MS, VersionRise } from '../src/node/version-rise.ts';
import type { NodeError } from '../src/node-error.ts';
import { META, type StateMachine } from '../src/ports.ts';
import { counterMachine } from '../testing/counter-machine.ts';
import { TestNodes } from '../testing/test-nodes.ts';

const IDS = ['0a', '0b', '0c'].map((byte) => byte.repeat(16));
const [SELF, SECOND, THIRD] = IDS as [string, string, string];

/** Node 1 of three knows level 2; the cluster has level 1. */
function riseOf() {
  const nodes = IDS.map((id, at) => {
    const name = String(at + 1);
    return { id, name, peerAddress: 'h:1', fingerprint: id + id, incarnation: id };
  });
  const rows = firstRows(nodes, 1).filter(({ key }) => key[0] === 0x22);
  const meta = new MetaState(
    rows.map(({ key, payload }) => [key.subarray(5), payload!]),
    2,
  );
  const state = { nowMs: 0, submitted: 0 };
  const connected = new Set<string>();
  const submit = async (...[, slot, , , ruleVersion]: Parameters<Submissions['submit']>) => {
    state.submitted += 1;
    if (slot === META) meta.raise(ruleVersion ?? 0);
  };
  const rise = new VersionRise({
    self: SELF,
    newest: 2,
    awayMs: CLUSTER_VERSION_AWAY_MS,
    meta,
    voters: () => IDS,
    submissions: { submit } as unknown as Submissions,
    transport: { isConnected: (id) => connected.has(id) },
    clock: { nowMs: () => state.nowMs, monotonicMs: () => state.nowMs },
  });
  /** Without a cluster version, the node goes away. */
  const change = (id: string, clusterVersion?: number) => {
    if (clusterVersion === undefined) connected.delete(id);
    else rise.heard(id, clusterVersion);
    if (clusterVersion !== undefined) connected.add(id);
    rise.connectionChanged(id);
  };
  const refusal = () => rise.raise().catch(({ code, detail }: NodeError) => `${code}: ${detail}`);
  return { rise, meta, state, change, refusal };
}

t.test(
  '[STO-11] the cluster version may rise at once when all nodes are connected and new',
  async (t) => {
    const { rise, meta, state, change, refusal } = riseOf();
    change(SECOND, 2);
    change(THIRD, 1);
    state.nowMs = 100 * CLUSTER_VERSION_AWAY_MS;
    t.equal(rise.status.risesAtMs, undefined, 'an older node that runs is waited for');
    t.equal(await refusal(), 'LEVEL_NOT_SHARED: Node 3 runs an older version.');
    change(THIRD, 3);
    t.equal(rise.status.risesAtMs, state.nowMs);
    await rise.raise();
    await rise.raise();
    t.same([meta.clusterVersion, state.submitted, rise.status.risesAtMs], [2, 1, undefined]);
  },
);

t.test('[STO-11] a minority that is away is waited for during ten minutes', async (t) => {
  const { rise, meta, state, change, refusal } = riseOf();
  change(SECOND, 2);
  t.equal(rise.status.risesAtMs, 600_000, 'counted from the start');
  state.nowMs = 500_000;
  change(THIRD, 1);
  change(THIRD);
  t.equal(rise.status.risesAtMs, 1_100_000, 'counted anew after each return');
  state.nowMs = 1_099_999;
  t.equal(await refusal(), 'LEVEL_NOT_SHARED: Node 3 is not connected.');
  state.nowMs += 1;
  await rise.raise();
  t.equal(meta.clusterVersion, 2);
});

t.test('[STO-11] the cluster version never rises while most voters are away', async (t) => {
  const { rise, state, refusal } = riseOf();
  state.nowMs = 100 * CLUSTER_VERSION_AWAY_MS;
  t.equal(rise.status.risesAtMs, undefined);
  t.equal(await refusal(), 'LEVEL_NOT_SHARED: Node 2 is not connected. Node 3 is not connected.');
});

/** Records the rule versions of the commands that it applies. */
function recordingMachine(): { machine: StateMachine; versions: Set<number> } {
  const versions = new Set<number>();
  const apply: StateMachine['apply'] = (rows, command, context) => {
    versions.add(context.ruleVersion);
    return counterMachine.apply(rows, command, context);
  };
  return { machine: { ...counterMachine, apply }, versions };
}

const untilClusterVersion = (node: ClusterNode, clusterVersion: number) =>
  new Promise<void>((resolve) => {
    if (node.clusterVersion === clusterVersion) resolve();
    else node.onClusterVersion((risen) => risen === clusterVersion && resolve());
  });

async function nodesOfClusterVersion2(t: Test, machine: StateMachine) {
  const nodes = await TestNodes.init(machine, 3, 1, 2);
  t.teardown(() => nodes.end());
  const start = (at: number, ruleVersion: number) =>
    nodes.start(at, { ruleVersion, clusterVersionAwayMs: 0 });
  return { nodes, start };
}

t.test(
  '[STO-11] the next cluster version arrives with the last node that is updated',
  async (t) => {
    const { machine, versions } = recordingMachine();
    const { nodes, start } = await nodesOfClusterVersion2(t, machine);
    const [first, second] = [await start(0, 3), await start(1, 3), await start(2, 2)];
    const command = new Uint8Array([1]);
    await first.submit(1, command);
    t.same([...versions], [2], 'commands have the level of the cluster, not of the node');
    await until(() => first.nodes.peers().every(({ connected }) => connected));
    await t.rejects(first.raiseClusterVersion(), { code: 'LEVEL_NOT_SHARED', detail: /Node 3 / });
    t.match(first.status(), { level: { cluster: 2, newest: 3 } });
    t.equal(first.status().level.risesAtMs, undefined);
    await nodes.stop(2);
    const third = await start(2, 3);
    await until(() =>
      first.nodes
        .peers()
        .every(({ connected, level: clusterVersion }) => connected && clusterVersion === 3),
    );
    await first.raiseClusterVersion();
    await Promise.all([first, second, third].map((node) => untilClusterVersion(node, 3)));
    await first.submit(1, command);
    t.ok(versions.has(3));
    await nodes.stop(2);
    await t.rejects(start(2, 2), { code: 'FEATURE_LEVEL' }, 'a late older program is refused');
    t.equal((await start(2, 3)).clusterVersion, 3, 'its data is intact');
  },
);

t.test('[STO-11] an older node that was away during the rise stops itself', async (t) => {
  const { nodes, start } = await nodesOfClusterVersion2(t, counterMachine);
  const [first] = [await start(0, 3), await start(1, 3)];
  await until(() => first.ready() && first.status().level.risesAtMs !== undefined);
  await first.raiseClusterVersion();
  const stopped = Promise.withResolvers<NodeError>();
  await nodes.start(2, { ruleVersion: 2, onFatal: stopped.resolve });
  t.match(await stopped.promise, { code: 'FEATURE_LEVEL' });
  await nodes.stop(2);
  await untilClusterVersion(await start(2, 3), 3);
});
