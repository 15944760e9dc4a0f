// Files that a person leaves out of a shared folder must never reach another device.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { hasSecondCopy } from '../src/features/shared-folders/folder-facts.ts';
import { folderWarnings } from '../src/features/shared-folders/folder-warnings.ts';
import { Tree } from '../src/features/shared-folders/tree.ts';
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
    () => a.state === 'upToDate' && !!a.folder.context.ledger.index.target('b.log'),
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
  t.equal(a.folder.context.ledger.index.target('secret'), undefined);
});

t.test('a rule that is added while its file is read holds for that file', async (t) => {
  const { a, b } = await pair(t, {});
  const { tree, ledger } = a.folder.context;
  const open = tree.open.bind(tree);
  tree.open = (path, stamp) => {
    if (path === 'secret') a.write('.rockpool/ignore', 'secret\n');
    return open(path, stamp);
  };
  a.write('secret', 'secret');
  await until('it is read', () => existsSync(a.at('.rockpool/ignore')) && a.state === 'upToDate');
  t.strictSame([ledger.index.target('secret'), b.tree()], [undefined, {}]);
});

t.test('rules work as editors save them, or pause the folder', async (t) => {
  const rules = '# private\r\nVertr\u00e4ge/\r\n*.key\r\n';
  const utf16 = (text: string) => Buffer.from(text, 'utf16le');
  const saved = {
    'UTF-8 with a mark': `\ufeff${rules.slice(11)}`,
    'CR alone': rules.replaceAll('\n', ''),
    decomposed: rules.normalize('NFD'),
    'UTF-16': utf16(`\ufeff${rules}`),
    'UTF-16, big-endian': utf16(`\ufeff${rules}`).swap16(),
    'Windows-1252': Buffer.from(rules, 'latin1'),
  };
  const paths = ['Vertr\u00e4ge/x', 'Vertra\u0308ge/x', 'my.key', 'other'];
  for (const [form, content] of Object.entries(saved)) {
    const tree = new Tree(shortDirectory(t), 1);
    await tree.writeMarker(1);
    writeFileSync(
      tree.at(form === 'UTF-16' ? '.rockpool/ignore.txt' : '.rockpool/ignore'),
      content,
    );
    tree.readIgnoreRules(0);
    t.strictSame(
      paths.map((it) => tree.isIgnored(it, false)),
      [true, true, true, false],
      form,
    );
  }
  const { a, b } = await pair(t, {});
  // Windows PowerShell appends UTF-16, here to an even number of bytes.
  a.write('.rockpool/ignore', Buffer.concat([Buffer.from('other\n'), utf16(rules)]));
  for (const path of ['Vertr\u00e4ge/x', 'other']) a.write(path, '');
  await until('a pauses', () => a.state === 'failed');
  t.match(folderWarnings(a.folders, a.folder), [/is paused.*Save them as UTF-8/]);
  a.write('.rockpool/ignore', `${rules}!desktop.ini`);
  for (const path of ['desktop.ini', '.DS_Store']) a.write(path, '');
  await holds(b, { other: '' });
  await until(
    'a rule brings litter in',
    () => !!b.folder.context.ledger.index.target('desktop.ini'),
  );
  t.equal(b.folder.context.ledger.index.target('.DS_Store'), undefined);
});

t.test("Word's temporary files stay where they are, also those that were shared", async (t) => {
  const { network, a, b } = await pair(t, { plan: 'first' });
  // So did 0.4.0, to which these are ordinary files.
  for (const it of [a, b]) it.folder.context.tree.ignoresLitter = false;
  a.write('~WRL0001.tmp', 'shared');
  const before = { plan: 'first', '~WRL0001.tmp': 'shared' };
  await holds(b, before);
  await a.start();
  network.connect(a, b);
  a.write('~WRD0002.TMP', 'private');
  b.write('~WRL0003.tmp', 'by b');
  a.write('notes.tmp', 'notes');
  const { index } = a.folder.context.ledger;
  await until('a rests', () => a.state === 'upToDate' && !!index.target('~WRL0003.tmp'));
  await holds(b, { ...before, '~WRL0003.tmp': 'by b', 'notes.tmp': 'notes' });
  t.strictSame(a.tree(), { ...before, '~WRD0002.TMP': 'private', 'notes.tmp': 'notes' });
  await until('a is a second copy', () => hasSecondCopy(b.folders, b.folder));
});
