import { type ActionResult, type FileSource, packFolder } from '@rockpool/client-core';
import { utf8 } from '@rockpool/protocol';
import t from 'tap';
import { listReceivedFolder } from '../src/features/files/folders/received-folder.ts';
import { writeFolder } from '../src/features/files/folders/write-folder.ts';
import { saveContent } from '../src/features/files/save-to-disk.ts';
import { ungrouped, withAdded } from '../src/shell/composer/attached.ts';
import { ChosenFolder, droppedFolder } from '../src/shell/composer/chosen-folder.ts';
import { offerAttachment } from '../src/shell/composer/offer-attachment.ts';

/** A text is a file with that content, and null one that cannot be opened. */
interface Tree {
  [name: string]: Tree | string | null;
}

/** Like a browser, it gives the entries of a folder in parts. */
function entryOf(name: string, content: Tree[string]): FileSystemDirectoryEntry {
  const isFile = content === null || typeof content === 'string';
  const inner = isFile ? [] : Object.entries(content).map((it) => entryOf(...it));
  return {
    name,
    isFile,
    isDirectory: !isFile,
    createReader: () => ({ readEntries: (got: (it: unknown) => void) => got(inner.splice(0, 2)) }),
    file: (got: (file: File) => void, fail: () => void) =>
      typeof content === 'string' ? got(new File([content], name, { lastModified: 5000 })) : fail(),
  } as unknown as FileSystemDirectoryEntry;
}

/** Like Chromium, it refuses shortcuts. */
function directoryOf(name: string, tree: Tree): FileSystemDirectoryHandle {
  return {
    name,
    async getDirectoryHandle(inner: string, options?: { create: boolean }) {
      if (options?.create) tree[inner] ??= {};
      const found = tree[inner];
      if (found && typeof found === 'object') return directoryOf(inner, found);
      throw new DOMException('', found === undefined ? 'NotFoundError' : 'TypeMismatchError');
    },
    async getFileHandle(inner: string) {
      if (inner.endsWith('.lnk')) throw new TypeError('Name is not allowed.');
      tree[inner] = '';
      const write = async (data: Uint8Array) => {
        tree[inner] += new TextDecoder().decode(data);
      };
      return { createWritable: async () => ({ write, close: async () => {} }) };
    },
  } as unknown as FileSystemDirectoryHandle;
}

async function membersOf(source: ActionResult<FileSource>) {
  const members = await listReceivedFolder({ openFile: async () => source }, 'pool', 'entry');
  if (!members.ok) throw new Error(members.error.message);
  return members.value;
}

const progress = { signal: new AbortController().signal, onBytes() {} };

t.test('a dropped folder is saved as it was, beside what has its name', async (t) => {
  const trip = { a: '1', b: '', c: '3', days: { one: { 'note.txt': 'tide' }, none: {} } };
  const members = await membersOf(await droppedFolder(entryOf('Trip', trip)).source());
  t.match(members[0], { shownPath: 'a', modifiedMs: 5000 });
  const disk = { Trip: { a: 'mine' }, 'Trip (2)': 'a file' };
  await writeFolder(directoryOf('Downloads', disk), { name: 'Trip', members }, progress);
  t.strictSame(disk, { Trip: { a: 'mine' }, 'Trip (2)': 'a file', 'Trip (3)': trip });
});

t.test('a folder gets the time of its own newest file, not that of another folder', async (t) => {
  const chosen = new ChosenFolder('Trip', async (add) => {
    for (const path of ['new', 'old', 'old/in']) add({ path });
    add({ path: 'new/a', file: new File([], 'a', { lastModified: 9000 }) });
    add({ path: 'old/in/b', file: new File([], 'b', { lastModified: 2000 }) });
  });
  const times = (await membersOf(await chosen.source())).map(({ modifiedMs }) => modifiedMs);
  t.same(times, [9000, 9000, 2000, 2000, 2000]);
});

t.test('unsafe paths are renamed, and those that the browser refuses are named', async (t) => {
  const sent = ['../up', 'Same', 'same', 'run.lnk'].map((path) => ({
    path: utf8(path),
    kind: 'file' as const,
    size: 1,
    modifiedMs: 0,
    read: async () => utf8('x'),
  }));
  const members = await membersOf(packFolder('odd', sent));
  const renamed = members.filter(({ isRenamed }) => isRenamed).map(({ shownPath }) => shownPath);
  t.same(renamed, ['../up', 'same']);
  const disk = {};
  const { refused } = await writeFolder(directoryOf('', disk), { name: 'odd', members }, progress);
  t.strictSame(disk, { odd: { _: { up: 'x' }, Same: 'x', 'same (2)': 'x' } });
  t.same(refused, ['run.lnk']);
});

t.test('a folder with an unreadable file is not offered, and the file is named', async (t) => {
  const offered = await offerAttachment(droppedFolder(entryOf('Trip', { in: { lost: null } })), {
    offer: () => Promise.reject(new Error('it was offered')),
    isCancelled: () => false,
    onRead() {},
  });
  t.match(offered, { ok: false, error: { message: /^in\/lost cannot be read/ } });
});

t.test('an original is never saved by the dialog, which could empty it', async (t) => {
  const asked: string[] = [];
  const showSaveFilePicker = async ({ suggestedName }: { suggestedName: string }) => {
    asked.push(suggestedName);
  };
  Object.assign(globalThis, { window: { showSaveFilePicker } });
  t.teardown(() => void Reflect.deleteProperty(globalThis, 'window'));
  for (const [name, transfer] of Object.entries({
    original: { isOriginal: true } as const,
    copy: {},
  })) {
    const content = { name, size: 0, read: async () => new Uint8Array() };
    await saveContent(content, async () => undefined, transfer);
  }
  t.same(asked, ['copy']);
});

t.test('many files at once become one folder, which can be undone', async (t) => {
  const files = Array.from({ length: 31 }, (_, at) => new File(['x'], `${at}.txt`));
  const nothing = { files: [], folders: [] };
  t.equal(withAdded(nothing, { files: files.slice(1), folders: [] }).files.length, 30);
  const attached = withAdded(nothing, { files, folders: [] });
  await attached.folders[0]?.source();
  t.match(attached, { files: { length: 0 }, folders: [{ files: 31, size: 31 }] });
  const undone = attached.folders.map((folder) => ungrouped(attached, folder));
  t.match(undone, [{ files: { length: 31 }, folders: { length: 0 } }]);
});
