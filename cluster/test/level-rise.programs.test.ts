import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { until } from '@rockpool/system/testing';
import t, { type Test } from 'tap';
import type { Submissions } from '../src/driver/submissions.ts';
import { MetaState } from '../src/meta/meta-state.ts';
import { encodeNodeCommand } from '../src/meta/node-commands.ts';
import type { ClusterNode } from '../src/node/cluster-node.ts';
import { firstRows } from '../src/node/init-cluster.ts';
import { LevelHold } from '../src/node/level-hold.ts';
import { LEVEL_RISES_AFTER_MS, LevelRise } from '../src/node/level-rise.ts';
import { LevelWait } from '../src/node/level-wait.ts';
import type { NodeError } from '../src/node-error.ts';
import { META, type StateMachine } from '../src/ports.ts';
import { counterMachine } from '../testing/counter-machine.ts';
import { TestNodes } from '../testing/test-nodes.ts';

const IDS = ['0a', '0b', '0c'].map((byte) => byte.repeat(16));
const [SELF, SECOND, THIRD] = IDS as [string, string, string];
const DAY_MS = 86_400_000;
const NEW = { level: 2, holdsLevel: false };

/** Node 1 of three knows level 2; the cluster has level 1. `startMs` is the time of this start. */
function riseOf(dataDir = join(tmpdir(), 'no-such-directory'), bootNumber = 1, startMs = 0) {
  const nodes = IDS.map((id, at) => {
    const name = String(at + 1);
    return { id, name, peerAddress: 'h:1', fingerprint: id + id, incarnation: id };
  });
  const rows = firstRows(nodes, 1).filter(({ key }) => key[0] === 0x22);
  const meta = new MetaState(
    rows.map(({ key, payload }) => [key.subarray(5), payload!]),
    2,
  );
  const state = {
    nowMs: startMs,
    away: new Set<string>(),
    fails: false,
    submitted: 0,
    announced: 0,
  };
  const hold = {
    isSet: false,
    set: async (isSet: boolean) => {
      hold.isSet = isSet;
    },
  };
  let check = (): void => {};
  const submit = async (...[, slot, , , ruleVersion]: Parameters<Submissions['submit']>) => {
    state.submitted += 1;
    if (state.fails || slot !== META) throw new Error('no leader');
    meta.raise(ruleVersion ?? 0);
  };
  const rise = new LevelRise({
    self: SELF,
    newest: 2,
    risesAfterMs: LEVEL_RISES_AFTER_MS,
    hold,
    wait: new LevelWait(dataDir),
    bootNumber,
    meta,
    submissions: { submit } as unknown as Submissions,
    transport: { isConnected: (id) => !state.away.has(id) },
    clock: {
      nowMs: () => state.nowMs,
      monotonicMs: () => state.nowMs - startMs,
      after: () => () => {},
      soon: () => {},
      every: (_, run) => {
        check = run;
        return () => {};
      },
    },
    announce: () => {
      state.announced += 1;
    },
  });
  rise.start();
  const pass = async (ms: number) => {
    state.nowMs += ms;
    check();
    await turn();
  };
  return { rise, meta, state, hold, pass };
}

t.test('the level rises once all nodes have known the newer one for 7 days', async (t) => {
  const { rise, meta, state, pass } = riseOf();
  await pass(0);
  t.same(rise.status, { cluster: 1, newest: 2, isHeld: false }, 'nothing is heard of the others');
  rise.heard(SECOND, NEW);
  rise.heard(THIRD, { level: 1, holdsLevel: false });
  await pass(30 * DAY_MS);
  t.equal(rise.status.risesAtMs, undefined, 'node 3 is older');
  rise.heard(THIRD, { level: 3, holdsLevel: false });
  await pass(0);
  t.equal(rise.status.risesAtMs, 37 * DAY_MS);
  await pass(7 * DAY_MS - 1);
  t.equal(state.submitted, 0);
  state.away.add(SECOND);
  await pass(DAY_MS);
  t.equal(meta.level, 1, 'the upgrade of a node that is away may be taken back');
  state.away.clear();
  state.fails = true;
  await pass(1_000);
  t.equal(meta.level, 1);
  state.fails = false;
  await pass(1_000);
  t.equal(meta.level, 2, 'after a failure it is tried again');
  await pass(1_000);
  t.equal(state.submitted, 2);
  t.equal(rise.status.risesAtMs, undefined);
});

t.test('a node that is taken back to the older version begins the wait anew', async (t) => {
  const { rise, meta, pass } = riseOf();
  for (const id of [SECOND, THIRD]) rise.heard(id, NEW);
  await pass(0);
  await pass(6 * DAY_MS);
  rise.heard(SECOND, { level: 1, holdsLevel: false });
  await pass(1_000);
  rise.heard(SECOND, NEW);
  await pass(1_000);
  await pass(6 * DAY_MS);
  t.equal(meta.level, 1);
  await pass(DAY_MS);
  t.equal(meta.level, 2);
});

t.test('restarts do not begin the wait anew, unless an older version ran in between', async (t) => {
  const dataDir = t.testdir();
  const start = async (bootNumber: number, startMs: number) => {
    const started = riseOf(dataDir, bootNumber, startMs);
    await started.pass(0);
    for (const id of [SECOND, THIRD]) started.rise.heard(id, NEW);
    await started.pass(0);
    return started;
  };
  for (const day of [0, 1, 2, 3, 4, 5, 6]) {
    const { rise } = await start(day + 1, day * DAY_MS);
    t.equal(rise.status.risesAtMs, 7 * DAY_MS);
  }
  const { rise } = await start(9, 7 * DAY_MS);
  t.equal(rise.status.risesAtMs, 14 * DAY_MS, 'start 8 was one of an older version');
  rise.heard(SECOND, { level: 1, holdsLevel: false });
  await rise.hold();
  t.equal((await start(10, 8 * DAY_MS)).rise.status.risesAtMs, 15 * DAY_MS, 'a hold ended it');
  t.equal((await start(11, 0)).rise.status.risesAtMs, 7 * DAY_MS, 'the clock was set back');
  const { meta } = await start(12, 7 * DAY_MS);
  t.equal(meta.level, 2);
});

t.test('a node that joins does not begin the wait anew', async (t) => {
  const { rise, meta, pass } = riseOf();
  for (const id of [SECOND, THIRD]) rise.heard(id, NEW);
  await pass(0);
  const id = '0d'.repeat(16);
  const fingerprint = id + id;
  const node = { id, name: '4', peerAddress: 'h:1', fingerprint, incarnation: id };
  meta.apply(encodeNodeCommand({ kind: 'add', node }));
  await pass(7 * DAY_MS);
  t.equal(meta.level, 1, 'nothing is heard of it yet');
  rise.heard(id, NEW);
  await pass(1_000);
  t.equal(meta.level, 2);
});

t.test('an operator raises the level at once, or learns which nodes prevent it', async (t) => {
  const { rise, meta, state, pass } = riseOf();
  rise.heard(SECOND, { level: 1, holdsLevel: false });
  const refused = { code: 'LEVEL_NOT_SHARED' };
  const reasonOf = async () => ((await rise.finish().catch((error) => error)) as NodeError).detail;
  await t.rejects(rise.finish(), refused);
  t.equal(await reasonOf(), 'Node 2 runs an older version. Node 3 is not connected.');
  rise.heard(SECOND, NEW);
  rise.heard(THIRD, { level: 2, holdsLevel: true });
  t.equal(await reasonOf(), 'Node 3 holds the level back.');
  rise.heard(THIRD, NEW);
  state.away.add(THIRD);
  t.equal(await reasonOf(), 'Node 3 is not connected.');
  state.away.clear();
  await rise.finish();
  t.equal(meta.level, 2);
  await rise.finish();
  t.equal(state.submitted, 1, 'there is nothing left to do');
  await pass(0);
});

t.test('a held level rises only when the operator ends the hold', async (t) => {
  const { rise, meta, state, hold, pass } = riseOf();
  for (const id of [SECOND, THIRD]) rise.heard(id, NEW);
  await pass(0);
  await rise.hold();
  t.match(rise.status, { isHeld: true, risesAtMs: undefined });
  await pass(30 * DAY_MS);
  t.equal(meta.level, 1);
  state.away.add(SECOND);
  await t.rejects(rise.finish(), { code: 'LEVEL_NOT_SHARED' });
  t.ok(hold.isSet, 'a refused finish changes nothing');
  state.away.clear();
  state.fails = true;
  await t.rejects(rise.finish());
  t.ok(hold.isSet, 'nor does a failed one');
  state.fails = false;
  await rise.finish();
  t.equal(meta.level, 2);
  t.notOk(hold.isSet);
  t.equal(state.announced, 2);
});

t.test('two nodes that hold the level do not block each other', async (t) => {
  const { rise, meta, hold } = riseOf();
  rise.heard(SECOND, NEW);
  rise.heard(THIRD, { level: 2, holdsLevel: true });
  await rise.hold();
  const detail = 'Node 3 holds the level back. This node no longer does.';
  await t.rejects(rise.finish(), { code: 'LEVEL_NOT_SHARED', detail });
  t.notOk(hold.isSet);
  t.equal(meta.level, 1);
});

t.test('a hold survives a restart', async (t) => {
  const dataDir = await mkdtemp(join(tmpdir(), 'rockpool-hold-'));
  t.teardown(() => rm(dataDir, { recursive: true }));
  const hold = await LevelHold.read(dataDir);
  t.notOk(hold.isSet);
  for (const isSet of [true, true, false, false]) {
    await hold.set(isSet);
    t.equal(hold.isSet, isSet);
    t.equal((await LevelHold.read(dataDir)).isSet, isSet);
  }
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

const untilLevel = (node: ClusterNode, level: number) =>
  new Promise<void>((resolve) => {
    if (node.level === level) resolve();
    else node.onLevel((risen) => risen === level && resolve());
  });

async function hasHeardAll(node: ClusterNode): Promise<void> {
  await until(() =>
    node.nodes.peers().every(({ connected, level }) => connected && level !== undefined),
  );
}

async function nodesOfLevel2(t: Test, machine: StateMachine) {
  const nodes = await TestNodes.init(machine, 3, 1, 2);
  t.teardown(() => nodes.end());
  const start = (at: number, ruleVersion: number) =>
    nodes.start(at, { ruleVersion, levelRisesAfterMs: 0 });
  return { nodes, start };
}

t.test('[STO-11] the next level arrives with the last node that is updated', async (t) => {
  const { machine, versions } = recordingMachine();
  const { nodes, start } = await nodesOfLevel2(t, machine);
  const [first, second] = [await start(0, 3), await start(1, 3), await start(2, 2)];
  const command = new Uint8Array([1]);
  await first.submit(1, command);
  t.same([...versions], [2], 'commands have the level of the cluster, not of the node');
  await t.rejects(first.raiseLevel(), { code: 'LEVEL_NOT_SHARED', detail: /Node 3 / });
  t.match(first.status(), { level: { cluster: 2, newest: 3 } });
  t.equal(first.status().level?.risesAtMs, undefined);
  await nodes.stop(2);
  const third = await start(2, 3);
  await Promise.all([first, second, third].map((node) => untilLevel(node, 3)));
  await first.submit(1, command);
  t.ok(versions.has(3));
  await nodes.stop(2);
  await t.rejects(start(2, 2), { code: 'FEATURE_LEVEL' }, 'a late older program is refused');
  t.equal((await start(2, 3)).level, 3, 'its data is intact');
});

t.test('[PEER-3] nodes tell each other that one of them holds the level', async (t) => {
  const { start } = await nodesOfLevel2(t, counterMachine);
  const first = await start(0, 3);
  await first.holdLevel();
  const [second, third] = [await start(1, 3), await start(2, 3)];
  await Promise.all([hasHeardAll(first), hasHeardAll(second)]);
  await t.rejects(second.raiseLevel(), { code: 'LEVEL_NOT_SHARED', detail: /Node 1 holds/ });
  const [held] = second.nodes.peers().filter(({ node }) => node.name === '1');
  t.match(held, { level: 3, holdsLevel: true });
  t.equal(third.level, 2);
  await first.raiseLevel();
  await Promise.all([second, third].map((node) => untilLevel(node, 3)));
});
