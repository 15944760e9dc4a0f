import { globSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import t from 'tap';
import { digest } from '../kit/files/digest.ts';
import { RELEASED, ReleasedData } from '../kit/released/released-data.ts';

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
}
