import { globSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { MemoryStore } from '@rockpool/client-core';
import t from 'tap';
import { joinsUnasked } from '../../clients/desktop/src/agent/joins-unasked.ts';
import { Folder } from '../../clients/desktop/src/features/shared-folders/folder.ts';
import { loadSettings } from '../../clients/desktop/src/features/shared-folders/folder-settings.ts';
import { Generation } from '../../clients/desktop/src/features/shared-folders/generation.ts';
import { Ledger } from '../../clients/desktop/src/features/shared-folders/ledger.ts';
import { FOLDER_TIMING } from '../../clients/desktop/src/features/shared-folders/limits.ts';
import { Rows } from '../../clients/desktop/src/features/shared-folders/rows.ts';
import { Tree } from '../../clients/desktop/src/features/shared-folders/tree.ts';
import { openDeviceStore, ROW_KIND } from '../../clients/desktop/src/platform/adapters/store.ts';
import { openDataDirectory } from '../../clients/desktop/src/platform/data-directory.ts';
import { shortDirectory } from '../../clients/desktop/test/kit/short-directory.ts';
import { digest } from '../kit/files/digest.ts';
import { INDEXED_FILES, rareSamples } from '../kit/released/rare-forms.ts';
import { FIRST_RELEASE, RELEASED, ReleasedData } from '../kit/released/released-data.ts';

for (const commit of ReleasedData.commits()) {
  t.test(`changes to a copy leave the data of ${commit} as it is`, async (t) => {
    const files = globSync(join(RELEASED, commit, '*'));
    const digests = () => Promise.all(files.map(digest));
    const before = await digests();
    const directory = t.testdir();
    await ReleasedData.unpack(commit, directory);
    const copies = globSync(join(directory, '**'), { withFileTypes: true });
    const unpacked = copies.filter((entry) => entry.isFile());
    t.ok(unpacked.length > files.length);
    for (const { parentPath, name } of unpacked) await writeFile(join(parentPath, name), 'changed');
    t.same(await digests(), before);
  });

  t.test(`an agent of ${commit} joins unasked only if it did`, async (t) => {
    const { agent } = await ReleasedData.unpack(commit, shortDirectory(t));
    const opened = await openDeviceStore(await openDataDirectory(agent), t.error);
    const store = opened.rows(ROW_KIND.engine);
    const did = ![FIRST_RELEASE, 'b3f8dd52', '08f46f77'].includes(commit);
    t.equal(await joinsUnasked(store), did);
    t.same([await joinsUnasked(store, !did), await joinsUnasked(store)], [!did, !did]);
    await opened.close();
  });

  if (commit === FIRST_RELEASE) continue;
  t.test(`the index of a shared folder of ${commit} has the shapes of this version`, async (t) => {
    const { agent, more } = await ReleasedData.unpack(commit, shortDirectory(t));
    const opened = await openDeviceStore(await openDataDirectory(agent), t.error);
    const store = opened.rows(ROW_KIND.engine);
    const [settings] = await loadSettings(store);
    if (settings === undefined) throw new Error('the agent has no folder');
    const tree = new Tree(join(more, 'home', 'Copy'), settings.writer);
    t.ok(tree.hasMarker());
    const folder = await Folder.open(settings, { store, tree, timing: FOLDER_TIMING });
    const { ledger, bin, stop } = folder.context;
    t.same([...new Map(ledger.allHeld()).keys()], ['plan.txt']);
    t.same((await bin.list('', stop)).map(({ path }) => path).sort(), ['map.txt', 'plan.txt']);
    await folder.close();
    await opened.close();
  });
}

for (const [commit, { later }] of rareSamples()) {
  const stored = Object.entries(later?.backedUp?.rows ?? {});
  if (!stored.some(([key]) => key.startsWith('shared-folder/indexed/'))) continue;
  t.test(`${commit}: the index of a shared folder stays`, async (t) => {
    const store = new MemoryStore();
    await store.write(stored.map(([key, row]) => [key, new Uint8Array(Buffer.from(row, 'hex'))]));
    const rows = new Rows(store, 'indexed');
    await rows.requireKnownVersion();
    const generation = await Generation.load(new Tree(t.testdir(), 1), rows, 1);
    const ledger = await Ledger.load(rows, generation, 0);
    const [id = ''] = ledger.batches.ids();
    t.same(
      Array.from(ledger.index.paths(), (path) => ledger.index.versions(path)),
      INDEXED_FILES.map((file) => [{ ...file, batch: id }]),
    );
    t.same([ledger.batches.get(id), ledger.index.usesOf(id)], [Uint8Array.of(1), 3]);
    t.equal(ledger.index.target('in')?.kind, 'folder');
    t.same([...ledger.pathsOf('07'.repeat(32))], ['in/one', 'two']);
    t.has(ledger.held('two'), { kind: 'file', size: 1, stamp: 'stamp', since: 2 });
    t.same([...ledger.gitignores(), ...ledger.lackedPaths()], ['in/.gitignore', 'in/.gitignore']);
    t.same([ledger.index.size, ledger.counts.files, ledger.lacked.files], [3, 2, 1]);
  });
}
