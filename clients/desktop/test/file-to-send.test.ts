import { appendFileSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { nameBytes } from '../src/platform/name-bytes.ts';
import { findFilesToSend, openFileToSend } from '../src/platform/sending/file-to-send.ts';

t.test('a file that changes while it is read is refused', async (t) => {
  const path = join(t.testdir({ 'notes.txt': '' }), 'notes.txt');
  const changes = {
    none: () => {},
    grown: () => appendFileSync(path, 'and more'),
    shorter: () => truncateSync(path, 3),
    'written in place': () => writeFileSync(path, 'NEWER AND AS LONG'),
  };
  for (const [name, change] of Object.entries(changes)) {
    writeFileSync(path, 'older and as long');
    const file = await openFileToSend({ path, location: path });
    const first = await file.read(0, 5);
    t.equal(Buffer.from(first ?? []).toString(), 'older');
    change();
    t.equal((await file.read(0, 1)) !== undefined, name === 'none', `${name}, before the end`);
    const last = await file.read(5, file.size - 5);
    t.equal(last !== undefined, name === 'none', name);
    await file.close();
  }
});

/** Creates a file whose name is encoded as Latin-1, as on old systems. */
function writeLatin(folder: string, name: string, content: string): void {
  writeFileSync(Buffer.concat([Buffer.from(`${folder}/`), Buffer.from(name, 'latin1')]), content);
}

t.test('a file whose name is not UTF-8 is found, and its name is decoded', async (t) => {
  const folder = t.testdir({});
  writeLatin(folder, 'café.txt', 'coffee');
  // Node decodes the argument like this.
  const [found, ...more] = await findFilesToSend([join(folder, 'caf\ufffd.txt')]);
  t.same(more, []);
  const file = await openFileToSend(found ?? { path: '', location: '' });
  t.equal(file.name, 'café.txt');
  t.equal(Buffer.from((await file.read(0, file.size)) ?? []).toString(), 'coffee');
  await file.close();
});

t.test('a decoded name gives its bytes back, unless they would hide something', async (t) => {
  t.same(nameBytes('café €'), Buffer.from('caf\xe9 \x80', 'latin1'));
  t.equal(nameBytes('é â€®txt.exe'), undefined, 'these bytes reverse the text');
  t.equal(nameBytes('🐚é'), undefined);
});

t.test('files with names that look the same are sent only if every one was given', async (t) => {
  const folder = t.testdir({});
  writeLatin(folder, 'caf\xe8', '');
  writeLatin(folder, 'caf\xe9', '');
  const path = join(folder, 'caf\ufffd');
  t.equal((await findFilesToSend([path, path])).length, 2);
  await t.rejects(findFilesToSend([path]), {
    code: 'SEND_UNREADABLE',
    detail: /2 files have names that look like this/,
  });
});

t.test('one error lists all files that cannot be sent', async (t) => {
  const folder = t.testdir({ 'notes.txt': '' });
  symlinkSync('/dev/null', join(folder, 'music'));
  const paths = ['notes.txt', 'music', 'gone.txt', 'caf\ufffd'].map((name) => join(folder, name));
  await t.rejects(findFilesToSend(paths), {
    code: 'SEND_UNREADABLE',
    detail:
      /music is not a regular file\. .*gone\.txt does not exist\. .*caf\ufffd does not exist\. Nothing was sent/,
  });
});
