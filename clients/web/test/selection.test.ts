import t from 'tap';
import { copiedText, toggled } from '../src/features/selecting/selection-rules.ts';

const LISTED = ['a', 'b', 'c', 'd'];

t.test('a press toggles one message, and with Shift all since the last one', async (t) => {
  const start = { ids: new Set(['d']), lastId: 'd' };
  t.same([...toggled(start, 'b').ids], ['d', 'b']);
  const range = toggled(start, 'a', LISTED);
  t.same([...range.ids].sort(), LISTED);
  t.same([...toggled(range, 'c', LISTED).ids], ['d']);
  t.same([...toggled({ ...start, lastId: 'deleted' }, 'a', LISTED).ids], ['d', 'a']);
});

t.test('several copied messages name their authors, and a single one does not', async (t) => {
  const line = { time: '9:00', name: 'Ada', text: 'Low water' };
  t.equal(copiedText([line]), 'Low water');
  t.equal(
    copiedText([line, { ...line, name: 'Ben' }]),
    '[9:00] Ada: Low water\n[9:00] Ben: Low water',
  );
});
