import t from 'tap';
import { actionOf, poolFor } from '../src/shell/shortcuts.ts';

const NONE = { altKey: false, ctrlKey: false, metaKey: false, shiftKey: false };

t.test(
  'single keys work only where they are allowed, and keys of the browser stay its own',
  async (t) => {
    t.equal(actionOf({ ...NONE, key: 'n' }, true), 'newPool');
    t.equal(actionOf({ ...NONE, key: 'N' }, true), 'newPool', 'with Caps Lock');
    t.equal(actionOf({ ...NONE, key: '?', shiftKey: true }, true), 'help');
    t.equal(actionOf({ ...NONE, key: '?', shiftKey: true }, false), undefined);
    t.equal(actionOf({ ...NONE, key: 'n', ctrlKey: true }, true), undefined);
    t.equal(actionOf({ ...NONE, key: 'p', metaKey: true }, true), undefined);
  },
);

t.test('shortcuts with a modifier work while typing, on any layout', async (t) => {
  t.equal(actionOf({ ...NONE, key: '/', ctrlKey: true, shiftKey: true }, false), 'help');
  t.equal(actionOf({ ...NONE, key: '/', ctrlKey: true, altKey: true }, false), undefined, 'AltGr');
  t.equal(actionOf({ ...NONE, key: 'ArrowDown', altKey: true }, false), 'nextPool');
  t.equal(
    actionOf({ ...NONE, key: 'ArrowDown', altKey: true, shiftKey: true }, false),
    'nextUnread',
  );
  t.equal(actionOf({ ...NONE, key: 'ArrowDown', shiftKey: true }, false), undefined);
});

t.test('the first pool follows the last', async (t) => {
  const pools = [0, 2, 0].map((unread, i) => ({ id: `p${i}`, unread }));
  t.equal(poolFor('nextPool', pools, 'p2'), 'p0');
  t.equal(poolFor('previousPool', pools, 'p0'), 'p2');
  t.equal(poolFor('nextUnread', pools, 'p2'), 'p1');
  t.equal(poolFor('nextUnread', pools, 'p1'), undefined);
  t.equal(poolFor('nextPool', pools, undefined), 'p0');
  t.equal(poolFor('nextPool', [], undefined), undefined);
});
