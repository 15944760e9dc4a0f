import { globSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import t from 'tap';
import { joinsUnasked } from '../../clients/desktop/src/agent/joins-unasked.ts';
import { Folder } from '../../clients/desktop/src/features/shared-folders/folder.ts';
import { loadSettings } from '../../clients/desktop/src/features/shared-folders/folder-settings.ts';
import { FOLDER_TIMING } from '../../clients/desktop/src/features/shared-folders/limits.ts';
import { Tree } from '../../clients/desktop/src/features/shared-folders/tree.ts';
import { openDeviceStore, ROW_KIND } from '../../clients/desktop/src/platform/adapters/store.ts';
import { openDataDirectory } from '../../clients/desktop/src/platform/data-directory.ts';
import { shortDirectory } from '../../clients/desktop/test/kit/short-directory.ts';
import { digest } from '../kit/files/digest.ts';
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
    const { ledger, bin, stop } = folder.parts;
    t.same([...new Map(ledger.allHeld()).keys()], ['plan.txt']);
    t.same((await bin.list('', stop)).map(({ path }) => path).sort(), ['map.txt', 'plan.txt']);
    await folder.close();
    await opened.close();
  });
}
