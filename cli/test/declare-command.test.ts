import t from 'tap';
import { type CommandContext, command } from '../src/index.ts';

let seen: unknown;
const shelf = command({
  name: 'shelf',
  summary: 'keeps books',
  forms: ['[list [SHELF]] [--by]', 'add|drop BOOK… [--quiet]'],
  terms: { BOOK: 'a title' },
  options: {
    by: { value: 'title|year', help: 'the order', default: 'title' },
    quiet: { help: `says nothing${', really nothing'.repeat(7)}` },
    json: { help: 'prints JSON' },
  },
  notes: 'Books stay yours.',
  async run({ options, action }) {
    seen = [action('list', ['by']), { ...options }];
    return 0;
  },
});
const run = (...args: string[]) => shelf.run({ args } as unknown as CommandContext);

t.test('the help names the value of each option, and wraps long explanations', async (t) => {
  t.same(shelf.usage.split('\n'), [
    'rockpool shelf [list [SHELF]] [--by title|year]',
    'rockpool shelf add|drop BOOK… [--quiet]',
    '',
    '  BOOK             a title',
    '  --by title|year  the order',
    `  --quiet          says nothing${', really nothing'.repeat(5)}, really`,
    '                   nothing, really nothing',
    '  --json           prints JSON',
    '',
    'Books stay yours.',
  ]);
});

t.test('arguments and options must fit the form of their action', async (t) => {
  await run('--json');
  t.same(seen, [['list'], { json: true, by: 'title' }]);
  await run('drop', 'a', 'b', '--quiet');
  t.same(seen, [['drop', 'a', 'b'], { quiet: true, by: 'title' }]);
  await t.rejects(run('burn'), { message: 'rockpool shelf takes list, add, drop' });
  await t.rejects(run('add'), { message: 'rockpool shelf add takes BOOK…' });
  await t.rejects(run('list', 'a', 'b'), { message: 'rockpool shelf list takes [SHELF]' });
  await t.rejects(run('list', '--quiet'), { message: 'rockpool shelf list has no option --quiet' });
  await t.rejects(run('--loud'), { message: /^There is no option --loud/ });
});

t.test('a form cannot name an option that is not declared', async (t) => {
  const declare = () => command({ name: 'a', summary: '', forms: ['[--b]'], run: async () => 0 });
  t.throws(declare, /--b in "\[--b\]" is not declared/);
});
