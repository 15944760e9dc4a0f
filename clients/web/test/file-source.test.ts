import { randomBytes } from 'node:crypto';
import t from 'tap';
import { fileSource, readingAhead } from '../src/platform/adapters/file-source.ts';

const MIB = 2 ** 20;

t.test('a file that is read in order is asked for few slices, also a second time', async (t) => {
  const content = randomBytes(9 * MIB + 5);
  const file = fileSource(new File([content], 'a'));
  const offsets: number[] = [];
  const source = readingAhead({
    ...file,
    read(offset, length) {
      offsets.push(offset / MIB);
      return file.read(offset, length);
    },
  });
  for (const size of [content.length, 2 * MIB, content.length]) {
    const slices = [];
    for (let at = 0; at < size; at += MIB)
      slices.push(await source.read(at, Math.min(MIB, size - at)));
    t.ok(Buffer.concat(slices).equals(content.subarray(0, size)));
  }
  t.same(offsets, [0, 8, 0, 8]);
});
