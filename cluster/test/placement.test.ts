import fc from 'fast-check';
import t from 'tap';
import { isJoint, leaveJoint, nextConfiguration } from '../src/core/configuration.ts';
import type { Configuration } from '../src/core/entry.ts';
import { nextChange, type Placement } from '../src/driver/placement.ts';
import { VoteShares } from '../src/driver/vote-shares.ts';

const NODES = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j'];
const configurationOf = (voters: string, learners = ''): Configuration => {
  return { voters: [...voters], outgoing: [], learners: [...learners] };
};

function change(
  configuration: Configuration,
  staying: string,
  options: {
    departing?: string;
    hearing?: string;
    behind?: string;
    group?: number;
    machineOf?: Placement['machineOf'];
    zoneOf?: Placement['zoneOf'];
    unsure?: string;
    gone?: string;
    /** The votes in other groups. */
    votes?: string;
  } = {},
) {
  const { departing = '', hearing = '', behind = '', group = 1, machineOf = ownMachine } = options;
  const { zoneOf = () => '', unsure = '', gone = '', votes = '' } = options;
  return nextChange({
    group,
    configuration,
    staying: [...staying],
    isDeparting: (node) => departing.includes(node),
    mustReceiveLog: (node) => hearing.includes(node),
    isCaughtUp: (node) => !behind.includes(node),
    presenceOf: (node) =>
      gone.includes(node) ? 'gone' : unsure.includes(node) ? 'unsure' : 'steady',
    machineOf,
    zoneOf,
    shares: new VoteShares([...configuration.voters, ...votes], machineOf),
    leader: configuration.voters[0] ?? '',
  });
}

function ownMachine(node: string): string {
  return node;
}

t.test('a group adds new nodes, has three voters, and replaces nodes that leave', (t) => {
  t.equal(change(configurationOf('abc'), 'abc'), undefined);
  t.same(change(configurationOf('abc'), 'abcd'), { addLearners: ['d'] });
  t.equal(change(configurationOf('abc', 'd'), 'abcd'), undefined, 'three voters are enough');
  const leaves = { departing: 'b' };
  t.same(change(configurationOf('abc', 'd'), 'acd', leaves), { promote: ['d'], remove: ['b'] });
  t.equal(
    change(configurationOf('abc', 'd'), 'acd', { departing: 'b', behind: 'd' }),
    undefined,
    'the old voter stays until the new one has the log',
  );
  t.same(change(configurationOf('abc'), 'ac', leaves), { promote: [], remove: ['b'] });
  t.same(change(configurationOf('acd', 'b'), 'acd', leaves), { remove: ['b'] });
  t.same(change(configurationOf('a', 'b'), 'b', { departing: 'a' }), {
    promote: ['b'],
    remove: ['a'],
  });
  t.end();
});

t.test('a leaving node that must receive the log stays as a learner', (t) => {
  const leaves = { departing: 'b', hearing: 'b' };
  const demoted = { promote: ['d'], demote: ['b'], remove: [] };
  t.same(change(configurationOf('abc', 'd'), 'acd', leaves), demoted);
  t.equal(change(configurationOf('acd', 'b'), 'acd', leaves), undefined);
  t.same(change(configurationOf('acd', 'b'), 'acd', { departing: 'b' }), { remove: ['b'] });
  t.end();
});

t.test('a single voter stays alone until two more can be added', (t) => {
  t.same(change(configurationOf('a'), 'ab'), { addLearners: ['b'] });
  t.equal(change(configurationOf('a', 'b'), 'ab'), undefined);
  t.equal(change(configurationOf('a', 'bc'), 'abc', { behind: 'c' }), undefined);
  t.same(change(configurationOf('a', 'bc'), 'abc')?.promote?.length, 2);
  t.end();
});

t.test('a member that is missing from the list stays, because the list here may be old', (t) => {
  t.equal(change(configurationOf('abd', 'c'), 'abc'), undefined);
  t.end();
});

t.test('the meta group has five voters from nine nodes on, other groups have three', (t) => {
  const nine = 'abcdefghi';
  t.equal(change(configurationOf('abc', 'defghi'), nine), undefined);
  t.same(change(configurationOf('abc', 'defghi'), nine, { group: 0 })?.promote?.length, 2);
  t.end();
});

t.test('a machine with all voters gives votes to further machines, one at a time', (t) => {
  const machineOf = (node: string) => ('abc'.includes(node) ? 'first' : node);
  const two = change(configurationOf('abc', 'd'), 'abcd', { machineOf });
  t.same(two, { promote: ['d'], demote: ['b'] });
  t.equal(change(configurationOf('acd', 'b'), 'abcd', { machineOf }), undefined);
  const three = change(configurationOf('acd', 'be'), 'abcde', { machineOf });
  t.same(three, { promote: ['e'], demote: ['c'] });
  t.equal(change(configurationOf('ade', 'bc'), 'abcde', { machineOf }), undefined);
  const behind = { machineOf, behind: 'e' };
  t.equal(
    change(configurationOf('acd', 'be'), 'abcde', behind),
    undefined,
    'not before it has the log',
  );
  t.end();
});

t.test('the meta group returns to three voters when the cluster shrinks', (t) => {
  const meta = { group: 0, unsure: 'd', votes: 'cc' };
  t.same(change(configurationOf('abcde', 'f'), 'abcdef', meta), { demote: ['d'] });
  t.same(change(configurationOf('abce', 'df'), 'abcdef', meta), { demote: ['c'] });
  t.end();
});

t.test('a vote moves to a machine with at least two fewer, if its node is ready', (t) => {
  const moved = (options: Parameters<typeof change>[2]) => {
    return change(configurationOf('abc', 'd'), 'abcd', options);
  };
  t.same(moved({ votes: 'c' }), { promote: ['d'], demote: ['c'] });
  t.equal(moved({ votes: 'cd' }), undefined);
  t.equal(moved({ votes: 'aaa' }), undefined, 'the leader keeps its vote');
  for (const doubt of [{ behind: 'd' }, { unsure: 'd' }, { gone: 'd' }, { unsure: 'b' }]) {
    t.equal(moved({ votes: 'c', ...doubt }), undefined, JSON.stringify(doubt));
  }
  t.end();
});

t.test('zones count before machines, and machines before shares', (t) => {
  const zoneOf = (node: string) => ('abd'.includes(node) ? 'east' : node);
  const options = { zoneOf, votes: 'eeeee' };
  const spread = { promote: ['e'], demote: ['b'] };
  t.same(change(configurationOf('abc', 'de'), 'abcde', options), spread);
  t.equal(change(configurationOf('ace', 'bd'), 'abcde', options), undefined);
  const machineOf = (node: string) => (node === 'd' ? 'a' : node);
  t.equal(change(configurationOf('abc', 'd'), 'abcd', { machineOf, votes: 'bbbb' }), undefined);
  t.end();
});

t.test('a node that is gone loses its vote, unless two voters would then fail together', (t) => {
  const four = configurationOf('abc', 'd');
  t.same(change(four, 'abcd', { gone: 'c', votes: 'ddd' }), { promote: ['d'], demote: ['c'] });
  const besideA = (node: string) => (node === 'd' ? 'a' : node);
  t.equal(change(four, 'abcd', { gone: 'c', machineOf: besideA }), undefined);
  t.equal(change(four, 'abcd', { gone: 'c', zoneOf: besideA }), undefined);
  t.end();
});

t.test('from any members and nodes the changes end with all current nodes as members', (t) => {
  const cases = fc.record({
    group: fc.nat(20),
    voters: fc.subarray(NODES, { minLength: 1, maxLength: 5 }),
    members: fc.subarray(NODES),
    staying: fc.subarray(NODES, { minLength: 1 }),
    machines: fc.array(fc.nat(4), { minLength: NODES.length, maxLength: NODES.length }),
  });
  fc.assert(
    fc.property(cases, ({ group, voters, members, staying, machines }) => {
      const machineOf = (node: string) => String(machines[NODES.indexOf(node)]);
      const learners = members.filter((node) => !voters.includes(node));
      let configuration: Configuration = { voters, outgoing: [], learners };
      const placement: Omit<Placement, 'configuration' | 'shares'> = {
        group,
        staying,
        isDeparting: (node) => !staying.includes(node),
        mustReceiveLog: () => false,
        isCaughtUp: () => true,
        presenceOf: () => 'steady',
        machineOf,
        zoneOf: () => '',
        leader: voters[0] ?? '',
      };
      for (let steps = 0; ; steps += 1) {
        const shares = new VoteShares(configuration.voters, machineOf);
        const next = nextChange({ ...placement, configuration, shares });
        if (next === undefined) break;
        const changed = nextConfiguration(configuration, next);
        if (typeof changed === 'string' || steps > 7) throw new Error(`${changed} ${steps}`);
        configuration = isJoint(changed) ? leaveJoint(changed) : changed;
      }
      const all = [...configuration.voters, ...configuration.learners].sort();
      const enough = configuration.voters.length >= Math.min(3, staying.length >= 3 ? 3 : 1);
      const isSpread = survivesAnyMachine(configuration.voters, machineOf);
      const canSpread =
        configuration.voters.length === 3 && new Set(staying.map(machineOf)).size >= 3;
      return all.join() === [...staying].sort().join() && enough && (isSpread || !canSpread);
    }),
  );
  t.end();
});

/** Whether a majority of the voters remains after the loss of any one machine. */
function survivesAnyMachine(voters: readonly string[], machineOf: Placement['machineOf']): boolean {
  return voters.every((lost) => {
    const left = voters.filter((voter) => machineOf(voter) !== machineOf(lost));
    return left.length > voters.length / 2;
  });
}
