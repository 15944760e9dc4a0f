// What `.gitignore` files name must reach no other device, whatever another writer does to those files.
import { existsSync, renameSync, rmSync } from 'node:fs';
import { until } from '@rockpool/system/testing';
import t from 'tap';
import { hasSecondCopy, loosenedOf } from '../src/features/shared-folders/folder-facts.ts';
import { GitRules, patternsIn } from '../src/features/shared-folders/folder-index/git-rules.ts';
import { folderWarnings } from '../src/features/shared-folders/folder-warnings.ts';
import { folderLines } from '../src/features/shared-folders/folder-words.ts';
import { IGNORE_FILE_BYTES_MAX } from '../src/features/shared-folders/limits.ts';
import { measureDirectory } from '../src/features/shared-folders/requests.ts';
import type { TestDevice } from './kit/folder-devices.ts';
import { networkFor, pair } from './kit/folder-pair.ts';

type Files = Record<string, string>;

/** Two devices of a folder that obeys its `.gitignore` files. Only the first has joined. */
async function project(test: Parameters<typeof networkFor>[0], files: Files) {
  const network = networkFor(test);
  network.definition = { ...network.definition, gitignore: 1 };
  const [a, b] = [await network.add(), await network.add()];
  write(a, files);
  await a.join();
  const connect = async (joining: Parameters<TestDevice['join']>[0] = {}) => {
    await b.join({ isRecovering: true, ...joining });
    network.connect(a, b);
    await rest(a, b);
  };
  return { network, a, b, connect };
}

function write(device: TestDevice, files: Files): void {
  for (const [path, content] of Object.entries(files)) device.write(path, content);
}

async function rest(...devices: readonly TestDevice[]): Promise<void> {
  for (const { folder } of devices) await folder.scanNow();
  const newest = ({ folder }: TestDevice) => folder.context.ledger.index.size;
  await until(
    () => devices.map((it) => it.state).join(),
    () => devices.every((it) => it.state === 'upToDate') && new Set(devices.map(newest)).size === 1,
  );
}

function shared({ folder }: TestDevice): readonly string[] {
  const { index } = folder.context.ledger;
  return [...index.paths()].filter((it) => index.target(it)?.kind === 'file').sort();
}

const isLoosened = ({ folder }: TestDevice) => loosenedOf(folder).loosened !== undefined;

t.test('[FOLD-29] nested files count as in git, and `share` names what is left out', async (t) => {
  const { a, b, connect } = await project(t, {
    ...{ '.gitignore': '\ufeff.env\r\nbuild/\r\n*.log\r\n', 'a[1]/.gitignore': '!build/\n/own\n' },
    ...{ '.env': '', '.git/HEAD': '', 'build/x': '', 'a[1]/x.log': '', 'a[1]/own': '' },
    ...{ 'a[1]/build/y': '', 'a[1]/deep/own': '', own: '', 'all/.gitignore': '*', 'all/z': '' },
  });
  await connect();
  const files = ['.gitignore', 'a[1]/.gitignore', 'a[1]/build/y', 'a[1]/deep/own'];
  t.strictSame(shared(b), [...files, 'all/.gitignore', 'own']);
  const { leftOut } = await measureDirectory(a.root, () => false, true);
  t.strictSame(leftOut.sort(), ['.env', '.git/', 'a[1]/own', 'a[1]/x.log', 'all/z', 'build/']);
});

t.test('rules count in any encoding, and beside malformed ones', async (t) => {
  const utf16 = (text: string) => Buffer.from(text, 'utf16le');
  for (const bytes of [
    utf16('\ufeff.env\r\n'),
    Buffer.from('# f\xfcr mich\n.env\n', 'latin1'),
    Buffer.concat([Buffer.from('dist\n'), utf16('.env\r\n')]),
    Buffer.from('a[\n(\\\n[z-a]\n\\\\(\n!\n.env  \n'),
  ]) {
    const rules = new GitRules().with('in', patternsIn(bytes));
    t.strictSame([rules.ignores('in/.env', false), rules.ignores('in/b', false)], [true, false]);
  }
});

t.test('a folder of an earlier release shares what .gitignore names', async (t) => {
  const { b } = await pair(t, { '.gitignore': '.env', '.env': '', '.git/HEAD': '' });
  t.strictSame(shared(b), ['.env', '.git/HEAD', '.gitignore']);
});

t.test('[FOLD-29] a computer that joins with files fetches the rules first', async (t) => {
  for (const wanted of [[''], []]) {
    const { a, b, connect } = await project(t, { '.gitignore': '.env', 'in/.gitignore': 'key' });
    write(b, { '.env': 'secret', 'in/key': 'secret', 'in/mine': 'b' });
    await connect({ wanted });
    t.strictSame(shared(a), ['.gitignore', 'in/.gitignore', 'in/mine']);
  }
});

t.test('[FOLD-29] it shares nothing before it knows the index', async (t) => {
  const { network, a, b } = await project(t, { '.gitignore': '.env' });
  write(b, { '.env': 'secret', mine: 'b' });
  await b.join({ isRecovering: true });
  await b.folder.scanNow();
  t.strictSame(shared(b), []);
  network.connect(a, b);
  await rest(a, b);
  t.strictSame(shared(a), ['.gitignore', 'mine']);
});

t.test('[FOLD-29] a file that becomes ignored stays everywhere, and nobody lacks it', async (t) => {
  const { a, b, connect } = await project(t, { '.gitignore': 'x\n', 'dist/app': 'one' });
  await connect();
  a.write('.gitignore', 'x\ndist\n');
  await until('b ignores it', () => !b.folder.context.ledger.held('dist/app'));
  rmSync(a.at('dist'), { recursive: true });
  await rest(a, b);
  t.equal(b.tree()?.['dist/app'], 'one');
  t.notOk(isLoosened(b), 'stricter rules need no confirmation');
  await until('there is a second copy', () => hasSecondCopy(a.folders, a.folder));
});

const LOOSENINGS: Record<string, (device: TestDevice) => void> = {
  edits: (it) => it.write('.gitignore', 'other\n'),
  deletes: (it) => rmSync(it.at('.gitignore')),
  renames: (it) => renameSync(it.at('.gitignore'), it.at('rules')),
  overrules: (it) => it.write('in/.gitignore', '!*.key\n'),
};
for (const [how, loosen] of Object.entries(LOOSENINGS)) {
  t.test(`[FOLD-30] rules that another writer ${how} hold until they are confirmed`, async (t) => {
    const files = { '.gitignore': '*.key\n', 'in/a.key': 'secret', 'in/text': '' };
    const { network, a, b, connect } = await project(t, files);
    await connect();
    loosen(b);
    await until('a asks', () => isLoosened(a));
    await rest(a, b);
    t.notOk(isLoosened(b), 'the own change counts at once');
    await a.stop();
    a.write('in/later.key', 'secret');
    await a.start();
    network.connect(a, b);
    await rest(a, b);
    const keys = () => shared(b).filter((it) => it.endsWith('.key'));
    t.strictSame(keys(), []);
    t.strictSame(loosenedOf(a.folder).loosened?.withheld.first, ['in/a.key', 'in/later.key']);
    t.match(folderWarnings(a.folders, a.folder), [/has loosened/]);
    await a.folder.enqueue(async () => a.folder.context.gitignores?.confirm());
    await until('both are shared', () => keys().length === 2);
    t.notOk(isLoosened(a));
  });
}

t.test(
  '[FOLD-30] a rule that another writer adds and removes holds until it is back',
  async (t) => {
    const { a, b, connect } = await project(t, { '.gitignore': 'x\n' });
    await connect();
    b.write('.gitignore', 'x\n.env\n');
    await until('it arrives', () => a.tree()?.['.gitignore'] === 'x\n.env\n');
    a.write('.env', 'secret');
    b.write('.gitignore', 'x\n');
    await until('a asks', () => isLoosened(a));
    await rest(a, b);
    t.notOk(existsSync(b.at('.env')));
    b.write('.gitignore', 'x\n.env\nmore\n');
    await until(
      'a asks no more',
      () => !isLoosened(a) && a.folder.settings.heldRules?.length === 0,
    );
  },
);

t.test('nothing new is shared beside rules that cannot be read', async (t) => {
  const { a, b, connect } = await project(t, { 'in/old': '' });
  await connect();
  write(a, { 'in/.gitignore': '#'.repeat(IGNORE_FILE_BYTES_MAX + 1), 'in/new': '', out: '' });
  await until('it is reported', () => a.state === 'incomplete' && shared(b).includes('out'));
  t.strictSame(shared(a), ['in/old', 'out']);
  a.write('in/.gitignore', '');
  await until('it is shared', () => shared(b).includes('in/new'));
});

t.test('the offer to confirm says that a file here may give way to another device’s', async (t) => {
  const some = (path: string) => ({ count: 1, first: [path] });
  const words = folderLines([
    {
      ...{ event: 'folder', id: 'ab', name: 'Site', state: 'offered', devices: 1 },
      pool: { id: 'cd', name: 'Club' },
      loosened: { files: some('.gitignore'), withheld: some('.env') },
    } as const,
  ]);
  t.match(words, /shares \.env\.\nIf another device .* yours may become a conflict copy\./);
});
