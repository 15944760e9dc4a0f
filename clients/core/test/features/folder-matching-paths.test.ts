import t from 'tap';
import { isOutranked } from '../../src/features/shared-folders/folder-index/backup-plan.ts';
import {
  FOLDER,
  FolderIndex,
} from '../../src/features/shared-folders/folder-index/folder-index.ts';
import { MatchingPaths } from '../../src/features/shared-folders/folder-index/matching-paths.ts';

const file = (path: string, data: string, writer = 1) =>
  ({ ...FOLDER, kind: 'file', path, data, size: 1, vector: [[writer, 1]] }) as const;
const many = (name: string) => Array.from({ length: 9_000 }, (_, at) => file(name + at, 'a'));

t.test(
  "[FOLD-31] the backup's plan looks only at touched paths, unless they are many",
  async (t) => {
    const index = new FolderIndex();
    const matching = new MatchingPaths(index);
    const search = () => {
      let looks = 0;
      const found = matching.versions((it) => ++looks > 0 && isOutranked(index, it));
      return { paths: found.map(({ path }) => path).sort(), looks };
    };
    index.add('first', many('a'));
    t.same(search(), { paths: [], looks: 9_000 });
    index.add('rival', [file('a1', 'b', 2)]);
    t.same(search(), { paths: ['a1'], looks: 2 });
    index.add('below a file', [file('a2/b', 'b')]);
    t.same(search(), { paths: ['a1', 'a2'], looks: 4 });
    index.add('early', [file('a3', 'b', 2)]);
    index.add('second', many('b'));
    t.same(search(), { paths: ['a1', 'a2', 'a3'], looks: 18_003 });
  },
);
