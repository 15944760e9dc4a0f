import fc from 'fast-check';
import t from 'tap';
import {
  CHECKS_MIN,
  LeaderBalance,
  type LedGroup,
  nextTransfer,
} from '../src/driver/leader-balance.ts';

const machineOf = (node: string): string => node.slice(0, 1);

/** Groups with one voter on each machine; `self` can transfer those that it leads. */
function groupsOf(leaders: readonly string[], self: string): readonly LedGroup[] {
  return leaders.map((leader, group) => {
    return { group, leader, successors: leader === self ? ['a1', 'b1', 'c1'] : [] };
  });
}

t.test('only the leader of many groups transfers one, to the machine that leads least', (t) => {
  const leaders = ['a1', 'a1', 'a1', 'a1', 'a2', 'b1'];
  t.match(nextTransfer(groupsOf(leaders, 'a1'), machineOf), { to: 'c1' });
  t.equal(nextTransfer(groupsOf(leaders, 'b1'), machineOf), undefined);
  const few = ['a1', 'a2', 'b1', 'c1'];
  t.equal(
    nextTransfer(groupsOf(few, 'a1'), machineOf),
    undefined,
    'for so little it is not worth it',
  );
  t.end();
});

t.test('the transfers end, and then no machine leads two more groups than another', (t) => {
  const node = fc.constantFrom<string>('a1', 'b1', 'c1');
  fc.assert(
    fc.property(fc.array(node, { minLength: 1, maxLength: 40 }), (leaders) => {
      const led = (machine: string) => leaders.filter((each) => machineOf(each) === machine).length;
      for (let transfers = 0; transfers <= leaders.length; transfers += 1) {
        const next = ['a1', 'b1', 'c1']
          .map((self) => nextTransfer(groupsOf(leaders, self), machineOf))
          .find((each) => each !== undefined);
        if (next === undefined) {
          const counts = ['a', 'b', 'c'].map(led);
          return Math.max(...counts) - Math.min(...counts) <= 1;
        }
        leaders[next.group] = next.to;
      }
      return false;
    }),
  );
  t.end();
});

t.test('nothing is transferred while a leader is unknown', (t) => {
  const unknown = { group: 3, leader: undefined, successors: [] };
  t.equal(nextTransfer([...groupsOf(['a1', 'a1', 'a1'], 'a1'), unknown], machineOf), undefined);
  t.end();
});

t.test('an imbalance must last before a leader is transferred, and again after a failure', (t) => {
  const balance = new LeaderBalance();
  const transfers = (checks: number, ...leaders: string[]) => {
    const check = () => balance.check(groupsOf(leaders, 'a1'), machineOf);
    return Array.from({ length: checks }, check).filter(Boolean).length;
  };
  t.equal(transfers(CHECKS_MIN - 1, 'a1', 'a1', 'a1'), 0);
  t.equal(transfers(1, 'a1', 'b1', 'c1'), 0);
  t.equal(transfers(CHECKS_MIN - 1, 'a1', 'a1', 'a1'), 0);
  t.equal(transfers(1, 'a1', 'a1', 'a1'), 1);
  t.equal(transfers(CHECKS_MIN, 'a1', 'a1', 'a1'), 0, 'the group was not taken over');
  t.equal(transfers(1, 'a1', 'a1', 'a1'), 1);
  t.equal(transfers(1, 'b1', 'a1', 'a1'), 1, 'now it was, so the next one follows at once');
  t.end();
});
