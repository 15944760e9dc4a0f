import t from 'tap';
import { pastedFiles, transferredFiles } from '../src/shell/composer/transferred-files.ts';

interface Item {
  readonly kind: 'file' | 'string';
  readonly file?: File;
  readonly folder?: string;
}

/** The part of a DataTransfer that the code uses. */
function transfer(items: readonly Item[], text = ''): DataTransfer {
  const all = items.map(({ kind, file, folder }) => ({
    kind,
    getAsFile: () => file ?? null,
    webkitGetAsEntry: () => ({ isDirectory: folder !== undefined, name: folder ?? file?.name }),
  }));
  return { items: all, getData: () => text } as unknown as DataTransfer;
}

const picture = new File(['x'], 'cells.png', { type: 'image/png' });

t.test('of a file and a folder, both are attached', async (t) => {
  const dropped = transfer([
    { kind: 'file', file: picture },
    { kind: 'file', folder: 'Photos' },
  ]);
  const { files, folders } = transferredFiles(dropped);
  t.same([files, folders.map(({ name }) => name)], [[picture], ['Photos']]);
});

t.test('spreadsheet cells are pasted as text, not as the picture beside it', async (t) => {
  const cells = transfer([{ kind: 'string' }, { kind: 'file', file: picture }], 'a\tb\n1\t2');
  t.equal(pastedFiles(cells), undefined);
  t.same(pastedFiles(transfer([{ kind: 'file', file: picture }]))?.files, [picture]);
  t.equal(pastedFiles(transfer([{ kind: 'string' }])), undefined, 'nothing to attach');
});
