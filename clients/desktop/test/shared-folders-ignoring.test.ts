// Files that a person leaves out of a shared folder must never reach another device.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import t from 'tap';
import { Tree } from '../src/shared-folders/tree.ts';
import { until } from './kit/folder-devices.ts';
import { holds, pair } from './kit/folder-pair.ts';
import { shortDirectory } from './kit/short-directory.ts';

t.test('ignored files are neither sent nor fetched nor deleted', async (t) => {
  const { network, a, b } = await pair(t, { 'was.log': 'shared', stays: '' });
  a.write('.rockpool/ignore', '*.log\n!keep.log\n/build/\n');
  for (const path of ['a.log', 'keep.log', 'build/x']) a.write(path, path);
  rmSync(a.at('was.log'));
  b.write('b.log', 'b');
  await holds(b, { 'b.log': 'b', 'keep.log': 'keep.log', stays: '', 'was.log': 'shared' });
  await until(
    'a has the name',
    () => a.state === 'upToDate' && !!a.folder.parts.ledger.index.target('b.log'),
  );
  t.notOk(existsSync(a.at('b.log')));
  rmSync(a.at('.rockpool/ignore'));
  t.equal(Object.keys(await network.agree()).length, 7, 'without the rules, all arrive');
});

t.test('rules that are gone for a moment, as while an editor saves them, still hold', async (t) => {
  const tree = new Tree(shortDirectory(t), 1);
  await tree.writeMarker(1);
  const read = (rules: string, formerMs: number) => {
    writeFileSync(tree.at('.rockpool/ignore'), rules);
    tree.readIgnoreRules(formerMs);
    return tree.isIgnored('secret', false);
  };
  t.strictSame(
    [read('secret', 0), read('', 0), read('', 60_000), read('', 0)],
    [true, true, true, false],
  );
});

t.test('rules that vanish with the marker come back with it, also after a restart', async (t) => {
  const { network, a, b } = await pair(t, {});
  a.write('.rockpool/ignore', 'secret\n');
  for (const path of ['secret', 'one']) a.write(path, path);
  await holds(b, { one: 'one' });
  await a.stop();
  rmSync(a.at('.rockpool'), { recursive: true });
  await a.start();
  network.connect(a, b);
  await until('the marker is missed', () => a.state === 'missing');
  await a.folder.resume('fetch');
  a.write('two', 'two');
  await holds(b, { one: 'one', two: 'two' });
  t.equal(readFileSync(a.at('.rockpool/ignore'), 'utf8'), 'secret\n');
  t.equal(a.folder.parts.ledger.index.target('secret'), undefined);
});

t.test('a rule that is added while its file is read holds for that file', async (t) => {
  const { a, b } = await pair(t, {});
  const { tree, ledger } = a.folder.parts;
  const open = tree.open.bind(tree);
  tree.open = (path, stamp) => {
    if (path === 'secret') a.write('.rockpool/ignore', 'secret\n');
    return open(path, stamp);
  };
  a.write('secret', 'secret');
  await until('it is read', () => existsSync(a.at('.rockpool/ignore')) && a.state === 'upToDate');
  t.strictSame([ledger.index.target('secret'), b.tree()], [undefined, {}]);
});
