import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { saveFile } from '../src/platform/saving/save-file.ts';
import { saveFolder } from '../src/platform/saving/save-folder.ts';

const MIB = 1024 * 1024;

t.test('a file with long runs of zeros is saved with holes, also inside a folder', async (t) => {
  const directory = t.testdir();
  const content = Buffer.alloc(48 * MIB);
  content[20 * MIB + 5] = 1;
  const read = async (at: number, length: number) => content.subarray(at, at + length);
  const file = { name: 'disk.img', size: content.length, read };
  const blob = join(directory, 'blob');
  writeFileSync(blob, content);
  const path = new TextEncoder().encode(file.name);
  const members = [
    { path, kind: 'file', size: file.size, modifiedMs: 0, offset: 0, read } as const,
  ];
  const folder = await saveFolder({ name: 'images', archive: file, members }, { directory });
  const saved = {
    'from slices': await saveFile(file, { directory }),
    'from a blob': await saveFile({ ...file, path: blob }, { directory }),
    'in a folder': join(folder.path, file.name),
  };
  for (const [how, path] of Object.entries(saved)) {
    t.ok(readFileSync(path).equals(content), how);
    t.ok(statSync(path).blocks * 512 <= 9 * MIB, `${how}: the zeros take no space`);
  }
});
