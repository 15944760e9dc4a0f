// Reads the files of an export from the disk.

import { createHook } from 'node:async_hooks';
import { open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { TextReader, Uint8ArrayWriter, ZipWriter } from '@zip.js/zip.js';
import t from 'tap';
import { openExport } from '../src/features/moving-in/open-export.ts';

t.test('the end of a file waits for no timer, because an export has thousands', async (t) => {
  const zip = new ZipWriter(new Uint8ArrayWriter(), { useWebWorkers: false });
  await zip.add('a.jpg', new TextReader('photo'));
  await zip.add('_chat.txt', new TextReader('[14/03/2025, 09:00:00] Ada: Hello\r\n'));
  const path = join(t.testdir(), 'Choir.zip');
  await writeFile(path, await zip.close());
  await using file = await open(path);
  const { media } = await openExport(path, file, () => {});
  const begun = new Set<string>();
  const hook = createHook({ init: (_id, type) => void begun.add(type) }).enable();
  const reader = await media.get('a.jpg')?.open();
  const content = await reader?.read(100);
  hook.disable();
  t.equal(new TextDecoder().decode(content), 'photo');
  t.notOk(begun.has('Timeout'));
});
