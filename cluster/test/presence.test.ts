import t from 'tap';
import { Presences } from '../src/driver/presence.ts';

t.test('a node is steady after 200 ticks with a connection, and gone after 1,200 without', (t) => {
  const presences = new Presences('a');
  const at = (tick: number, isConnected: boolean) => {
    presences.observe(tick, ['a', 'b'], () => isConnected);
    return presences.of('b');
  };
  t.same([at(0, true), at(199, true), at(200, true)], ['unsure', 'unsure', 'steady']);
  presences.lost('b');
  t.same([at(220, true), at(420, true)], ['unsure', 'steady'], 'a short break counts too');
  t.equal(at(500, false), 'unsure');
  presences.lost('b');
  t.same([at(1_699, false), at(1_700, false)], ['unsure', 'gone']);
  t.same([presences.of('a'), presences.of('unlisted')], ['steady', 'unsure']);
  t.end();
});
