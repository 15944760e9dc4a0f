// The drafts and settings of a window, while other windows change them too.
import { setImmediate } from 'node:timers/promises';
import t from 'tap';
import { AgentValues } from '../src/platform/adapters/agent-storage.ts';

type Watcher = (...args: unknown[]) => void;

function connect(values: AgentValues) {
  const saving: { readonly change: readonly unknown[]; confirm(value?: unknown): void }[] = [];
  let watchers: readonly Watcher[] = [];
  values.connect({
    call: (name, args) =>
      new Promise((confirm) => {
        if (name === 'setValue') saving.push({ change: args, confirm });
        else watchers = args as Watcher[];
      }),
  });
  const [tellAll, tell] = watchers as [Watcher, Watcher];
  return { saving, tellAll, tell, sent: () => saving.map(({ change }) => change) };
}

t.test('a change of another window counts, unless an own one is on its way', async (t) => {
  let redraws = 0;
  const values = new AgentValues({ draft: 'first' }, () => redraws++);
  const agent = connect(values);
  values.removeItem('draft');
  values.setItem('draft', 'mine');
  await setImmediate();
  t.strictSame(agent.sent(), [['draft', 'mine']], 'the draft is never empty');
  agent.tell('draft', 'earlier');
  t.strictSame([values.getItem('draft'), redraws], ['mine', 0]);
  agent.saving[0]?.confirm();
  await setImmediate();
  agent.tell('draft', 'later');
  t.strictSame([values.getItem('draft'), redraws], ['later', 1]);
});

t.test('a new connection brings what was missed, and takes what was not saved', async (t) => {
  const values = new AgentValues({ gone: 'x', changed: 'old' }, () => {});
  connect(values);
  values.setItem('typed', 'meanwhile');
  await setImmediate();
  const agent = connect(values);
  agent.tellAll({ changed: 'new' });
  t.strictSame(agent.sent(), [['typed', 'meanwhile']]);
  const held = ['gone', 'changed', 'typed'].map((key) => values.getItem(key));
  t.strictSame(held, [null, 'new', 'meanwhile']);
});
