// Checks every history of three nodes, and of four nodes with changes of voters, within small bounds on the
// real core. For larger bounds: npm run sim -- --exhaustive

import t from 'tap';
import type { Bounds } from '../testing/exhaustive/bounds.ts';
import { runExhaustiveCli } from '../testing/exhaustive/cli.ts';
import { explore } from '../testing/exhaustive/explore.ts';
import { type Input, Members } from '../testing/exhaustive/member.ts';
import { textOf } from '../testing/exhaustive/names.ts';
import { copyOf, openCore } from '../testing/exhaustive/opened-core.ts';
import { LED, startOf, UNTOUCHED } from '../testing/exhaustive/world.ts';
import { mutantOf } from '../testing/mutants/all-mutants.ts';
import { Random } from '../testing/sim/random.ts';

const NOTHING: Bounds = {
  campaigns: 0,
  heartbeats: 0,
  quorumChecks: 0,
  proposals: 0,
  crashes: 0,
  transfers: 0,
  changes: 0,
  writing: 0,
};
const createRaft = await openCore();
const search = (bounds: Partial<Bounds>, isSymmetric = true, create = createRaft) =>
  explore(create, {
    world: UNTOUCHED,
    bounds: { ...NOTHING, ...bounds },
    statesMax: 15_000,
    isSymmetric,
  });
const searchChanges = (bounds: Partial<Bounds>, statesMax: number, create = createRaft) =>
  explore(create, { world: LED, bounds: { ...NOTHING, changes: 1, ...bounds }, statesMax });

t.test('every history within the bounds satisfies every invariant', async (t) => {
  const found = search({ campaigns: 1, proposals: 1, crashes: 1 });
  t.equal(found.violation, undefined);
  t.ok(found.isComplete);
  t.ok(found.states > 1_000);
});

t.test('with wider bounds every short history satisfies every invariant', async (t) => {
  for (const bounds of [
    { campaigns: 3, crashes: 2 },
    { campaigns: 2, writing: 1 },
  ]) {
    const found = search(bounds);
    t.equal(found.violation, undefined);
    t.notOk(found.isComplete);
    t.ok(found.depth >= 7);
  }
});

t.test('states that differ only in node names are visited once, but all are counted', async (t) => {
  const named = search({ campaigns: 1 });
  const unnamed = search({ campaigns: 1 }, false);
  t.ok(named.isComplete && unnamed.isComplete);
  t.equal(named.statesUnnamed, unnamed.states);
  t.equal(named.depth, unnamed.depth);
  t.ok(named.states < unnamed.states);
});

/** The violation that each mutant must cause, within the bounds of its shortest history. */
const MISTAKES: readonly {
  readonly what: string;
  readonly file: string;
  readonly from: string;
  readonly to: string;
  readonly bounds: Partial<Bounds>;
  readonly breaks: string;
}[] = [
  {
    what: 'a vote is told before it is durable',
    file: 'voting.ts',
    from: "state.sendOnceDurable({ kind: 'voteReply'",
    to: "state.send({ kind: 'voteReply'",
    bounds: { campaigns: 2, crashes: 1 },
    breaks: 'a term must have only one leader',
  },
  {
    what: 'half of the voters are a quorum',
    file: 'rules.ts',
    from: 'Math.floor(voters / 2) + 1',
    to: 'Math.floor(voters / 2)',
    bounds: { campaigns: 2 },
    breaks: 'an entry must be durable on a quorum when it is committed',
  },
  {
    what: 'the leader counts its copy before it is durable',
    file: 'leader.ts',
    from: 'const own = state.durability.durableIndex;',
    to: 'const own = log.lastIndex;',
    bounds: { campaigns: 1, writing: 1 },
    breaks: 'an entry must be durable on a quorum when it is committed',
  },
];

for (const { what, file, from, to, bounds, breaks } of MISTAKES) {
  t.test(`the shortest history that violates an invariant is found: ${what}`, async (t) => {
    const mistaken = await openCore({
      id: what,
      mistake: what,
      file: `cluster/src/core/${file}`,
      edits: [[from, to]],
    });
    const { violation, depth } = search(bounds, true, mistaken);
    t.equal(violation?.invariant, breaks);
    t.equal(violation?.history.length, depth + 1);
    t.comment(violation?.history.join('; '));
  });
}

t.test('every way to add or replace a voter satisfies every invariant', async (t) => {
  const found = searchChanges({}, 50_000);
  t.equal(found.violation, undefined);
  t.ok(found.isComplete);
  t.ok(found.states > 10_000);
});

t.test(
  'so does every short history with leader changes and crashes during the change',
  async (t) => {
    const found = searchChanges({ campaigns: 1, proposals: 1, crashes: 1 }, 15_000);
    t.equal(found.violation, undefined);
    t.ok(found.depth >= 5);
  },
);

/** Removes each rule of membership changes: the violation that follows, and within which bounds. */
const WITHOUT_RULE: readonly (readonly [id: string, bounds: Partial<Bounds>, breaks: string])[] = [
  ['A7b', {}, 'an entry must be durable on a quorum when it is committed'],
  ['E2', {}, 'an entry must be durable on a quorum when it is committed'],
  ['E5', {}, 'a log must have at most one uncommitted membership change'],
  ['E7', { campaigns: 1 }, 'a node must use the newest configuration in its log'],
];

for (const [id, bounds, breaks] of WITHOUT_RULE) {
  t.test(`a missing rule of membership changes is detected: ${id}`, async (t) => {
    const mistaken = await openCore(mutantOf(id));
    const { violation, depth } = searchChanges(bounds, 15_000, mistaken);
    t.equal(violation?.invariant, breaks);
    t.equal(violation?.history.length, depth + 1);
    t.match(violation?.history.join('; '), /makes D a voter/);
    t.comment(violation?.history.join('; '));
  });
}

t.test('an input returns a new state and leaves the old one unchanged', async (t) => {
  const random = new Random(1);
  const { nodes: names, configuration } = UNTOUCHED;
  const driver = new Members(createRaft, configuration, 1);
  const nodes = [...startOf(UNTOUCHED, createRaft).members];
  const mail: Input[][] = nodes.map(() => []);
  const wrong: Input[] = [];
  for (let at = 0; at < 600; at += 1) {
    const node = random.between(0, names.length - 1);
    const own = nodes[node] ?? driver.first('A');
    const isLeader = own.raft.status().role === 'leader';
    const timer: Input = { kind: isLeader ? 'heartbeat' : 'expire' };
    const waiting: readonly Input[] = own.writing.length > 0 ? [{ kind: 'persist' }] : [];
    const input = mail[node]?.shift() ?? waiting[0] ?? timer;
    const before = textOf(own);
    const once = driver.step(own, input);
    const isSame =
      textOf(copyOf(own)) === before &&
      textOf(driver.step(own, input)) === textOf(once) &&
      textOf(own) === before;
    if (!isSame) wrong.push(input);
    nodes[node] = once.member;
    for (const message of once.sent) {
      mail[names.indexOf(message.to)]?.push({ kind: 'deliver', message });
    }
  }
  t.same(wrong, []);
  t.ok(nodes.some(({ raft }) => raft.status().commit > 0));
});

t.test('the command line reports its progress', async (t) => {
  const run = async (...args: string[]) => {
    const lines: string[] = [];
    const code = await runExhaustiveCli(args, (line) => lines.push(line));
    return { code, last: lines.at(-1) ?? '' };
  };
  const small = ['--proposals', '0', '--crashes', '0'];
  t.match(await run(...small), { code: 0, last: /^every history within the bounds/ });
  t.match(await run(...small, '--campaigns', '0', '--changes', '1', '--states', '100'), {
    code: 0,
    last: /^stopped at the limit of states: every history of/,
  });
  t.match(await run(...small, '--states', '30'), {
    code: 0,
    last: /^stopped at the limit of states: every history of/,
  });
  for (const args of [['--campaigns', '16'], ['--states', 'x'], ['--what'], ['x']]) {
    t.match(await run(...args), { code: 2 });
  }
});
