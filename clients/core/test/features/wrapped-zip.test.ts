import t from 'tap';
import { unwrappedEntries } from '../../src/index.ts';

const HEADER_BYTES = 50;

t.test('every entry of a large ZIP file is read from its true place', async (t) => {
  for (const [name, sizes, wrapBytes] of [
    ['small', [10, 20], 2 ** 32],
    ['without ZIP64', [9e8, 9e8, 9e8, 9e8, 9e8, 7, 4.2e9, 4.2e9, 7], 2 ** 32],
    ['with ZIP64', [3e9, 3e9, 7], Number.POSITIVE_INFINITY],
  ] as const) {
    let size = 0;
    const places = sizes.map((bytes) => {
      size += HEADER_BYTES + bytes;
      return size - HEADER_BYTES - bytes;
    });
    const entries = await unwrappedEntries(size, async () => {
      let shifted = 0;
      return {
        entries: places.map((place, at) => {
          const offset = place % wrapBytes;
          return { offset, compressedSize: sizes[at] ?? 0, readsFrom: () => offset + shifted };
        }),
        shift(bytes) {
          shifted = bytes;
        },
      };
    });
    t.same(
      entries.map((it) => it.readsFrom()),
      places,
      name,
    );
  }
});
